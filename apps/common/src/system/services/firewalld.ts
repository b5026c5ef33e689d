import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/** The RPM's service definition, and its ports. */
const serviceFile = '/usr/lib/firewalld/services/lic.xml';
const servicePorts: readonly number[] = [7411, 7412];
const queryMsMax = 10_000;

/** What {@link firewalldAdvice} needs to know about a machine. */
export interface FirewallHost {
  readonly isRoot: boolean;
  readonly hasServiceFile: boolean;
  /** Whether a command exits with 0. */
  succeeds(program: string, ...args: readonly string[]): boolean;
}

/** How to open those of the TCP ports that the firewall blocks; undefined if it blocks none. It changes nothing. */
export function firewalldAdvice(ports: readonly number[], host = thisHost()): string | undefined {
  if (ports.length === 0 || !host.succeeds('systemctl', 'is-active', '--quiet', 'firewalld')) return undefined;
  // firewalld answers only root without asking for a password.
  const allows = (query: string) => host.isRoot && host.succeeds('firewall-cmd', `--query-${query}`);
  const byService = allows('service=lic') ? servicePorts : [];
  const closed = ports.filter((port) => !byService.includes(port) && !allows(`port=${port}/tcp`));
  if (closed.length === 0) return undefined;
  const list = `TCP ${closed.length === 1 ? 'port' : 'ports'} ${closed.join(', ')}`;
  const problem = host.isRoot
    ? `firewalld's default zone does not allow ${list} on this machine.`
    : `firewalld is running on this machine and may block ${list}; only root can check.`;
  return `${problem} To allow connections, run: ${openingCommand(closed, host)}`;
}

function openingCommand(ports: readonly number[], { hasServiceFile }: FirewallHost): string {
  const isService = hasServiceFile && ports.toSorted((a, b) => a - b).join() === servicePorts.join();
  const added = ports.map((port) => `--add-port=${port}/tcp`).join(' ');
  // firewalld learns of a newly installed service only by a reload.
  const steps = isService
    ? ['--reload', '--add-service=lic', '--permanent --add-service=lic']
    : [added, `--permanent ${added}`];
  return steps.map((step) => `sudo firewall-cmd ${step}`).join(' && ');
}

function thisHost(): FirewallHost {
  return {
    isRoot: process.geteuid?.() === 0,
    hasServiceFile: existsSync(serviceFile),
    succeeds: (program, ...args) => spawnSync(program, args, { stdio: 'ignore', timeout: queryMsMax }).status === 0,
  };
}
