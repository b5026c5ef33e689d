import { encodeBase64url } from '@lic/core/internal';
import type { Logger, Runtime, Timer } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { HostedFigures, HostingPullAnswer, HostingPullBody } from '@lic/vendor/internal/hosting';
import type { CustomerStorage, StoredCustomer } from '../storage/hosting-storage.ts';
import {
  type CustomerRecord,
  decodeRecord,
  encodeRecord,
  isOutdated,
  isReported,
  openMoveIn,
  overlooksMove,
  remainsOf,
  withAnswer,
  withReported,
  withStored,
} from './customer-record.ts';
import { fencedMoveOf } from './customer-state.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { HostingCounts } from './hosting-metrics.ts';
import { namesOtherKey } from './licensed-key.ts';
import type { OfficeLink, PullKind } from './office-link.ts';
import type { StateMachine } from './state-machine.ts';

export const recordName = 'sale.json';
const startIdBytes = 18;

interface CustomerPullsParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly counts: HostingCounts;
  readonly office: OfficeLink;
  readonly storage: StoredCustomer;
  readonly lossNoticedAtMs: () => number;
  readonly label: string;
  /** The public identity key of the customer's server. */
  readonly identity: string;
  /** It is told of each record that was read or stored. */
  readonly state: StateMachine;
  /** The figures of the customer's server, if it runs in this process. */
  readonly figures: () => HostedFigures | undefined;
  /** Puts the record into force after an answer was stored. Never rejects. */
  readonly onAnswer: (answer: HostingPullAnswer) => Promise<void>;
}

/** The two ways to wait for a pull. Neither promise rejects. */
interface Pull {
  /** Resolves when the answer is active, or the pull has failed. */
  readonly ended: Promise<void>;
  /** Resolves then too, but at most a second after the pull began, so that two waits of one checkout don't add up. */
  readonly endedOrOverdue: Promise<void>;
}

const noPull: Pull = { ended: Promise.resolve(), endedOrOverdue: Promise.resolve() };

/** Keeps one customer's stored record up to date with the office. */
export class CustomerPulls {
  readonly #parts: CustomerPullsParts;
  readonly #writes = new SerialQueue();
  #record: CustomerRecord;
  #inFlight: Pull | undefined;
  #nextAllowedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether the last attempt has brought an answer. */
  #isCurrent = false;
  #periodic: Timer | undefined;
  /** The figures with which the server has gone to sleep, until a pull takes them. */
  #lastFigures: HostedFigures | undefined;
  /** The kind of a pull that a limit has prevented, and that has to be made up for. */
  #owed: PullKind | undefined;

  private constructor(parts: CustomerPullsParts, record: CustomerRecord) {
    this.#parts = parts;
    this.#record = record;
  }

  /** Reads the record. For a customer without any data, it stores a claim to the first start. */
  static async open(parts: CustomerPullsParts): Promise<CustomerPulls> {
    const { runtime, logger, storage } = parts;
    const lossNoticedAtMs = parts.lossNoticedAtMs();
    const bytes = await storage.read(recordName);
    const stored = bytes && decodeRecord(bytes);
    if (bytes !== undefined && stored === undefined)
      logger.error(
        "the stored response from the office is damaged, so the customer's server can't start without the office",
      );

    const isCopiedClaim = stored?.start !== undefined && stored.start.lossNoticedAtMs !== lossNoticedAtMs;
    const isIntact = stored !== undefined && !isCopiedClaim;
    const pulls = new CustomerPulls(parts, isIntact ? stored : { sale: stored?.sale });
    if (isIntact || (await storage.hasLog())) {
      await pulls.#adopt(pulls.record);
      return pulls;
    }
    // The id is stored before the office sees it, so that a pull after a crash or a lost answer repeats it.
    const start = { id: encodeBase64url(runtime.random(startIdBytes)), lossNoticedAtMs, isConfirmed: false };
    await pulls.#update((record) => ({ ...record, start: record.start ?? start }));
    return pulls;
  }

  /** The record as it is stored. */
  get record(): CustomerRecord {
    return this.#record;
  }

  /** Whether a pull would be allowed now, so that forgetting this object lifts no limit. */
  get isAtRest(): boolean {
    return this.#inFlight === undefined && this.#parts.runtime.monotonic() >= this.#nextAllowedAtMs;
  }

  /** Starts a pull unless a limit forbids it, or joins the one in flight. */
  pull(kind: PullKind): Pull {
    if (!this.isAtRest) return this.#inFlight ?? noPull;
    const { runtime, office, label, identity } = this.#parts;
    const { sale, start } = this.#record;
    const figures = this.#parts.figures() ?? this.#lastFigures;
    const knownMove = openMoveIn(this.#record);
    const answer = office.tryPull(kind, {
      label,
      identity,
      knownFile: sale?.license?.file,
      receipt: sale?.receipt,
      startId: start?.id,
      figures,
      knownMove,
      closedFor: fencedMoveOf(this.#parts.state.sale),
    });
    if (answer === undefined) return noPull;

    this.#lastFigures = undefined;
    this.#owed = undefined;
    this.#nextAllowedAtMs = runtime.monotonic() + hostingLimits.pullGapMs;
    this.#isCurrent = false;
    const ended = this.#take(answer, { figures, knownMove }).finally(() => {
      this.#inFlight = undefined;
      if (this.#periodic !== undefined) this.startPeriodic();
    });
    const endedOrOverdue = new Promise<void>((resolve) => {
      const timer = runtime.setTimer(hostingLimits.pullWaitMsMax, resolve);
      void ended.then(() => {
        timer.cancel();
        resolve();
      });
    });
    this.#inFlight = { ended, endedOrOverdue };
    return this.#inFlight;
  }

  /** Pulls for the vendor, however recent the last pull is. Resolves to whether the answer is stored and in effect. */
  async refresh(): Promise<boolean> {
    await this.settled();
    this.#nextAllowedAtMs = Number.NEGATIVE_INFINITY;
    this.#isCurrent = false;
    await this.pull('routine').ended;
    return this.#isCurrent;
  }

  /** Takes the figures of a server that goes to sleep. The next pull sends them, unless the office has them. */
  leaveFigures(figures: HostedFigures): void {
    this.#lastFigures = isReported(this.#record, figures) ? undefined : figures;
  }

  /** Pulls as soon as the limits allow. That is for a cause that does not ask again, such as a queued checkout. */
  pullSoon(kind: PullKind): void {
    const isScheduled = this.#owed !== undefined;
    this.#owed = kind;
    this.pull(kind);
    if (!isScheduled && this.#periodic !== undefined) this.startPeriodic();
  }

  /** Whether figures or another cause wait for a pull. */
  get hasNews(): boolean {
    return this.#lastFigures !== undefined || this.#owed !== undefined;
  }

  /** Pulls regularly from now on. */
  startPeriodic(): void {
    const { runtime } = this.#parts;
    const intervalMs = this.#isCurrent ? hostingLimits.pullEveryMs : hostingLimits.pullRetryMs;
    // Customers who woke together, as after a restart, must not pull together for ever.
    const jitter = new DataView(runtime.random(2).slice().buffer).getUint16(0) / 2 ** 16 / 5;
    const delayMs = this.#owed === undefined ? intervalMs * (1 - jitter) : hostingLimits.pullGapMs;
    this.#periodic?.cancel();
    this.#periodic = runtime.setTimer(delayMs, () => {
      this.#isCurrent = false;
      this.startPeriodic();
      this.pull(this.#owed ?? 'routine');
    });
  }

  stopPeriodic(): void {
    this.#periodic?.cancel();
    this.#periodic = undefined;
  }

  /** Takes in what other processes have stored. */
  reread(): Promise<void> {
    return this.#update((record) => record);
  }

  /** Removes the claim to the first start, so that a later loss of the log can't pass for one. */
  async spendFirstStart(): Promise<void> {
    if (this.#record.start !== undefined) await this.#update(({ sale }) => ({ sale }));
  }

  /** Makes the next start wait for the office, since the record may have been put back from a backup. */
  distrust(): Promise<void> {
    this.#nextAllowedAtMs = Number.NEGATIVE_INFINITY;
    return this.#update(({ sale, start }) => ({ sale: sale && { ...sale, askedAfterLossMs: undefined }, start }));
  }

  /** Stores whether the vendor has closed the pool. */
  mark(state: 'closed' | 'open'): Promise<void> {
    return this.#update(({ sale, start }) => ({ sale: sale && { ...sale, isClosed: state === 'closed' }, start }));
  }

  /** Removes the customer's data. The record in memory goes too, or its next change would store all of it again. */
  erase(storage: CustomerStorage): Promise<void> {
    return this.#writes.run(async () => {
      const remains = remainsOf(this.#record);
      await this.#adopt(remains ?? {});
      this.#nextAllowedAtMs = Number.NEGATIVE_INFINITY;
      this.#lastFigures = undefined;
      await storage.erase();
      if (remains !== undefined) await storage.write(recordName, encodeRecord(remains));
    });
  }

  /** Resolves once no pull writes to the storage. */
  async settled(): Promise<void> {
    await this.#inFlight?.ended;
  }

  async #take(
    pulled: Promise<HostingPullAnswer | undefined>,
    { figures, knownMove }: Pick<HostingPullBody, 'figures' | 'knownMove'>,
  ): Promise<void> {
    const { logger, counts, onAnswer } = this.#parts;
    const askedAfterLossMs = this.#parts.lossNoticedAtMs();
    const answer = await pulled;
    if (answer === undefined) return;
    if (isOutdated(answer, this.#record)) {
      counts.failures.add('outdated', 1);
      const revisions = { revision: answer.revision, stored: this.#record.sale?.revision };
      logger.warn('ignoring a response from the office that is older than the stored one', revisions);
      return;
    }
    try {
      await this.#update((record) =>
        isOutdated(answer, record) || overlooksMove(answer, record, knownMove)
          ? record
          : withReported(withAnswer(record, answer, askedAfterLossMs), figures),
      );
    } catch (error) {
      counts.failures.add('storage', 1);
      logger.error("could not store the office's response", { err: error });
      return;
    }
    this.#isCurrent = true;
    await onAnswer(answer);
  }

  /** A change counts only once it is stored. Otherwise a restart could bring an older license file back. */
  #update(change: (record: CustomerRecord) => CustomerRecord): Promise<void> {
    return this.#writes.run(async () => {
      let record = this.#record;
      await this.#parts.storage.update(recordName, (stored) => {
        record = change(this.#joinedWith(stored));
        const bytes = encodeRecord(record);
        return stored !== undefined && Buffer.compare(bytes, stored) === 0 ? undefined : bytes;
      });
      await this.#adopt(record);
    });
  }

  async #adopt(record: CustomerRecord): Promise<void> {
    const { state, identity, storage } = this.#parts;
    const isErased = record.sale?.hasEnded === true && !(await storage.hasLog());
    this.#record = record;
    state.apply({ kind: 'record', record, isErased, hasForeignFile: namesOtherKey(record, identity) });
  }

  #joinedWith(bytes: Uint8Array | undefined): CustomerRecord {
    const stored = bytes && decodeRecord(bytes);
    const { sale, start } = stored === undefined ? this.#record : withStored(this.#record, stored);
    // A claim from before a restore may have been used since.
    return { sale, start: start?.lossNoticedAtMs === this.#parts.lossNoticedAtMs() ? start : undefined };
  }
}
