import type { FileSystem, OpenFile, OpenMode, Runtime } from '@lic/interfaces';
import type { CrashLoss, EndStall, InjectedFault } from '@lic/replication/internal/in-memory';
import { type SeededRandom, seededRandom } from '@lic/runtime/internal/virtual';
import { type CallFault, type CallKind, type DiskCall, DiskFaults } from './disk-faults.ts';
import { type SectorLoss, SimulatedFile } from './simulated-file.ts';

/** How long calls take. */
export interface DiskTiming {
  /** The process's runtime, which times the latency. Without a runtime, a call takes one microtask. */
  readonly runtime?: Runtime;
  /** Milliseconds that a sync takes, or a function that generates them; any other call takes a tenth. Default 0. */
  readonly syncMs?: number | (() => number);
}

/** The creation, removal or renaming of a file. It is visible at once, and durable after a sync of the directory. */
interface DirectoryChange {
  readonly order: number;
  apply(entries: Map<string, SimulatedFile>): void;
}

/** A segment that is preallocated in the background. No write waits for it. */
const preparingName = 'log-next.tmp';
/** The path of a file in a copy of a log, whose files have the same names as the log's own. */
const copyPattern = /^[/\\][^/\\]+-(aside-[^/\\]+|copy\.tmp)[/\\]/;

/**
 * An in-memory file system with the faults of a real disk. A power cut keeps any subset of the unsynced sectors and
 * directory entries, some torn or in older versions. A failed sync leaves data that is readable but not durable. Bits
 * rot, space and file descriptors run out, and calls hang. The disk outlives its processes.
 */
export class SimulatedDisk {
  readonly faults = new DiskFaults();
  /** The limit for the total size of all files. */
  capacityBytes = Number.POSITIVE_INFINITY;
  /** The number of completed file syncs. */
  syncs = 0;
  protected readonly random: SeededRandom;
  #entries = new Map<string, SimulatedFile>();
  #durableEntries = new Map<string, SimulatedFile>();
  #changes: DirectoryChange[] = [];
  #changesMade = 0;
  /** The number of the current process. Calls of earlier, dead ones never settle. */
  #life = 1;
  #descriptors = 0;
  /** The process that has locked each path. The lock of a dead process is free. */
  readonly #locks = new Map<string, { readonly life: number }>();
  /** Calls in progress that change the log, a snapshot or the owner's record. */
  #changing = 0;
  #stall: Promise<void> | undefined;
  /** The directory in which a file was opened last. */
  #directory = '/';

  constructor(random: SeededRandom = seededRandom('disk')) {
    this.random = random;
  }

  /** Returns the file system for the current process. */
  fileSystem(timing: DiskTiming = {}): FileSystem {
    const perform = this.#performer(timing);
    const life = this.#life;
    return {
      makeFolder: () => Promise.resolve(),
      list: (directory) => perform('list', directory, {}, () => this.#namesIn(directory)),
      open: (path, mode) =>
        perform('open', path, { isChange: mode !== 'read' }, () => this.#openFile(this.#find(path, mode), perform)),
      rename: (from, to) =>
        perform('rename', to, { isChange: true }, () => {
          const inside = [...this.#entries.keys()].filter((path) => directoryOf(path) === from);
          const moves = (inside.length > 0 ? inside : [from]).map((path) => ({ path, file: this.#require(path) }));
          const target = (path: string): string => `${to}${path.slice(from.length)}`;
          for (const { path, file } of moves) file.path = target(path);
          this.#change((entries) => {
            for (const { path, file } of moves) {
              entries.delete(path);
              entries.set(target(path), file);
            }
          });
        }),
      remove: (path) =>
        perform('remove', path, { isChange: true }, () => {
          this.#require(path);
          this.#change((entries) => entries.delete(path));
        }),
      freeBytes: () => Promise.resolve(this.isFull ? Math.max(0, this.capacityBytes - this.usedBytes) : undefined),
      lock: (path) => (life === this.#life ? Promise.resolve(this.#lock(path)) : never()),
      syncFolder: (path) => {
        const through = this.#changesMade;
        return perform('syncFolder', path, { isChange: this.#changes.length > 0 }, () => {
          for (const change of this.#changes) if (change.order <= through) change.apply(this.#durableEntries);
          this.#changes = this.#changes.filter(({ order }) => order > through);
        });
      },
    };
  }

  /** Describes the current process for the lock of a log's directory. */
  process() {
    const pid = this.#life;
    const isAlive = (other: { readonly pid: number }) => Promise.resolve(other.pid === this.#life);
    return { pid, startedAt: '1', bootId: 'simulated', isAlive };
  }

  /** Whether a write is in progress, which a crash may lose. */
  get isWriting(): boolean {
    return this.#changing > 0;
  }

  /** The number of files that the current process has open. */
  get handles(): number {
    return this.#descriptors;
  }

  get usedBytes(): number {
    let sum = 0;
    for (const file of this.#entries.values()) sum += file.sizeBytes;
    return sum;
  }

  /** Whether the disk is full, so that no file can grow. Allocated space can be overwritten, and freed space reused. */
  get isFull(): boolean {
    return this.capacityBytes !== Number.POSITIVE_INFINITY;
  }

  set isFull(isFull: boolean) {
    this.capacityBytes = isFull ? this.usedBytes : Number.POSITIVE_INFINITY;
  }

  /** The durable files by path, which a process would find after a power cut. */
  protected get platter(): ReadonlyMap<string, SimulatedFile> {
    return this.#durableEntries;
  }

  /** Called when durable data has changed other than by writes and syncs. */
  protected onPlatterChanged(): void {}

  /**
   * Kills the process. With `lose: 'nothing'` its writes stay in the page cache. Otherwise power is cut, and `lose`
   * selects the unsynced writes that are lost, by default all.
   */
  crash(options: { readonly lose?: CrashLoss } = {}): void {
    const { lose = 'all-unsynced' } = options;
    this.#life++;
    this.#descriptors = this.#changing = 0;
    this.faults.forget();
    if (lose === 'nothing') return;
    let sectors = 0;
    this.cutPower(typeof lose === 'function' ? () => lose(sectors++) : () => true);
  }

  /** Cuts the power, which also kills the process. */
  cutPower(isLost: SectorLoss): void {
    this.#life++;
    this.#descriptors = this.#changing = 0;
    // A journal keeps changes in order, but some file systems persist those of different files independently.
    const isOrdered = this.random.chance(0.7);
    for (const change of this.#changes) {
      if (!isLost()) change.apply(this.#durableEntries);
      else if (isOrdered) break;
    }
    this.#changes = [];
    for (const [path, file] of this.#durableEntries) {
      file.path = path;
      file.cutPower(isLost, this.random);
    }
    this.#entries = new Map(this.#durableEntries);
    this.onPlatterChanged();
  }

  /** Fails the next write or sync, ignoring the preallocated segment. `lose` selects what a failed sync loses. */
  failNext(fault: InjectedFault, lose: CrashLoss = 'all-unsynced'): void {
    let sectors = 0;
    const isLost = typeof lose === 'function' ? () => lose(sectors++) : () => lose === 'all-unsynced';
    if (fault === 'STORE_FAILED') this.faults.inject({ meets: isOfLog('sync'), code: 'EIO', isLost });
    else {
      const code = fault === 'STORE_FULL' ? 'ENOSPC' : 'EROFS';
      this.faults.inject({ meets: isOfLog('write'), code, writtenBytes: this.random.between(0, 64) });
    }
  }

  /** Cancels all pending faults. */
  forgetFailures(): void {
    this.faults.forget();
  }

  /** Makes the disk hang until the returned function is called. */
  stall(): EndStall {
    let end: EndStall = () => {};
    const stall = new Promise<void>((resolve) => {
      end = () => {
        if (this.#stall === stall) this.#stall = undefined;
        resolve();
      };
    });
    this.#stall = stall;
    return end;
  }

  /** Flips one bit of a file's byte. */
  flip(name: string, offset: number): void {
    this.fileOf(name).flip(offset, this.random.between(0, 7));
    this.onPlatterChanged();
  }

  /** Returns a file's contents, including unsynced writes. */
  read(name: string): Uint8Array {
    return this.fileOf(name).seen.slice();
  }

  /** Replaces a file's bytes or recreates a lost file, bypassing the process. */
  restore(name: string, bytes: Uint8Array): void {
    const path = this.#ownPaths().find((each) => nameOf(each) === name) ?? `${this.#directory}/${name}`;
    const file = SimulatedFile.holding(path, bytes);
    this.#entries.set(path, file);
    this.#durableEntries.set(path, file);
    this.onPlatterChanged();
  }

  /** Removes a file, bypassing the process. */
  lose(name: string): void {
    const { path } = this.fileOf(name);
    this.#entries.delete(path);
    this.#durableEntries.delete(path);
    this.onPlatterChanged();
  }

  /** Empties the disk. No store may have it open. */
  wipe(): void {
    this.#replace(new Map(), 'wipe');
  }

  /** Replaces the contents with the durable data of another disk. No store may have this one open. */
  rollback(to: SimulatedDisk): void {
    this.#replace(copyOf(to.#durableEntries), 'roll back');
  }

  /** The names of the files that processes see, in order, except those in copies of a log. */
  names(): string[] {
    return this.#ownPaths().map(nameOf).sort();
  }

  /** The paths that a bare file name can mean. */
  #ownPaths(): string[] {
    return [...this.#entries.keys()].filter((path) => !copyPattern.test(path));
  }

  #lock(path: string): { release(): void } | { readonly holder: string } {
    const lock = { life: this.#life };
    if (this.#locks.get(path)?.life === lock.life) return { holder: `process ${lock.life}` };
    this.#locks.set(path, lock);
    return { release: () => void (this.#locks.get(path) === lock && this.#locks.delete(path)) };
  }

  /** The files and directories in a directory. A directory exists as long as it holds a file. */
  #namesIn(directory: string): string[] {
    const parent = directory.replace(/[/\\]$/, '');
    const paths = [...this.#entries.keys()].flatMap((path) => [path, directoryOf(path)]);
    return [...new Set(paths)].filter((path) => path !== '' && directoryOf(path) === parent).map(nameOf);
  }

  #replace(entries: Map<string, SimulatedFile>, deed: string): void {
    if (this.#descriptors > 0)
      throw new Error(`simulated disk: ${deed} while a store has it open; crash or close it first`);
    this.#durableEntries = entries;
    this.#entries = new Map(entries);
    this.#changes = [];
    this.onPlatterChanged();
  }

  /** Runs `effect` atomically once the disk responds. Never settles if the process has died. */
  #performer({ runtime, syncMs = 0 }: DiskTiming): Perform {
    const life = this.#life;
    const draw = typeof syncMs === 'number' ? () => syncMs : syncMs;
    return async (kind, path, { bytes = 0, isChange = false }, effect) => {
      const name = nameOf(path);
      const isChanging = isChange && kind !== 'open' && name !== preparingName;
      if (life !== this.#life) return never();
      if (isChanging) this.#changing++;
      if (runtime === undefined) await Promise.resolve();
      else {
        const ms = kind === 'sync' || kind === 'syncFolder' ? draw() : draw() / 10;
        await new Promise<void>((resolve) => void runtime.setTimer(ms, resolve));
      }
      while (this.#stall !== undefined) await this.#stall;
      if (life !== this.#life) return never();
      if (isChanging) this.#changing--;
      const fault = this.faults.take({ kind, name, bytes, isChange });
      // Failed writes and syncs can still have a partial effect.
      if (fault?.code !== undefined && kind !== 'write' && kind !== 'sync') throw failure(fault.code, path);
      return effect(fault);
    };
  }

  #openFile(file: SimulatedFile, perform: Perform): OpenFile {
    const life = this.#life;
    this.#descriptors++;
    let isOpen = true;
    return {
      read: (buffer, length, position) =>
        perform('read', file.path, { bytes: length }, (fault) =>
          file.read(buffer, fault === undefined ? length : Math.ceil(length / 2), position),
        ),
      write: (buffer, from, length, position) =>
        perform('write', file.path, { bytes: length, isChange: true }, (fault) => {
          const { code, writtenBytes = code === undefined ? Math.ceil(length / 2) : 0 } = fault ?? {
            writtenBytes: length,
          };
          const bytes = Math.min(length, writtenBytes, this.#roomFor(file, position));
          file.write(buffer.subarray(from, from + bytes), position);
          if (bytes === 0 && length > 0) throw failure(code ?? 'ENOSPC', file.path);
          // The operating system reports an error only if nothing was written, so the error goes to the next write.
          if (code !== undefined) this.faults.inject({ meets: meets('write', file.path), code });
          return bytes;
        }),
      sync: () => {
        const point = file.beginSync();
        return perform('sync', file.path, { isChange: file.isUnsynced }, (fault) => {
          if (fault?.code !== undefined) {
            file.failSync(point, fault.isLost ?? (() => true));
            throw failure(fault.code, file.path);
          }
          file.endSync(point);
          this.syncs++;
        });
      },
      sizeBytes: () => Promise.resolve(file.sizeBytes),
      close: () => {
        if (isOpen && life === this.#life) this.#descriptors--;
        isOpen = false;
        return Promise.resolve();
      },
    };
  }

  /** How many bytes can be written at `position`. */
  #roomFor(file: SimulatedFile, position: number): number {
    if (!this.isFull) return Number.POSITIVE_INFINITY;
    return Math.max(0, file.sizeBytes + Math.max(0, this.capacityBytes - this.usedBytes) - position);
  }

  #find(path: string, mode: OpenMode): SimulatedFile {
    if (!copyPattern.test(path)) this.#directory = directoryOf(path);
    const found = this.#entries.get(path);
    if (found === undefined && (mode === 'read' || mode === 'update')) throw failure('ENOENT', path);
    if (found !== undefined && mode === 'create') throw failure('EEXIST', path);
    if (found !== undefined && mode !== 'replace') return found;
    const file = new SimulatedFile(path);
    this.#change((entries) => entries.set(path, file));
    return file;
  }

  #require(path: string): SimulatedFile {
    const file = this.#entries.get(path);
    if (file === undefined) throw failure('ENOENT', path);
    return file;
  }

  protected fileOf(name: string): SimulatedFile {
    for (const path of this.#ownPaths()) if (nameOf(path) === name) return this.#require(path);
    throw new Error(`simulated disk: no file ${name}`);
  }

  #change(apply: DirectoryChange['apply']): void {
    apply(this.#entries);
    this.#changes.push({ order: ++this.#changesMade, apply });
  }
}

/** Matches calls of this kind, except those on the preallocated segment. */
function isOfLog(kind: CallKind): (call: DiskCall) => boolean {
  return (call) => call.kind === kind && call.name !== preparingName;
}

function meets(kind: CallKind, path: string): (call: DiskCall) => boolean {
  return (call) => call.kind === kind && call.name === nameOf(path);
}

type Perform = <Result>(
  kind: CallKind,
  path: string,
  call: { readonly bytes?: number; readonly isChange?: boolean },
  effect: (fault: CallFault | undefined) => Result,
) => Promise<Result>;

/** Copies durable files, except lock files. */
function copyOf(entries: ReadonlyMap<string, SimulatedFile>): Map<string, SimulatedFile> {
  const copy = new Map<string, SimulatedFile>();
  for (const [path, file] of entries) if (!nameOf(path).startsWith('lock.')) copy.set(path, file.clone());
  return copy;
}

/** A promise that never settles, for the calls of a dead process. */
function never(): Promise<never> {
  return new Promise(() => {});
}

function failure(code: string, path: string): Error {
  return Object.assign(new Error(`${code} on ${path}`), { code });
}

/** The kit runs in browsers, too, so it has no `node:path`. */
function nameOf(path: string): string {
  return path.slice(lastSeparator(path) + 1);
}

function directoryOf(path: string): string {
  return path.slice(0, Math.max(0, lastSeparator(path)));
}

const lastSeparator = (path: string): number => Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\'));
