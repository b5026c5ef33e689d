import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RunningProcess } from '@lic/support/lic-process';
import type { LabHost } from '@lic/support/network-lab';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { debianArchive } from '../installed/debian-system.ts';
import { block } from './page.ts';

/** A Debian with `sudo`. The packages that the page installs are in apt's cache, since the machines have no route to a mirror. */
export const machineArchive = (): Promise<string> =>
  debianArchive(
    'operations',
    `--include=systemd,passwd,sudo,tini --skip=cleanup/apt \
      --customize-hook='chroot "$1" apt-get install -y --download-only --no-install-recommends prometheus cron libatomic1 ca-certificates'`,
  );

/** How a {@link Machine} is made. */
export interface MachineOptions {
  /** A directory that it sees read-only at /image. */
  readonly image?: string | undefined;
  /** It gets a private view of this machine's Debian, since making a minimal one takes a minute. */
  readonly isQuick?: boolean;
}

const skeleton = `chmod 755 . && mkdir -m 1777 tmp
  mkdir -p dev etc home layers proc root run var/{cache/apt/archives,lib/apt/lists,lib/dpkg,log/apt}
  cp -a /dev/{null,random,urandom} dev && find / -maxdepth 1 -lname 'usr/*' -exec cp -P {} . ';'`;

/** Whatever the machine writes to these directories stays in its own memory. */
const overlaysOn = (root: string): string[] => [
  `cd ${root} && mount -t tmpfs none layers`,
  ...['etc', 'usr', 'var/lib/dpkg'].flatMap((path, at) => [
    `mkdir layers/${at} layers/${at}.work`,
    `mount -t overlay -o lowerdir=${path}:/${path},upperdir=layers/${at},workdir=layers/${at}.work none ${path}`,
  ]),
];

const home = '/home/licadmin';

/** A Debian in a chroot with its own processes, host name and address. Disposing of it is the loss of the machine. */
export class Machine implements AsyncDisposable {
  readonly #root: TemporaryDirectory;
  readonly #power: RunningProcess;

  private constructor(root: TemporaryDirectory, power: RunningProcess) {
    this.#root = root;
    this.#power = power;
  }

  /** `hosts`: its /etc/hosts. */
  static async boot(host: LabHost, hosts: string, { image, isQuick = false }: MachineOptions): Promise<Machine> {
    const root = await TemporaryDirectory.make();
    if (isQuick) await sh(skeleton, root.path);
    else await outputOf(['tar', '--numeric-owner', '-xf', await machineArchive()], root.path);
    await cp(join(import.meta.dirname, 'stand-ins'), root.at('usr/local/bin'), { recursive: true });
    await writeFile(root.at('etc/hosts'), hosts);
    await writeFile(root.at('etc/resolv.conf'), 'nameserver 127.0.0.1\n');
    const script = [
      `mount --bind ${root.path} ${root.path}`,
      ...(isQuick ? overlaysOn(root.path) : []),
      `mount -t proc proc ${root.at('proc')}`,
      // journald does not start without it.
      `mount --mkdir -t cgroup2 -o ro none ${root.at('sys/fs/cgroup')}`,
      ...(image === undefined ? [] : [`mount --mkdir --bind -o ro ${image} ${root.at('image')}`]),
      `hostname ${host.name}`,
      `exec chroot ${root.path} tini -- sh -c 'echo ready && exec sleep 1h'`,
    ].join('\n');
    const [enter = '', ...args] = host.enter;
    const unshare = ['unshare', '--uts', '--cgroup', '--pid', '--mount', '--fork', '--kill-child'];
    const machine = new Machine(root, new RunningProcess(enter, ...args, ...unshare, 'sh', '-ec', script));
    await machine.#power.line('ready');
    await machine.#inside(
      'root',
      `useradd --create-home --key HOME_MODE=0700 licadmin
      echo 'licadmin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/licadmin
      rm -f /etc/machine-id && systemd-machine-id-setup && systemctl start systemd-journald`,
    );
    await until('the journal', () => machine.sh('systemd-cat true'));
    return machine;
  }

  /** Runs the block of the page that has this name. `key` takes the place of its license key. */
  run(name: string, key = 'KEY'): Promise<string> {
    return this.sh(block(name).replace(' KEY ', ` ${key} `));
  }

  /** Runs a script in the administrator's login shell, and resolves to its standard output. Rejects if one of its lines fails. */
  sh(script: string): Promise<string> {
    // `bash -e` alone would go on after `false && true`.
    return this.#inside('licadmin', `cd\n${script.replaceAll(/^(.* && .*[^\\\n])$/gm, '$1 || exit')}`);
  }

  /** Reads a file of the administrator's home directory. */
  get(name: string): Promise<Buffer> {
    return readFile(this.#root.at(home, name));
  }

  /** Writes a file into the administrator's home directory. */
  put(name: string, content: string | Buffer): Promise<void> {
    return writeFile(this.#root.at(home, name), content);
  }

  #inside(user: string, script: string): Promise<string> {
    const { pid } = this.#power;
    const enter = ['nsenter', `--target=${pid}`, '--net', '--uts', '--mount', `--pid=/proc/${pid}/ns/pid_for_children`];
    const login = ['env', '-i', `HOME=${home}`, `USER=${user}`, 'bash', '-lec', script];
    return outputOf([...enter, 'chroot', `--userspec=${user}`, this.#root.path, ...login]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The output ends when the kernel has ended all processes of the machine.
    await this.#power[Symbol.asyncDispose]();
    await this.#root[Symbol.asyncDispose]();
  }
}
