import { beforeEach, describe, expect, it } from 'vitest';
import { newInstanceAdvice } from '../../cli/admin/stay-stopped.ts';
import { adviceText } from '../../site/by-key/replacement/advice-text.ts';
import { notResponding, startCommand } from '../../site/setup/start-command.ts';
import { fakeServiceManager } from '../../testing/fake-service-manager.ts';
import { siteCommand } from './standard-place.ts';
import { windowsServices } from './windows.ts';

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
