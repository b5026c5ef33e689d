import { readFile } from 'node:fs/promises';
import { RunningProcess } from '@lic/support/lic-process';
import type { LabHost } from '@lic/support/network-lab';
import { outputOf } from '@lic/support/shell';
import { until } from '@lic/support/waiting';

/**
 * Runs a script in the directory of its own cgroup. The cgroup namespace comes first, because a mount from outside one
 * would reset the options of the machine's hierarchy.
 */
const inOwnCgroup = (script: string): string[] => [
  ...['unshare', '--cgroup', '--mount', 'sh', '-ec'],
  `mount -t cgroup2 none /mnt && cd /mnt\n${script}`,
];

const removeCgroups = (paths: string): string => `find ${paths} -depth -type d -exec rmdir {} +`;

/** A cgroup's name has the id of the process that made it. If that one was killed, the next one removes the cgroup. */
const removeAbandoned = `for one in lic-lab-*; do
  owner=\${one#lic-lab-} && [ -e "/proc/\${owner%-*}" ] || ${removeCgroups('"$one"')} 2>/dev/null || true
done`;

/** The exit code of `systemd-nspawn --keep-unit` after a reboot inside. */
const rebootCode = 133;

let cgroups = 0;

/** What {@link Nspawn} boots. */
export interface Boot {
  readonly root: string;
  /** Shell commands that complete the root. Their mounts last through reboots, and nothing outside sees them. */
  readonly prepare: string;
  /** Further options of `systemd-nspawn`. */
  readonly options: string;
}

/**
 * A container with systemd as PID 1, on a host of a network lab. It has its own cgroup and namespaces, so this machine
 * needs no running systemd. Disposing of it kills all its processes.
 */
export class Nspawn implements AsyncDisposable {
  readonly #cgroup = `lic-lab-${process.pid}-${++cgroups}`;
  readonly #process: RunningProcess;
  #init = '';

  constructor(host: LabHost, { root, prepare, options }: Boot) {
    const inside = `mount -t cgroup2 none /sys/fs/cgroup && mount -t tmpfs none /run
      ${prepare}
      export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1
      until systemd-nspawn --boot --directory=${root} --machine=${host.name} --register=no --keep-unit \
        --resolv-conf=off --timezone=off --link-journal=no --console=passive ${options}
      do [ $? = ${rebootCode} ]; ${removeCgroups('/sys/fs/cgroup/payload')}; done`;
    const outside = `${removeAbandoned}
      mkdir ${this.#cgroup} && echo $$ >${this.#cgroup}/cgroup.procs && cd /
      exec unshare --cgroup --pid --fork --kill-child --mount-proc sh -ec "$0"`;
    const [enter = '', ...args] = host.enter;
    this.#process = new RunningProcess(enter, ...args, ...inOwnCgroup(outside), inside);
  }

  /** Waits until a new systemd has started all enabled units. */
  async booted(): Promise<void> {
    const earlier = this.#init;
    const members = `/proc/${this.#process.pid}/root/sys/fs/cgroup/payload/init.scope/cgroup.procs`;
    await until('the boot', async () => {
      if (!this.#process.isRunning) return true;
      [this.#init = ''] = (await readFile(members, 'utf8')).split('\n');
      return this.#init === earlier ? undefined : this.run(['systemctl', 'is-active', 'multi-user.target']);
    });
    if (!this.#process.isRunning) throw new Error(`systemd-nspawn has ended:\n${this.#process.lines.join('\n')}`);
  }

  /** Runs a command inside as root, and resolves to its standard output. */
  run(command: readonly string[]): Promise<string> {
    return outputOf(['nsenter', `--target=${this.#init}`, '--all', 'env', '-i', 'PATH=/usr/sbin:/usr/bin', ...command]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process[Symbol.asyncDispose]();
    const removal = inOwnCgroup(`[ ! -e ${this.#cgroup} ] || ${removeCgroups(this.#cgroup)}`);
    await until('the end of all processes', () => outputOf(removal));
  }
}
