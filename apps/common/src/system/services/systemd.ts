import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { LicError } from '@lic/interfaces';
import { firewalldAdvice } from './firewalld.ts';
import type { ServiceManager, StandardService } from './service-manager.ts';

/** The services of the Debian package and the RPM, which install the units and their directories. */
export const systemd: ServiceManager = {
  firstConfig: '/etc/lic/config.yaml',
  isSelfInstalled: false,
  standardService,
  get isPackaged() {
    return existsSync('/usr/lib/systemd/system/lic.service');
  },
  get isAvailable() {
    return this.isPackaged && existsSync('/run/systemd/system');
  },
  isPrivileged: () => process.geteuid?.() === 0,
  // The package has given /etc/lic to the service's account, and each secret is created with a private mode.
  prepare() {},
  assertPrivate() {},
  async keepReadable() {},
  install: (config) => change(config, ['enable'], 'did not start'),
  uninstall: (config) => change(config, ['disable', '--now'], 'did not stop'),
  start: (config) => change(config, ['start'], 'did not start'),
  stop: (config) => change(config, ['stop'], 'did not stop'),
  state(config) {
    const unit = standardService(config)?.name;
    if (unit === undefined || !this.isPackaged) return 'absent';
    return spawnSync('systemctl', ['is-active', '--quiet', unit]).status === 0 ? 'running' : 'stopped';
  },
  commands: {
    enable: (name) => `sudo systemctl enable --now ${name}`,
    disable: (name) => `sudo systemctl disable --now ${name}`,
    stop: (name) => `sudo systemctl stop ${name}`,
    // All units log with this tag.
    showLog: () => 'journalctl -t lic',
    asAdministrator: (command) => `sudo ${command}`,
    asServiceAccount: (command) => `sudo -u lic ${command}`,
  },
  words: { service: 'unit', administrator: 'root', elevate: 'Use sudo' },
  firewallAdvice: (ports) => firewalldAdvice(ports),
};

function standardService(config: string): StandardService | undefined {
  const found = /^\/etc\/lic\/(?:([\w-]+)\/)?config\.yaml$/.exec(config);
  if (found === null) return undefined;
  const [, vendor] = found;
  return vendor === undefined
    ? { name: 'lic', data: '/var/lib/lic' }
    : { name: `lic@${vendor}`, data: `/var/lib/lic/${vendor}` };
}

/** `systemctl` prints the reason of a failure itself. */
function change(config: string, args: readonly string[], failure: string): void {
  const unit = standardService(config)?.name;
  if (unit === undefined) throw new LicError('USAGE', `No systemd unit uses ${config}.`);
  const { status } = spawnSync('systemctl', [...args, unit], { stdio: ['ignore', 'ignore', 'inherit'] });
  if (status !== 0) throw new LicError('NO_SERVER', `The service ${unit} ${failure}.`);
}
