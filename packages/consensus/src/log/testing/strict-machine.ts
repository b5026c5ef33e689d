import { basename } from 'node:path';
import type { FileSystem, LogEntry, LogStore, LogWrite, OpenFile } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { type CallKind, createVirtualWorld, SimulatedDisk } from '@lic/testkit';
import { segmentBytes, storeOn } from './stored-log.ts';

/** The entry at `index`, with a vote in the term of the same number. */
export function writeOf(index: number, dataBytes = 8): LogWrite & { readonly entries: readonly LogEntry[] } {
  const data = new Uint8Array(dataBytes).fill(index);
  return { vote: { term: index, votedFor: null }, entries: [{ index, term: 1, kind: 'command', data }] };
}

/** A segment of 8 KiB takes one entry of this size, and a few small ones. */
export const segmentFillBytes = 3_000;

/**
 * A simulated machine whose disk calls can be answered one by one. It notices files that are lost, and records each
 * use of a file that is unsafe on some operating system.
 */
export class StrictMachine {
  readonly disk: SimulatedDisk;
  readonly world = createVirtualWorld({ seed: 1 });
  readonly misuses: string[] = [];
  /** The calls that have not begun, oldest first. Undefined while calls don't wait. */
  #waiting: (() => void)[] | undefined;

  constructor(seed = 0) {
    this.disk = new SimulatedDisk(seededRandom(seed));
  }

  /** Creates a store for the current process. */
  makeStore(bytes = segmentBytes): LogStore {
    const runtime = this.world.runtime('store');
    return storeOn(this.disk, { segmentBytes: bytes, runtime, fileSystem: this.#fileSystem() });
  }

  /** Opens a store, writes an entry of each size from index 1 on, and waits until the next segment is prepared. */
  async storeWith(...dataBytes: readonly number[]): Promise<LogStore> {
    const store = this.makeStore();
    await store.open();
    for (const [at, bytes] of dataBytes.entries()) await store.write(writeOf(at + 1, bytes));
    await this.world.settle();
    return store;
  }

  /** Fails the next call of this kind on a file whose name matches. */
  failNext(kind: CallKind, name: RegExp, code: string): void {
    this.disk.faults.inject({ meets: (call) => call.kind === kind && name.test(call.name), code });
  }

  /**
   * Runs `work` until it ends or the disk has answered `callsMax` calls. The newest call is always answered first, so
   * a call that nobody waits for is overtaken by all later ones. The calls that are left are never answered.
   */
  async runNewestFirst(
    work: () => Promise<void>,
    callsMax = Number.POSITIVE_INFINITY,
  ): Promise<{ readonly isDone: boolean; readonly callsLeft: number }> {
    const waiting: (() => void)[] = [];
    this.#waiting = waiting;
    const progress = { isDone: false };
    const working = work().finally(() => (progress.isDone = true));
    working.catch(() => {});
    await this.world.settle();
    for (let calls = 0; calls < callsMax && !progress.isDone; calls++) {
      const answer = waiting.pop();
      if (answer === undefined) throw new Error('The work is stalled, although no disk call is pending.');
      answer();
      await this.world.settle();
    }
    this.#waiting = undefined;
    if (progress.isDone) await working;
    return { isDone: progress.isDone, callsLeft: waiting.length };
  }

  #inTurn<Value>(call: () => Promise<Value>): Promise<Value> {
    const waiting = this.#waiting;
    return waiting === undefined ? call() : new Promise<void>((resolve) => waiting.push(resolve)).then(call);
  }

  #fileSystem(): FileSystem {
    const inner = this.disk.fileSystem();
    const openFiles = new Set<{ path: string }>();
    return {
      ...inner,
      remove: (path) => this.#inTurn(() => inner.remove(path)),
      syncFolder: (path) => this.#inTurn(() => inner.syncFolder(path)),
      rename: (from, to) =>
        this.#inTurn(async () => {
          if ([...openFiles].some(({ path }) => path === to)) this.misuses.push(`${to} was replaced while open`);
          await inner.rename(from, to);
          for (const each of openFiles) if (each.path === from) each.path = to;
        }),
      open: (path, mode) => this.#inTurn(async () => this.#watch(await inner.open(path, mode), { path }, openFiles)),
    };
  }

  #watch(file: OpenFile, self: { path: string }, openFiles: Set<{ path: string }>): OpenFile {
    openFiles.add(self);
    let hasFailedSync = false;
    const change = <Value>(call: () => Promise<Value>): Promise<Value> =>
      this.#inTurn(() => {
        if (!openFiles.has(self)) this.misuses.push(`${self.path} was used after it was closed`);
        if (hasFailedSync) this.misuses.push(`${self.path} was used after its sync had failed`);
        return call();
      });
    return {
      ...file,
      write: (...args) => change(() => file.write(...args)),
      sync: (options) =>
        change(() => file.sync(options)).catch((error: unknown) => {
          hasFailedSync = true;
          throw error;
        }),
      isAt: (path) => Promise.resolve(!openFiles.has(self) || this.disk.names().includes(basename(path))),
      close: () => this.#inTurn(() => file.close().finally(() => openFiles.delete(self))),
    };
  }
}
