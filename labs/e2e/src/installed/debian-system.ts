import { readFileSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { cached } from '@lic/support/cache';
import { spawnSync } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { RunningProcess } from '@lic/support/lic-process';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { madeOnce, releasedPackage } from './artifacts.ts';

/** Why there can be no {@link DebianSystem} here, as the reason of a skipped test. Undefined if there can be one. */
export const whyNoDebian =
  spawnSync('unshare', ['--net', '--mount', 'which', 'mmdebstrap', 'ip']).status === 0
    ? undefined
    : 'needs Linux, root, mmdebstrap and iproute2';

/** How a program is started in the system. */
export interface Launch {
  /** Default: root. */
  readonly user?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Directories of this machine, by the path at which the program sees them. */
  readonly mounts?: Readonly<Record<string, string>>;
  /** Whether it can write to `mounts` only. */
  readonly isReadOnly?: boolean;
}

/**
 * The archive of a minimal Debian with these options of `mmdebstrap`. It is kept in the cache until the options
 * change, or this machine gets another point release of Debian.
 */
export async function debianArchive(name: string, options: string, release = 'bookworm'): Promise<string> {
  const script = `mmdebstrap --variant=apt ${options} ${release} base.tar`;
  const entry = await cached(`debian-${name}`, [script, readFileSync('/etc/debian_version', 'utf8')], async (empty) => {
    const made = await madeOnce(`debian-${name}`, (directory) => sh(script, directory));
    await copyFile(join(made, 'base.tar'), join(empty, 'base.tar'));
  });
  return join(entry, 'base.tar');
}

/** The archive of a minimal Debian without Node. apt can install the library that Node 26 needs without a network. */
export const minimalArchive = (): Promise<string> =>
  debianArchive(
    'minimal',
    `--include=systemd,passwd --skip=cleanup/apt \
      --customize-hook='chroot "$1" apt-get install -y --download-only libatomic1 ca-certificates'`,
  );

/**
 * A minimal Debian without Node, in a chroot whose network is a loopback of its own. systemd is installed, but does not
 * run.
 */
export class DebianSystem implements AsyncDisposable {
  readonly #root: TemporaryDirectory;
  readonly #network = new RunningProcess(
    ...asDaemon(['unshare', '--net', 'sh', '-c', 'ip link set lo up && echo ready && exec sleep 1h']),
  );
  readonly #started: RunningProcess[] = [];

  private constructor(root: TemporaryDirectory) {
    this.#root = root;
  }

  static async make(): Promise<DebianSystem> {
    const root = await TemporaryDirectory.make();
    await sh(`tar --numeric-owner -xf '${await minimalArchive()}'`, root.path);
    const system = new DebianSystem(root);
    await system.#network.line('ready');
    return system;
  }

  /** With the Debian package installed. Its file stays at `/tmp/lic.deb`. */
  static async withLic(): Promise<DebianSystem> {
    const deb = await releasedPackage('deb');
    const system = await DebianSystem.make();
    await copyFile(deb, system.at('/tmp/lic.deb'));
    await system.sh('apt-get install -y /tmp/lic.deb');
    return system;
  }

  /** The path on this machine of a path inside the system. */
  at(path: string): string {
    return this.#root.at(path);
  }

  /** Runs a script, and resolves to its standard output. Rejects if it fails. */
  sh(script: string, launch: Launch = {}): Promise<string> {
    return outputOf(this.#inside(['bash', '-ec', script], launch));
  }

  /** Starts a program. Disposing of the system stops it. */
  start(command: readonly string[], launch: Launch = {}): RunningProcess {
    const running = new RunningProcess(...this.#inside(command, launch));
    this.#started.push(running);
    return running;
  }

  /**
   * Starts the command of a unit, such as `lic` or `lic@acme`: as its user, with its environment, and able to write to
   * its directories only.
   */
  async startUnit(name: string): Promise<RunningProcess> {
    const [file, instance = ''] = name.split(/(?<=@)/);
    const unit = readFileSync(this.at(`/usr/lib/systemd/system/${file}.service`), 'utf8').replaceAll('%i', instance);
    const words = (key: string) => new RegExp(`^${key}=(.+)$`, 'm').exec(unit)?.[1]?.split(' ') ?? [];
    const [user] = words('User');
    const made = [
      ...words('StateDirectory').map((path) => `/var/lib/${path}`),
      ...words('RuntimeDirectory').map((path) => `/run/${path}`),
    ];
    await this.sh(`install -d -m 0700 -o ${user} ${made.join(' ')}`);
    const env = {
      ...parseEnv(
        words('EnvironmentFile')
          .map((path) => readFileSync(this.at(path), 'utf8'))
          .join('\n'),
      ),
    };
    const mounts = Object.fromEntries([...made, ...words('ReadWritePaths')].map((path) => [path, this.at(path)]));
    return this.start(words('ExecStart'), { user, env, mounts, isReadOnly: true });
  }

  /** Each program has a mount namespace of its own, so no mount outlives it. */
  #inside(
    command: readonly string[],
    { user = 'root', env = {}, mounts = {}, isReadOnly }: Launch,
  ): [string, ...string[]] {
    const root = this.#root.path;
    const script = [
      `mount --bind ${root} ${root}`,
      `mount -t proc proc ${root}/proc`,
      ...Object.entries(mounts).map(([path, directory]) => `mount --mkdir --bind '${directory}' ${this.at(path)}`),
      ...(isReadOnly === true ? [`mount -o remount,bind,ro ${root}`] : []),
      `exec chroot --userspec=${user} ${root} /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"`,
    ].join('\n');
    const variables = Object.entries(env).map((pair) => pair.join('='));
    return [
      'nsenter',
      '--net',
      `--target=${this.#network.pid}`,
      'unshare',
      '--mount',
      'sh',
      '-ec',
      script,
      'sh',
      ...variables,
      ...command,
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const part of [...this.#started, this.#network, this.#root]) await part[Symbol.asyncDispose]();
  }
}
