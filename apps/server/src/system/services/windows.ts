import { win32 } from 'node:path';
import { LicError } from '@lic/interfaces';
import type { ServiceManager, StandardService } from './service-manager.ts';

/** The services of Windows, whose configurations and data are in the directory `lic` of `programData`. */
export function windowsServices(programData = process.env['ProgramData'] ?? 'C:\\ProgramData'): ServiceManager {
  const root = win32.join(programData, 'lic');
  const configOf = (name: string): string => win32.join(root, name.slice('lic-'.length), 'config.yaml');
  const unavailable = (): never => {
    throw new LicError('USAGE', 'This installation of lic has no service host.');
  };
  return {
    firstConfig: configOf('lic'),
    hasSampleConfig: false,
    standardService: (config) => standardService(root, config),
    isPackaged: false,
    isAvailable: false,
    isPrivileged: () => false,
    prepare: unavailable,
    assertPrivate: unavailable,
    async keepReadable() {},
    isSelfInstalled: true,
    install: unavailable,
    uninstall: unavailable,
    start: unavailable,
    stop: unavailable,
    state: () => 'absent',
    // Each of these works both in cmd.exe and in PowerShell.
    commands: {
      enable: (name) => `lic service install${name === 'lic' ? '' : ` -c "${configOf(name)}"`}`,
      disable: (name) => `powershell -Command "Set-Service ${name} -StartupType Disabled; Stop-Service ${name}"`,
      stop: (name) => `net stop ${name}`,
      showLog: (name) => `type "${win32.join(win32.dirname(configOf(name)), 'logs', `${name}.log`)}"`,
      // Windows elevates a prompt, not a command, and new files inherit the service's access from their directory.
      asAdministrator: (command) => command,
      asServiceAccount: (command) => command,
    },
    words: { service: 'service', administrator: 'an administrator', elevate: 'Use an elevated prompt' },
    firewallAdvice: () => undefined,
  };
}

/** Windows ignores the case of paths, and accepts both kinds of slashes. */
function standardService(root: string, config: string): StandardService | undefined {
  const found = /^(?:([\w-]+)\\)?config\.yaml$/i.exec(win32.relative(root, config));
  if (found === null) return undefined;
  const [, vendor] = found;
  return { name: vendor === undefined ? 'lic' : `lic-${vendor}`, data: win32.join(root, vendor ?? '', 'data') };
}
