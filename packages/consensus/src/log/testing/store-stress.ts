import {
  errorCode,
  isLicError,
  type LogStore,
  type Runtime,
  type SnapshotMeta,
  type StoreContents,
} from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { DiskTiming, SeededRandom } from '@lic/testkit';
import { fileLogStore } from '../file-log-store.ts';
import { LogDisk } from './log-disk.ts';
import { endDiskFaults, injectDiskFault } from './random-disk-faults.ts';
import { BrokenStore, insist, StoreExpectations } from './store-expectations.ts';
import { generateWrite, logLine, snapshotBytes, snapshotChunks } from './store-model.ts';

/** Counts of the events in a run. */
export interface StressCounts {
  lives: number;
  acknowledged: number;
  faults: number;
  damaged: number;
  salvaged: number;
}

const livesPerRun = 8;

/**
 * Runs the real log store on a simulated disk through several process lifetimes. Each has disk faults of all kinds, and
 * ends in a crash at a random moment. After each, the store must match {@link StoreExpectations}.
 */
export class StoreStress {
  readonly counts: StressCounts = { lives: 0, acknowledged: 0, faults: 0, damaged: 0, salvaged: 0 };
  readonly #random: SeededRandom;
  readonly #disk: LogDisk;
  readonly #segmentBytes: number;
  readonly #expected = new StoreExpectations();
  readonly #timing: DiskTiming;
  /** How many times longer a life lasts, so that it gets as far on a slow disk. */
  readonly #slowdown: number;
  #timers: (() => void)[] = [];
  /** The number of the current process. Calls of earlier ones are never answered. */
  #life = 0;

  /** @param isUneven Whether disk calls take different times, so that one that is not awaited can be overtaken. */
  constructor(seed: number | string, { isUneven = false } = {}) {
    this.#timing = isUneven ? unevenTiming(seededRandom(`latency/${seed}`)) : {};
    this.#slowdown = isUneven ? 4 : 1;
    this.#random = seededRandom(`store/${seed}`);
    this.#disk = new LogDisk(this.#random.fork('disk'));
    this.#segmentBytes = this.#random.pick([8_192, 12_288, 32_768]);
  }

  /** The bytes of each file on the disk, by its name. */
  get files(): ReadonlyMap<string, Uint8Array> {
    return new Map(this.#disk.names().map((name) => [name, this.#disk.read(name)]));
  }

  async run(): Promise<StressCounts> {
    for (let life = 0; life < livesPerRun; life++) {
      this.counts.lives++;
      this.#life++;
      const store = await this.#open();
      if (this.#random.chance(0.15)) {
        await this.#live(store);
        await store.close();
        insist(this.#disk.handles === 0, () => `${this.#disk.handles} files are open after close`);
        this.#disk.crash({ lose: 'nothing' });
      } else await this.#liveUntil(store, this.#random.between(0, 900 * this.#slowdown));
      if (this.#random.chance(0.25)) this.#rot();
    }
    await (await this.#open()).close();
    return this.counts;
  }

  /** Runs for at most `iterations` microtask iterations. The crash then interrupts whatever is in flight. */
  async #liveUntil(store: LogStore, iterations: number): Promise<void> {
    let isDone = false;
    let failure: Error | undefined;
    this.#live(store).then(
      () => {
        isDone = true;
      },
      (error: unknown) => {
        isDone = true;
        failure = error as Error;
      },
    );
    for (let left = iterations; left > 0 && !isDone; left--) await Promise.resolve();
    if (failure !== undefined) throw failure;
    this.#life++;
    this.#crash();
  }

  #crash(): void {
    endDiskFaults(this.#disk);
    this.#timers = [];
    const kept = this.#random.pick([0, 0.5, 0.9]);
    if (this.#random.chance(0.4)) this.#disk.crash({ lose: 'nothing' });
    else this.#disk.crash({ lose: () => !this.#random.chance(kept) });
  }

  /** Flips one bit where the store has to notice it. */
  #rot(): void {
    const what = this.#random.pick(['log', 'log', 'snapshot', 'owner'] as const);
    if (what === 'log') {
      if (this.#disk.damage() !== undefined) this.#expected.rotted();
    } else if (what === 'snapshot') {
      if (this.#disk.damageSnapshot()) this.#expected.rotted();
    } else if (this.#disk.names().includes('owner.rec')) {
      // Not in the record's version: an unknown version is refused, not damaged.
      this.#disk.flip('owner.rec', this.#random.pick([0, 7, 13, 17, 20]));
      this.#expected.rotted();
    }
  }

  /** Opens the store, perhaps after crashes while it was being opened, and deals with damage. */
  async #open(): Promise<LogStore> {
    while (this.#random.chance(0.15)) {
      this.#life++;
      this.#makeStore().open().catch(ignore);
      for (let iterations = this.#random.between(0, 200 * this.#slowdown); iterations > 0; iterations--)
        await Promise.resolve();
      this.#crash();
    }
    const store = this.#makeStore();
    if (this.#random.chance(0.05)) await this.#openWithoutDescriptors(store);
    const contents = await store.open();
    await this.#compare(store, contents);
    if (contents.damage !== undefined) await this.#repair(store, contents);
    return store;
  }

  /** An `open` that fails for a temporary reason leaves a store that can be opened later. */
  async #openWithoutDescriptors(store: LogStore): Promise<void> {
    const { faults } = this.#disk;
    faults.hasNoHandles = true;
    const error = await store.open().then(
      () => undefined,
      (caught: unknown) => caught,
    );
    // Callbacks of a dead process may have ended the fault meanwhile.
    const isOver = !faults.hasNoHandles;
    faults.hasNoHandles = false;
    if (isOver && error === undefined) return store.close();
    insist(
      isLicError(error, 'STORE_BLOCKED') && error.retryable,
      () => `open without file descriptors: ${String(error)}`,
    );
  }

  #makeStore(): LogStore {
    const runtime: Runtime = {
      now: () => 0,
      monotonic: () => 0,
      random: (byteCount) => this.#random.bytes(byteCount),
      setTimer: (_delayMs, callback) => {
        this.#timers.push(callback);
        return {
          cancel: () => {
            this.#timers = this.#timers.filter((each) => each !== callback);
          },
        };
      },
    };
    return fileLogStore({
      directory: '/store',
      segmentBytes: this.#segmentBytes,
      runtime,
      fileSystem: this.#disk.fileSystem(this.#timing),
      process: this.#disk.process(),
    });
  }

  async #compare(store: LogStore, contents: StoreContents): Promise<void> {
    const life = this.#life;
    const owner = new TextDecoder().decode(await store.readOwner());
    await compareSnapshot(store, contents.snapshot);
    if (life !== this.#life) return;
    this.#expected.compare(contents, owner);
    if (contents.damage !== undefined) this.counts.damaged++;
  }

  /** A damaged store refuses writes until it is wiped or salvaged. */
  async #repair(store: LogStore, contents: StoreContents): Promise<void> {
    const code = await this.#codeOf(store.write({ vote: { term: 99, votedFor: null } }));
    insist(code === 'STORE_FAILED', () => `a damaged store answers a write with ${code}`);
    if (this.#random.chance(0.5)) return this.#wipe(store);
    const salvaged = await store.salvage();
    const index = contents.snapshot?.index ?? 0;
    const [seen, expected] = [logLine(salvaged, index), logLine(contents, index)];
    const isWhole = salvaged.damage === undefined && salvaged.snapshot?.index === contents.snapshot?.index;
    insist(isWhole && seen === expected, () => `salvaged ${seen} of ${expected}`);
    this.counts.salvaged++;
    this.#expected.salvaged(index);
  }

  async #wipe(store: LogStore): Promise<void> {
    this.#expected.wiping();
    await store.wipe();
    this.#expected.wiped();
  }

  async #live(store: LogStore): Promise<void> {
    const life = this.#life;
    for (let calls = this.#random.between(3, 25); calls > 0; calls--) {
      if (life !== this.#life) return;
      if (this.#random.chance(0.1)) injectDiskFault(this.#disk, this.#random);
      const timers = this.#timers.splice(0, this.#random.chance(0.3) ? this.#timers.length : 0);
      for (const timer of timers) timer();
      const dice = this.#random.float();
      if (dice < 0.02) await this.#attempt(store, () => this.#wipe(store));
      else if (dice < 0.1) await this.#saveOwner(store);
      else if (dice < 0.24) await this.#saveSnapshot(store);
      else await this.#burst(store);
    }
    if (life === this.#life) endDiskFaults(this.#disk);
  }

  /** Starts a few concurrent writes. */
  async #burst(store: LogStore): Promise<void> {
    const life = this.#life;
    const answers: Promise<string>[] = [];
    let planned = this.#expected.log;
    for (let count = this.#random.between(1, 6); count > 0; count--) {
      const write = generateWrite(this.#random, planned, this.#expected.snapshotIndex);
      planned = this.#expected.writing(planned, write);
      const after = planned;
      const acknowledged = (): void => {
        if (life !== this.#life) return;
        this.counts.acknowledged++;
        this.#expected.wrote(after);
      };
      answers.push(this.#codeOf(store.write(write).then(acknowledged)));
    }
    const codes = await Promise.all(answers);
    const failed = codes.findIndex((code) => code !== 'done');
    if (failed === -1) return;
    insist(!codes.includes('done', failed), () => `in one burst, ${codes.join(', ')}`);
    await this.#afterFailure(store, codes[failed] as string);
  }

  async #saveOwner(store: LogStore): Promise<void> {
    const owner = `owner ${this.#random.uint32()}`;
    this.#expected.savingOwner(owner);
    await this.#attempt(store, async () => {
      await store.saveOwner(new TextEncoder().encode(owner));
      this.#expected.savedOwner(owner);
    });
  }

  async #saveSnapshot(store: LogStore): Promise<void> {
    const { log, snapshotIndex } = this.#expected;
    const last = log.entries.at(-1);
    if (last === undefined || last.index <= snapshotIndex) return;
    const isFromElsewhere = this.#random.chance(0.3);
    const index = isFromElsewhere ? last.index + 5 : last.index;
    const meta: SnapshotMeta = { index, term: last.term, config: Uint8Array.of(index & 0xff) };
    const reset = isFromElsewhere ? { vote: log.vote, baseIndex: index, entries: [] } : undefined;
    await this.#attempt(store, async () => {
      this.#expected.savingSnapshot(meta, reset);
      await store.saveSnapshot(meta, snapshotChunks(meta));
      this.#expected.savedSnapshot(meta);
      if (reset === undefined) {
        if (this.#random.chance(0.8)) await store.compact(index);
        return;
      }
      this.#expected.replaceLog(reset);
      await this.#resetTo(store, meta);
      this.#expected.resetTo(meta);
    });
  }

  /** Retries the reset until it succeeds, because nothing may be written before. */
  async #resetTo(store: LogStore, meta: SnapshotMeta): Promise<void> {
    for (;;) {
      const code = await this.#codeOf(store.resetTo(meta));
      if (code === 'done') return;
      endDiskFaults(this.#disk);
      if (!['STORE_FULL', 'STORE_BLOCKED', inDoubt].includes(code)) return this.#reopen(store);
    }
  }

  async #attempt(store: LogStore, call: () => Promise<void>): Promise<void> {
    const code = await this.#codeOf(call());
    if (code !== 'done') await this.#afterFailure(store, code);
  }

  /**
   * After a temporary failure the store keeps working. After any other it refuses everything until it is opened again.
   */
  async #afterFailure(store: LogStore, code: string): Promise<void> {
    this.counts.faults++;
    if (this.#random.chance(0.5)) endDiskFaults(this.#disk);
    if (code === 'STORE_FULL' || code === 'STORE_BLOCKED') return this.#expected.refused();
    if (code === inDoubt) return this.#expected.leftInDoubt();
    insist(code === 'STORE_FAILED', () => `a fault is reported as ${code}`);
    endDiskFaults(this.#disk);
    const again = await this.#codeOf(store.write({ vote: this.#expected.log.vote }));
    insist(again === 'STORE_FAILED', () => `after STORE_FAILED a write results in ${again}`);
    await this.#reopen(store);
  }

  async #reopen(store: LogStore): Promise<void> {
    const life = this.#life;
    await store.close();
    endDiskFaults(this.#disk);
    const contents = await store.open();
    if (life === this.#life) await this.#compare(store, contents);
  }

  /** `done`, or the code of the error. Never settles for calls of a process that has died meanwhile. */
  async #codeOf(call: Promise<unknown>): Promise<string> {
    const life = this.#life;
    const code = await codeOf(call);
    return life === this.#life ? code : new Promise(() => {});
  }
}

/** Most calls take a microtask, and some take as long as dozens of others. */
function unevenTiming(random: SeededRandom): DiskTiming {
  const wait = async (): Promise<void> => {
    for (let left = random.chance(0.15) ? random.between(1, 200) : 0; left > 0; left--) await Promise.resolve();
  };
  const setTimer: Runtime['setTimer'] = (_delayMs, callback) => {
    void wait().then(callback);
    return { cancel: ignore };
  };
  return { runtime: { now: () => 0, monotonic: () => 0, random: (count) => random.bytes(count), setTimer } };
}

/** The snapshot can be read, and has the bytes that were saved. */
async function compareSnapshot(store: LogStore, snapshot: SnapshotMeta | undefined): Promise<void> {
  const read = await store.readSnapshot();
  insist(read?.meta.index === snapshot?.index, () => `reads the snapshot ${read?.meta.index}`);
  if (read === undefined) return;
  const parts: Uint8Array[] = [];
  for await (const part of read.chunks) parts.push(part);
  insist(
    Buffer.concat(parts).equals(snapshotBytes(read.meta)),
    () => `the snapshot ${read.meta.index} has other bytes`,
  );
}

/** A {@link BrokenStore} is no error of the store, and is rethrown. */
async function codeOf(call: Promise<unknown>): Promise<string> {
  try {
    await call;
    return 'done';
  } catch (error) {
    if (error instanceof BrokenStore) throw error;
    return isLicError(error, 'STORE_FAILED') && error.retryable ? inDoubt : errorCode(error);
  }
}

/** A `STORE_FAILED` that can be retried: whether the write is on the disk is unknown. */
const inDoubt = 'STORE_FAILED, retryable';

const ignore = (): void => {};
