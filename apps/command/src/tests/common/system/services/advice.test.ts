import { siteCommand } from '@lic/common/src/system/services/standard-place.ts';
import { windowsServices } from '@lic/common/src/system/services/windows.ts';
import { fakeServiceManager } from '@lic/common/src/testing/fake-service-manager.ts';
import { newInstanceAdvice } from '@lic/server/src/cli/admin/stay-stopped.ts';
import { notResponding, startCommand } from '@lic/server/src/site/start-command.ts';
import { adviceText } from '@lic/setup/src/by-key/replacement/advice-text.ts';
import { beforeEach, describe, expect, it } from 'vitest';

describe('advice on Windows', () => {
  // Without a drive, these paths are absolute on every system.
  const windows = windowsServices('/ProgramData');
  const config = '/ProgramData/lic/acme/config.yaml';
  const layout = { config, dir: undefined };
  const address = 'tls://lic2:7411';
  const { commands } = windows;
  beforeEach(() => fakeServiceManager({ ...windows, isPackaged: true, state: () => 'stopped' }));

  it("starts, stops and inspects the vendor's own service", () => {
    expect(startCommand(config)).toBe('lic service install -c "\\ProgramData\\lic\\acme\\config.yaml"');
    expect(notResponding(config).message).toContain('\\ProgramData\\lic\\acme\\logs\\lic-acme.log');
    const stop = adviceText({ kind: 'stopOwnServer', path: config, address, isOld: true }, layout);
    expect(stop.join()).toContain(commands.stop('lic-acme'));
  });

  it('keeps other servers stopped', () => {
    const lines = adviceText({ kind: 'keepStopped', addresses: [address] }, layout);
    expect(lines.join()).toContain(commands.disable('lic-acme'));
    const { warning } = newInstanceAdvice({ silent: ['birch'], founder: 'ash' });
    expect(warning.join('\n')).toContain(`the service is lic-NAME):\n    ${commands.disable('lic')}`);
  });

  it('needs neither sudo nor --dir for the standard place, however its path is spelled', () => {
    expect(siteCommand('lic license pull', '/programdata/LIC/config.yaml')).toBe('lic license pull');
    expect(siteCommand('lic license pull', 'D:\\lic\\config.yaml')).toContain(' --dir ');
  });
});
