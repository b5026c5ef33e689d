import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inTool } from '@lic/support/cache';
import { spawnSync } from '@lic/support/children';
import { lic, RunningProcess } from '@lic/support/lic-process';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';
import { block } from '../page.ts';

const runtime = inTool('containerd');
const programDirectories = [
  inTool('helm', 'bin'),
  inTool('kubernetes', 'bin'),
  join(runtime, 'usr/bin'),
  join(runtime, 'usr/sbin'),
];

/** Why there can be no {@link Cluster} here, as the reason of a skipped test. Undefined if there can be one. */
export const whyNoCluster =
  programDirectories.every((path) => existsSync(path)) &&
  spawnSync('unshare', ['--net', '--mount', '--cgroup', 'which', 'etcd', 'iptables', 'buildah']).status === 0
    ? undefined
    : 'needs root, Kubernetes, Helm, containerd, etcd and iptables: node tooling/ci/install.mjs';

/** The settings of this machine that a node would change without `isolate.sh`. */
function machineSettings(): string[] {
  return [
    'vm/overcommit_memory',
    'vm/panic_on_oom',
    'kernel/hostname',
    'kernel/panic',
    'kernel/panic_on_oops',
    'kernel/keys/root_maxkeys',
    'kernel/keys/root_maxbytes',
    'net/ipv4/ip_forward',
    'net/ipv4/conf/all/route_localnet',
  ].map((name) => `${name}: ${readFileSync(`/proc/sys/${name}`, 'utf8')}`);
}

/** Makes a cgroup inside that of this process, and returns its directory. */
function makeCgroup(name: string): string {
  const mount = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  const own = /^0::(.+)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (mount === undefined || own === undefined) throw new Error('Kubernetes needs cgroup2, which is not mounted.');
  const path = join(mount, own, name);
  mkdirSync(path);
  return path;
}

/** A real Kubernetes cluster of one node, and an admin machine outside it. Neither reaches any other network. */
export class Cluster implements AsyncDisposable {
  readonly #settings = machineSettings();
  readonly #home: TemporaryDirectory;
  readonly #cgroup: string;
  readonly #node: RunningProcess;

  private constructor(home: TemporaryDirectory) {
    this.#home = home;
    this.#cgroup = makeCgroup(basename(home.path));
    const script = `echo $$ >'${this.#cgroup}/cgroup.procs'
      exec unshare --net --mount --pid --uts --cgroup --kill-child \
        '${import.meta.dirname}/isolate.sh' '${import.meta.dirname}/node.sh' '${runtime}'`;
    this.#node = new RunningProcess(...this.#shell(script));
  }

  /** Starts a cluster. {@link ready} waits for it. */
  static async make(): Promise<Cluster> {
    const home = await TemporaryDirectory.make();
    mkdirSync(home.at('bin'));
    // Node may be in a directory that `isolate.sh` hides, such as /opt.
    copyFileSync(process.execPath, home.at('bin/node'));
    writeFileSync(home.at('bin/lic'), `#!/bin/sh\nexec node '${lic}' "$@"\n`, { mode: 0o755 });
    writeFileSync(home.at('.profile'), '');
    return new Cluster(home);
  }

  async ready(): Promise<void> {
    await this.#node.line('the node is ready');
  }

  /** Runs a script on the admin machine, and resolves to its standard output. Rejects if it fails. */
  sh(script: string): Promise<string> {
    return outputOf(this.#outside(script));
  }

  /** Runs the block of the pages that has this name. */
  run(name: string): Promise<string> {
    return this.sh(block(name));
  }

  /** Starts a program on the admin machine. It ends with the cluster. */
  start(command: string): RunningProcess {
    return new RunningProcess(...this.#outside(`exec ${command}`));
  }

  #outside(script: string): [string, ...string[]] {
    const { pid } = this.#node;
    const namespaces = [`--target=${pid}`, '--mount', '--uts', `--pid=/proc/${pid}/ns/pid_for_children`];
    const network = `--net=/proc/${pid}/root/run/netns/outside`;
    return ['nsenter', ...namespaces, network, ...this.#shell(`. ~/.profile\n${script}`)];
  }

  #shell(script: string): [string, ...string[]] {
    const home = this.#home.path;
    const path = [join(home, 'bin'), ...programDirectories, '/usr/sbin', '/usr/bin'].join(':');
    const variables = [`PATH=${path}`, `HOME=${home}`, `KUBECONFIG=${home}/kubeconfig`, 'USER=ann'];
    return ['env', '-i', `--chdir=${home}`, ...variables, 'bash', '--norc', '-ec', script];
  }

  /** Ends all processes with their pid namespace. Throws if a setting of this machine has changed. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#node[Symbol.asyncDispose]();
    await until('the cgroup is removed', () => outputOf(['find', this.#cgroup, '-type', 'd', '-delete']));
    await this.#home[Symbol.asyncDispose]();
    expect(machineSettings()).toEqual(this.#settings);
  }
}
