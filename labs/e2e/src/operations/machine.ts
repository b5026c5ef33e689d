import { randomUUID } from 'node:crypto';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { type LabHost, missingForNetworkLab } from '@lic/support/network-lab';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { PackageFormat } from '../installed/artifacts.ts';
import { debianArchive } from '../installed/debian-system.ts';
import { Nspawn } from './nspawn.ts';
import { systemRpm } from './packages.ts';
import { block, blocks } from './page.ts';

/** A Debian with `sudo`. The packages that the page installs are in apt's cache, since the machines have no route to a mirror. */
export const machineArchive = (): Promise<string> =>
  debianArchive(
    'operations',
    `--include=systemd,systemd-sysv,dbus,passwd,sudo,tini --skip=cleanup/apt \
      --customize-hook='chroot "$1" apt-get install -y --download-only --no-install-recommends prometheus cron libatomic1 ca-certificates'`,
  );

/** Debian 13 with Podman. The podman-compose of Debian 12 can't use the host's network. */
const podmanArchive = (): Promise<string> =>
  debianArchive(
    'podman',
    '--include=systemd,systemd-sysv,dbus,passwd,sudo,podman,podman-compose,crun,catatonit',
    'trixie',
  );

/** What this machine lacks to boot a {@link Machine}. Empty if it lacks nothing. */
export const missingForMachines = (): string =>
  spawnSync('which', ['apt', 'sudo', 'systemd-nspawn', 'openssl', 'rpmbuild', 'dnf']).status === 0
    ? missingForNetworkLab()
    : 'needs Debian with sudo, systemd-container, openssl, rpm and dnf';

/** How a {@link Machine} is made. */
export interface MachineOptions {
  /** A directory that it sees read-only at /image. */
  readonly image?: string | undefined;
  /** It gets a private view of this machine's Debian, since making a minimal one takes a minute. */
  readonly isQuick?: boolean;
  /** It runs Debian 13, with a real Podman. This excludes `isQuick`. */
  readonly hasPodman?: boolean;
  /** The package that it installs. `rpm` needs `isQuick`, since a minimal Debian has no rpm. Default: `deb`. */
  readonly format?: PackageFormat;
}

const skeleton = `chmod 755 . && mkdir -m 1777 tmp
  mkdir -p etc home root usr var/{cache/apt/archives,lib/apt/lists,lib/dpkg,log/apt}
  find / -maxdepth 1 -lname 'usr/*' -exec cp -P {} . ';'`;

/** Whatever the machine writes to these directories stays in its own memory. It starts none of this machine's services. */
const overlaysOn = (root: string): string[] => [
  ...['etc', 'usr', 'var/lib/dpkg'].flatMap((path, at) => [
    `mkdir /run/${at} /run/${at}.work`,
    `mount -t overlay -o lowerdir=${root}/${path}:/${path},upperdir=/run/${at},workdir=/run/${at}.work none ${root}/${path}`,
  ]),
  `rm -rf ${root}/etc/systemd/system/* ${root}/etc/rc?.d ${root}/etc/rc.local ${root}/etc/fstab`,
];

/** Nobody logs in, and nothing may run apt or trim a disk automatically. */
const masksOn = (root: string): string =>
  `rm -rf ${root}/etc/systemd/system/timers.target.wants
  systemctl --quiet --root=${root} mask getty.target systemd-logind.service e2scrub_reap.service`;

const home = '/home/licadmin';

/** What an administrator's commands meet on RHEL: dnf and no apt, a shorter path in sudo, and another profile. */
const likeRhel = `rm /usr/bin/apt
  echo 'Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin' >/etc/sudoers.d/path
  install -o licadmin -m 644 /dev/null ${home}/.bash_profile`;

/** A Debian that systemd has booted, with its own host name and address. Disposing of it is the loss of the machine. */
export class Machine implements AsyncDisposable {
  readonly #root: TemporaryDirectory;
  readonly #container: Nspawn;
  readonly #format: PackageFormat;

  private constructor(root: TemporaryDirectory, container: Nspawn, format: PackageFormat) {
    this.#format = format;
    this.#root = root;
    this.#container = container;
  }

  /** `hosts`: its /etc/hosts. */
  static async boot(host: LabHost, hosts: string, options: MachineOptions): Promise<Machine> {
    const { image, isQuick = false, hasPodman = false, format = 'deb' } = options;
    const root = await TemporaryDirectory.make();
    const archive = hasPodman ? podmanArchive : machineArchive;
    if (isQuick) await sh(skeleton, root.path);
    else await outputOf(['tar', '--numeric-owner', '-xf', await archive()], root.path);
    await cp(join(import.meta.dirname, 'stand-ins'), root.at('usr/local/bin'), { recursive: true });
    await writeFile(root.at('etc/hosts'), hosts);
    await writeFile(root.at('etc/hostname'), `${host.name}\n`);
    await writeFile(root.at('etc/machine-id'), `${randomUUID().replaceAll('-', '')}\n`);
    await writeFile(root.at('etc/resolv.conf'), 'nameserver 127.0.0.1\n');
    const container = new Nspawn(host, {
      root: root.path,
      prepare: [...(isQuick ? overlaysOn(root.path) : []), masksOn(root.path)].join('\n'),
      options: [
        ...(image === undefined ? [] : [`--bind-ro=${image}:/image`]),
        ...(hasPodman ? ["--system-call-filter='@keyring bpf'"] : []),
      ].join(' '),
    });
    const machine = new Machine(root, container, format);
    try {
      await container.booted();
      await machine.#inside(
        'root',
        `useradd --create-home --key HOME_MODE=0700 licadmin
        echo 'licadmin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/licadmin`,
      );
      if (format === 'rpm') {
        await machine.put('system.rpm', await readFile(await systemRpm()));
        await machine.#inside('root', likeRhel);
        await machine.sh('sudo rpm -i system.rpm');
      }
      return machine;
    } catch (error) {
      await machine[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Shuts the machine down, and waits until it has started its enabled services again. */
  async reboot(): Promise<void> {
    // The shutdown may kill the command.
    await this.#container.run(['systemctl', 'reboot']).catch(() => {});
    await this.#container.booted();
  }

  /** Runs the block of the page that has this name, or its variant for this machine's package. `key` takes the place of its license key. */
  run(name: string, key = 'KEY'): Promise<string> {
    const variant = blocks.find((one) => one.name === `${name}-${this.#format}`);
    return this.sh((variant?.text ?? block(name)).replace(' KEY ', ` ${key} `));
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
    const account = ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--init-groups'];
    return this.#container.run([...account, 'env', `HOME=${home}`, `USER=${user}`, 'bash', '-lec', script]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#container[Symbol.asyncDispose]();
    await this.#root[Symbol.asyncDispose]();
  }
}
