import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { errorCode } from '@lic/interfaces';
import { execFileSync } from '@lic/support/children';
import { until } from '@lic/support/waiting';
import type { DriverCommand } from '../../clients/client-under-test.ts';
import { Driver } from '../../runner/driver.ts';
import { accounts, type Login, userIds } from './login.ts';

/** The working directory of all products. */
export const workDirectory = '/run/work';

/** The file systems of the users' stores and of the machine's. */
export const disks = ['/home', '/var/lib'] as const;

/** A file system that can fail. */
export type Disk = (typeof disks)[number];

/** The state of a file system. */
export type DiskState = 'ok' | 'full' | 'read-only';

/** What the drivers need from outside. Other users may be unable to reach it, so it is mounted at `/run/NAME`. */
export type Imports = Readonly<Record<'node' | 'build' | 'repository', string>>;

const diskBytes = 512 * 1024;
const setUp = `
  ip link set lo up
  mount -t tmpfs -o mode=755 tmpfs /run
  cd /run
  mkdir build repository work etc etc-work
  touch node
  mount --bind -o ro "$1" node
  mount --bind -o ro "$2" build
  mount --rbind -o ro "$3" repository
  mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc-work overlay /etc
  for path in ${disks.join(' ')} /sys/class /sys/block; do mount -t tmpfs -o mode=755,size=${diskBytes} tmpfs $path; done
  mount -t tmpfs tmpfs /tmp
  mount -o remount,bind,ro /`;

/** A desktop machine in the private namespaces of this process, with its own users, disks and clocks. */
export class Machine {
  readonly #imports: Imports;
  readonly #states = new Map<Disk, DiskState>();
  /** The fields of `struct faults` in time-faults.c, in their order. */
  readonly #time = { wallS: 0, sleptS: 0, syncS: 0 };

  constructor(imports: Imports) {
    if (process.pid !== 1) throw new Error('The machine replaces /etc and /home, so it needs namespaces of its own.');
    this.#imports = imports;
    process.umask(0o022);
    execFileSync('sh', ['-ec', setUp, '-', imports.node, imports.build, imports.repository]);
    const entries = accounts.map((user) => `${user}:x:${userIds[user]}:${userIds[user]}::/home/${user}:/bin/sh\n`);
    this.write('/etc/passwd', entries.join(''));
    this.write('/etc/nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files\n');
    this.write('/run/time-faults', '');
  }

  /** Removes all that an earlier case has left for this vendor. */
  async reset(vendor: string): Promise<void> {
    for (const disk of disks) await this.setDisk(disk, 'ok');
    for (const directory of [...disks, workDirectory, '/sys/class', '/sys/block'])
      for (const name of fs.readdirSync(directory)) this.remove(join(directory, name));
    for (const name of [vendor, 'lic']) this.remove(`/etc/${name}`);
    for (const user of accounts) {
      fs.mkdirSync(`/home/${user}`, 0o700);
      fs.chownSync(`/home/${user}`, userIds[user], userIds[user]);
    }
    this.write('/etc/machine-id', '5d41402abc4b2a76b9719d911017c592\n');
    this.#setTime({ wallS: 0, syncS: 0 });
  }

  start({ argv, directory }: DriverCommand, { user, umask, variables }: Login): Driver {
    const inside = (text: string): string =>
      Object.entries(this.#imports).reduce((moved, [name, path]) => moved.replace(prefix(path), `/run/${name}`), text);
    const environment = Object.entries<string | undefined>({
      PATH: '/usr/bin:/bin',
      PYTHONPATH: inside(directory),
      LD_PRELOAD: '/run/build/time-faults.so',
      ASAN_OPTIONS: 'verify_asan_link_order=0',
      ...variables,
    }).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
    const asUser = ['setpriv', `--reuid=${userIds[user]}`, `--regid=${userIds[user]}`, '--clear-groups'];
    const shell = ['sh', '-c', `umask ${umask}; exec env -i "$@"`, '-'];
    return new Driver({ argv: [...asUser, ...shell, ...environment, ...argv.map(inside)], directory: workDirectory });
  }

  /** Replaces a file. It belongs to the owner of the directory above it, as do new directories. */
  write(path: string, content: string | Uint8Array): void {
    this.remove(path);
    create(path, () => fs.writeFileSync(path, content));
  }

  makeDirectory(path: string, mode: string): void {
    create(path, () => fs.mkdirSync(path));
    fs.chmodSync(path, mode);
  }

  remove(path: string): void {
    fs.rmSync(path, { recursive: true, force: true, maxRetries: 3 });
  }

  stateOf(disk: Disk): DiskState {
    return this.#states.get(disk) ?? 'ok';
  }

  async setDisk(disk: Disk, state: DiskState): Promise<void> {
    // The remount fails while a renewal has its draft open.
    const remount = (mode: string) => until('a remount', () => execFileSync('mount', ['-o', `remount,${mode}`, disk]));
    if (this.stateOf(disk) === 'read-only') await remount('rw');
    if (state === 'full') fill(`${disk}/filler`);
    else this.remove(`${disk}/filler`);
    if (state === 'read-only') await remount('ro');
    this.#states.set(disk, state);
  }

  /** Moves the wall clock. A sleep also moves the clock that counts the time since the boot. */
  moveClock(byMs: number, isSleep = false): void {
    const [{ wallS, sleptS }, byS] = [this.#time, Math.ceil(byMs / 1000)];
    this.#setTime({ wallS: wallS + byS, sleptS: sleptS + (isSleep ? byS : 0) });
  }

  delaySyncs(syncS: number): void {
    this.#setTime({ syncS });
  }

  #setTime(changes: { wallS?: number; sleptS?: number; syncS?: number }): void {
    Object.assign(this.#time, changes);
    fs.writeFileSync('/run/time-faults', Int32Array.from(Object.values(this.#time)), { flag: 'r+' });
  }
}

/** Matches a directory at the start of a path, also in a class path. */
const prefix = (path: string): RegExp => new RegExp(`(?<=^|:)${path.replaceAll(/\W/g, '\\$&')}(?=/|$)`, 'g');

function create(path: string, make: () => void): void {
  const parent = dirname(path);
  if (!fs.existsSync(parent)) create(parent, () => fs.mkdirSync(parent));
  make();
  const { uid, gid } = fs.statSync(parent);
  fs.chownSync(path, uid, gid);
}

function fill(path: string): void {
  try {
    fs.appendFileSync(path, new Uint8Array(diskBytes));
  } catch (error) {
    if (errorCode(error) !== 'ENOSPC') throw error;
  }
}
