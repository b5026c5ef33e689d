import { existsSync } from 'node:fs';
import { win32 } from 'node:path';
import { LicError } from '@lic/interfaces';
import type { ServiceManager } from './service-manager.ts';
import { configName, homeOf, isInside, isPublic, standardService } from './windows/layout.ts';
import { descriptorOf } from './windows/permissions.ts';
import { protectFiles, sharePublicFiles } from './windows/protect-files.ts';
import { assertPrivateOutside, assertProgramProtected, ownState } from './windows/refusals.ts';
import { callHost, hostPath, parseState, stateOf, tryHost } from './windows/service-host.ts';

/** The services of Windows, whose configurations and data are in the directory `lic` of `programData`. */
export function windowsServices(programData = process.env['ProgramData'] ?? 'C:\\ProgramData'): ServiceManager {
  const root = win32.join(programData, 'lic');
  const configOf = (name: string): string => win32.join(homeOf(root, name), configName);
  const nameOf = (config: string): string => {
    const service = standardService(root, config);
    if (service === undefined) throw new LicError('USAGE', `No Windows service uses ${config}.`);
    return service.name;
  };
  /** Each check starts the host, and one command prepares a directory several times. */
  const prepared = new Set<string>();
  const prepare = (config: string): void => {
    const name = nameOf(config);
    if (prepared.has(name)) return;
    ownState(name, homeOf(root, name));
    assertProgramProtected();
    protectFiles(root, name);
    prepared.add(name);
  };
  /** Does nothing if the service is absent. */
  const changeOwn = (command: 'stop' | 'uninstall', config: string, failure: string): void => {
    const name = nameOf(config);
    if (ownState(name, homeOf(root, name)) !== 'absent') callHost([command, name], `The service ${name} ${failure}`);
  };
  return {
    firstConfig: configOf('lic'),
    standardService: (config) => standardService(root, config),
    get isPackaged() {
      return isPackaged();
    },
    get isAvailable() {
      return isPackaged();
    },
    isSelfInstalled: true,
    isPrivileged: () => isPackaged() && callHost(['elevated'], "This prompt's rights can't be read").trim() === 'yes',
    prepare,
    assertPrivate(config, path) {
      const name = nameOf(config);
      if (!isInside(homeOf(root, name), path)) assertPrivateOutside(path, name, homeOf(root, name));
    },
    async keepReadable(path) {
      const name = standardService(root, win32.join(win32.dirname(path), configName))?.name;
      if (name === undefined || !isPublic(path) || !isPackaged()) return;
      const state = parseState((await tryHost(['query', name])) ?? 'absent');
      if (state === 'running' || state === 'stopped') await tryHost(['protect', path, descriptorOf(name, 'public')]);
    },
    install(config) {
      const name = nameOf(config);
      prepare(config);
      sharePublicFiles(root, name);
      callHost(['install', name, configOf(name)], `The service ${name} can't be installed`);
    },
    uninstall(config) {
      changeOwn('stop', config, 'did not stop');
      changeOwn('uninstall', config, "can't be removed");
    },
    start: (config) =>
      void callHost(['start', nameOf(config)], `The service ${nameOf(config)} did not start`, 'NO_SERVER'),
    stop: (config) => changeOwn('stop', config, 'did not stop'),
    state(config) {
      const name = standardService(root, config)?.name;
      return name === undefined || !isPackaged() ? 'absent' : stateOf(name);
    },
    // Each of these works both in cmd.exe and in PowerShell.
    commands: {
      enable: (name) => `lic service install${name === 'lic' ? '' : ` -c "${configOf(name)}"`}`,
      disable: (name) => `powershell -Command "Set-Service ${name} -StartupType Disabled; Stop-Service ${name}"`,
      stop: (name) => `net stop ${name}`,
      showLog: (name) => `type "${win32.join(homeOf(root, name), 'logs', `${name}.log`)}"`,
      // Windows elevates a prompt, not a command, and new files inherit the service's access from their directory.
      asAdministrator: (command) => command,
      asServiceAccount: (command) => command,
    },
    words: { service: 'service', administrator: 'an administrator', elevate: 'Use an elevated prompt' },
    firewallAdvice,
  };
}

/** The host starts the `lic.exe` beside it. With the npm package, this process is `node.exe`. */
const isPackaged = (): boolean => win32.basename(process.execPath).toLowerCase() === 'lic.exe' && existsSync(hostPath);

/** The rules are not read, since `netsh` prints them in the system's language. */
function firewallAdvice(ports: readonly number[]): string | undefined {
  if (ports.length === 0) return undefined;
  const rule = `name=lic dir=in action=allow protocol=TCP localport="${ports.join()}"`;
  return `Windows Firewall blocks incoming connections by default. Unless you have opened TCP ${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')}, run: netsh advfirewall firewall add rule ${rule}`;
}
