import { errorMessage, LicError, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import type { SharingProblem } from '../hosting-storage.ts';
import { ClockCheck } from './clock-check.ts';
import { sharedLimits } from './shared-limits.ts';
import type { Confirmation, SharedStore, StoreState } from './shared-store.ts';
import type { TenureCheck, Tenures } from './tenures.ts';

interface ConfirmerParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly store: SharedStore;
  readonly tenures: Tenures;
  readonly ledgerVersionMax: number;
}

const processIdBytes = 12;
/** After a silence of this length, a missing row is no sign of lost commits: the store may have forgotten it. */
const rememberedMs = 7 * dayMs;

/**
 * Writes the process's row at least once a second. That one write confirms the heartbeats of all its customers, shows
 * the other processes that this one is alive, and tells this one whether it was deposed or the store has lost commits.
 *
 * A read would not do. A primary that was deposed still answers reads with the old tokens, but it can't commit.
 */
export class Confirmer {
  readonly clock: ClockCheck;
  readonly #parts: ConfirmerParts;
  /** The callers of `confirmReads` that have no answer yet. */
  readonly #readers = new Set<(isConfirmed: boolean) => void>();
  #state: StoreState = { nowMs: 0, epoch: 0, hasLostCommits: false, ledgerVersion: 0, others: [] };
  #processId: string;
  #beat = 0;
  /** Whether this process has found commits of the present store epoch missing. */
  #hasFoundLoss = false;
  /** Monotonic times. */
  #sentAtMs = Number.NEGATIVE_INFINITY;
  #answeredAtMs = Number.NEGATIVE_INFINITY;
  #checkedAllAtMs = Number.NEGATIVE_INFINITY;
  #steadySinceMs = 0;
  #readySinceMs = 0;
  #next: { readonly atMs: number; readonly timer: Timer } | undefined;
  #giveUp: Timer | undefined;
  #isFailing = false;
  #wasClockWrong = false;
  #isStopped = false;

  constructor(parts: ConfirmerParts) {
    this.#parts = parts;
    this.clock = new ClockCheck(parts.runtime);
    this.#processId = newProcessId(parts.runtime);
  }

  get processId(): string {
    return this.#processId;
  }

  /** What the last confirming write has read. */
  get state(): StoreState {
    return this.#state;
  }

  /** The store's ledger version, unless the others have raised it beyond this process's while that was frozen. */
  get usableLedgerVersion(): number {
    return Math.min(this.#state.ledgerVersion, this.#parts.ledgerVersionMax);
  }

  /** What keeps the process from taking customers. */
  get problems(): SharingProblem[] {
    const { runtime, ledgerVersionMax } = this.#parts;
    const problems: SharingProblem[] = [];
    if (runtime.monotonic() - this.#answeredAtMs > sharedLimits.unhealthyAfterMs) problems.push('storage');
    if (this.#hasFoundLoss || this.#state.hasLostCommits) problems.push('lostCommits');
    if (this.#state.ledgerVersion > ledgerVersionMax) problems.push('version');
    if (this.clock.differenceMs !== 0) problems.push('clockDiffers');
    return problems;
  }

  /** For how long the process's writes have succeeded without a gap, ms. */
  get steadyMs(): number {
    return this.#answeredAtMs - this.#steadySinceMs;
  }

  /** For how long the process has counted as alive, and has had no problem, ms. */
  get readyMs(): number {
    return this.#parts.runtime.monotonic() - this.#readySinceMs;
  }

  /** Makes the first write. Throws the store's errors, and `STORE_VERSION`. */
  async start(): Promise<void> {
    const { store, ledgerVersionMax } = this.#parts;
    try {
      await this.#confirm();
      await this.#raiseLedgerVersion();
      const { ledgerVersion } = this.#state;
      if (ledgerVersion > ledgerVersionMax)
        throw new LicError(
          'STORE_VERSION',
          `The customers in ${store.name} use ledger version ${ledgerVersion}, but this version of lic supports only up to ${ledgerVersionMax}. Upgrade lic.`,
        );
    } catch (error) {
      this.stop();
      throw error;
    }
    this.#schedule();
  }

  /** Begins the next write as soon as the limit on their rate allows it. */
  hurry(): void {
    // The end of a write that is in flight schedules the next one.
    if (this.#next !== undefined) this.#schedule();
  }

  /** Whether a write that begins after this call is committed in time, and none fails before it. */
  confirmReads(): Promise<boolean> {
    if (this.#isStopped) return Promise.resolve(false);
    return new Promise((resolve) => {
      const limit = this.#parts.runtime.setTimer(sharedLimits.confirmReadsMsMax, () => answer(false));
      const answer = (isConfirmed: boolean): void => {
        limit.cancel();
        this.#readers.delete(answer);
        resolve(isConfirmed);
      };
      this.#readers.add(answer);
      this.hurry();
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const answer of this.#readers) answer(false);
    this.#next?.timer.cancel();
    this.#giveUp?.cancel();
  }

  #schedule(): void {
    if (this.#isStopped) return;
    const { runtime, tenures } = this.#parts;
    const isWanted = tenures.isCheckWanted || this.#readers.size > 0;
    const isUrgent = isWanted && !this.#isFailing;
    const atMs = this.#sentAtMs + (isUrgent ? sharedLimits.confirmGapMs : sharedLimits.confirmEveryMs);
    if (this.#next?.atMs === atMs) return;
    this.#next?.timer.cancel();
    const timer = runtime.setTimer(Math.max(0, atMs - runtime.monotonic()), () => void this.#round());
    this.#next = { atMs, timer };
  }

  async #round(): Promise<void> {
    const { store, logger } = this.#parts;
    this.#next = undefined;
    const earlierReaders = [...this.#readers];
    try {
      await this.#confirm();
      for (const answer of earlierReaders) answer(true);
      // The other processes may have lost nothing that they could notice.
      if (this.#hasFoundLoss && !this.#state.hasLostCommits) await store.reportLoss(this.#state.epoch);
      await this.#raiseLedgerVersion();
      if (this.#isFailing) logger.info('the storage is accepting writes again', { storage: store.name });
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing && !this.#isStopped)
        logger.error('the storage is not accepting writes', { storage: store.name, why: errorMessage(error) });
      this.#isFailing = true;
      // The next write may reach another primary than the one that has answered their reads.
      for (const answer of this.#readers) answer(false);
    }
    this.#schedule();
  }

  async #confirm(): Promise<void> {
    const { runtime, store, tenures, ledgerVersionMax } = this.#parts;
    this.#sentAtMs = runtime.monotonic();
    if (this.#sentAtMs - this.#answeredAtMs > rememberedMs) this.#beat = 0;
    const isOfAll = this.#isFailing || this.#sentAtMs - this.#checkedAllAtMs >= sharedLimits.checkAllEveryMs;
    const check = tenures.beginCheck(isOfAll);
    const process = { id: this.#processId, ledgerVersionMax, isReady: this.problems.length === 0 };
    const answer = await store.confirm({ process, knownBeat: this.#beat, labels: check.labels });
    if (this.#isStopped) return;
    if (isOfAll) this.#checkedAllAtMs = this.#sentAtMs;
    this.#noteAnswer(answer.state);
    if (answer.state.epoch === this.#state.epoch) this.#judge(answer, check);
    else this.#beginStoreEpoch(answer.state);
    this.#state = answer.state;
  }

  #noteAnswer({ nowMs }: StoreState): void {
    const { runtime, logger, tenures } = this.#parts;
    const answeredAtMs = runtime.monotonic();
    if (answeredAtMs - this.#answeredAtMs > sharedLimits.unhealthyAfterMs) this.#steadySinceMs = answeredAtMs;
    const wasSilent = answeredAtMs - this.#answeredAtMs > sharedLimits.aliveMs;
    if (wasSilent || this.problems.length > 0) this.#readySinceMs = answeredAtMs;
    this.#answeredAtMs = answeredAtMs;
    this.#giveUp?.cancel();
    this.#giveUp = runtime.setTimer(sharedLimits.giveUpAfterMs, () => {
      logger.error('timed out waiting for the storage to confirm a write, so all servers are stopped until it does');
      tenures.giveUpAll();
    });

    this.clock.compareWith({ storeMs: nowMs, sentAtMs: this.#sentAtMs, answeredAtMs });
    const aheadMs = Math.round(this.clock.differenceMs);
    if (aheadMs !== 0 && !this.#wasClockWrong)
      logger.error(
        "this machine's clock differs from the database's, so this process will not take on more customers",
        { aheadMs },
      );
    this.#wasClockWrong = aheadMs !== 0;
  }

  #judge({ beat, state, customers }: Confirmation, check: TenureCheck): void {
    const { logger, tenures } = this.#parts;
    const wasLossKnown = this.#hasFoundLoss || this.#state.hasLostCommits;
    const customer = check.findLoss(customers);
    if (beat <= this.#beat || customer !== undefined) this.#hasFoundLoss = true;
    if (!this.#hasFoundLoss && !state.hasLostCommits) {
      this.#beat = beat;
      check.conclude(customers);
      return;
    }
    if (!wasLossKnown)
      logger.error(
        'the database has lost commits, so no seats are granted until a process is started with --restored',
        {
          customer,
        },
      );
    tenures.endAll();
  }

  /** The process's memory concerns the data before the restore, so it proves nothing any more. */
  #beginStoreEpoch({ epoch, hasLostCommits }: StoreState): void {
    const { runtime, logger, tenures } = this.#parts;
    // Store epochs only grow, so an earlier one is from a backup that was made before the last restore.
    this.#hasFoundLoss = epoch < this.#state.epoch;
    if (hasLostCommits || this.#hasFoundLoss)
      logger.error('the database has lost commits, so no seats are granted until a process is started with --restored');
    else if (this.#state.epoch !== 0)
      logger.warn('the database was restored, so new checkouts wait until older leases have expired');
    tenures.endAll();
    // Restored rows may name this process as their owner. They become orphans only if that id falls silent.
    if (this.#state.epoch !== 0) this.#processId = newProcessId(runtime);
    this.#beat = 0;
  }

  /** Servers may use a ledger version once all running processes know it (guarantee M8 Ledger versions). */
  async #raiseLedgerVersion(): Promise<void> {
    const { store, ledgerVersionMax } = this.#parts;
    const ledgerVersion = Math.min(ledgerVersionMax, ...this.#state.others.map((other) => other.ledgerVersionMax));
    if (ledgerVersion <= this.#state.ledgerVersion) return;
    await store.raiseLedgerVersion(ledgerVersion);
    this.#state = { ...this.#state, ledgerVersion };
  }
}

function newProcessId(runtime: Runtime): string {
  return Buffer.from(runtime.random(processIdBytes)).toString('hex');
}
