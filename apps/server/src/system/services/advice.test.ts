import { describe, expect, it, vi } from 'vitest';
import { newInstanceAdvice } from '../../cli/admin/stay-stopped.ts';
import { adviceText } from '../../site/by-key/replacement/advice-text.ts';
import { notResponding, startCommand } from '../../site/setup/start-command.ts';
import { siteCommand } from './standard-place.ts';
import { services } from './this-system.ts';

vi.mock('node:path', async (original) => {
  const path = await original<typeof import('node:path')>();
  return { ...path, resolve: path.win32.resolve, dirname: path.win32.dirname };
});
vi.mock('./this-system.ts', async () => {
  const { windowsServices } = await import('./windows.ts');
  return { services: { ...windowsServices('C:\\ProgramData'), isPackaged: true, state: () => 'stopped' } };
});

describe('advice on Windows', () => {
  const config = 'C:\\ProgramData\\lic\\acme\\config.yaml';
  const layout = { config, dir: undefined };
  const address = 'tls://lic2:7411';
  const { commands } = services;

  it("starts, stops and inspects the vendor's own service", () => {
    expect(startCommand(config)).toBe(`lic service install -c "${config}"`);
    expect(notResponding(config).message).toContain('C:\\ProgramData\\lic\\acme\\logs\\lic-acme.log');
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
    expect(siteCommand('lic license pull', 'c:/programdata/LIC/config.yaml')).toBe('lic license pull');
    expect(siteCommand('lic license pull', 'D:\\lic\\config.yaml')).toContain(' --dir ');
  });
});
