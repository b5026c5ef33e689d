import type { Denial, LedgerSettings } from '@lic/core';
import { changedSettingsVersion, describeOpeningTimes, refusalError } from '@lic/core/internal/ledger';
import type { Timer } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { MemberContext } from '../cluster/replica/context.ts';
import { openingIn } from './replies/timed-denial.ts';

export interface OpeningTimerParts extends Pick<MemberContext, 'runtime' | 'logger' | 'propose'> {
  readonly ledger: Pick<
    MemberContext['ledger'],
    'summary' | 'longestHoldMs' | 'openingWait' | 'openingTimes' | 'closedForMs' | 'waitShortfallMs'
  >;
  readonly clock: Pick<MemberContext['clock'], 'stampMs'>;
  readonly onOpened: () => void;
  /** The settings of this server's configuration. The entries that were lost may have activated them. */
  readonly wanted?: Partial<LedgerSettings> | undefined;
}

/** By how much the ledger's wait is too short for the seats that may have been granted under `settings`. */
interface Shortfall {
  readonly settings: LedgerSettings;
  readonly lengthMs: number;
}

/**
 * The interval between commits of the time waited, ms. An election or a restart loses the time since the last commit.
 */
const commitIntervalMs = 60_000;
/** The interval in a leader's first minute, so that the wait also ends if no leader lasts a minute. */
const earlyCommitIntervalMs = 5_000;
const retryMs = 200;

/**
 * Times one leader's share of the wait after forming or a recovery, and opens each feature when its wait is over
 * (guarantee M5 Recovery). It counts on the monotonic clock, because license time can jump.
 */
export class OpeningTimer {
  readonly #parts: OpeningTimerParts;
  /** When the wait would have begun if this leader had timed all of it, monotonic ms. */
  readonly #beganMs: number;
  /** The length of a wait that the ledger has not frozen, as before ledger version 15. */
  readonly #singleWaitMs: number;
  /** When this leader began to time the wait, monotonic ms. */
  readonly #startedMs: number;
  /** Until the ledger's wait is prolonged, which needs ledger version 16, this much time does not count as waited. */
  #shortfall: Shortfall | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  /** `waitedMs` is the time that has passed for certain. The ledger's committed time counts if it is longer. */
  constructor(parts: OpeningTimerParts, waitedMs: number) {
    const { runtime, ledger } = parts;
    this.#parts = parts;
    this.#startedMs = runtime.monotonic();
    this.#beganMs = this.#startedMs - Math.max(waitedMs, ledger.openingWait()?.waitedMs ?? 0);
    this.#singleWaitMs = ledger.longestHoldMs();
    this.#shortfall = shortfallOf(parts);
  }

  /** Whether a feature's wait is over, but the ledger does not know that yet. */
  get isDue(): boolean {
    return this.#waitedMs() >= this.#nextOpeningMs();
  }

  /** The time until the last feature opens, ms. */
  get leftMs(): number {
    return Math.max(0, this.#longestMs() - this.#waitedMs());
  }

  /** The features whose wait is over, while that of others is not. */
  openFeatures(): readonly string[] {
    const { ledger } = this.#parts;
    if (ledger.summary().isOpen) return [];
    return ledger.openingTimes(this.#waitedMsForLedger()).earlier.find(({ inMs }) => inMs === 0)?.features ?? [];
  }

  start(): void {
    this.#parts.logger.info('checkouts will open once all earlier grants have expired', { waitMs: this.leftMs });
    this.#schedule();
  }

  /** Nothing is proposed from now on, so no time of this wait follows a later recovery in the log. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Commits the time waited so far, which opens the features whose wait is over. Throws what `Propose` throws. */
  async commit(): Promise<void> {
    const { ledger, propose, logger, onOpened } = this.#parts;
    const waitedMs = this.#waitedMs();
    const settings = this.#settingsToProlongBy();
    if (settings !== undefined) {
      const { reply } = await propose({ kind: 'prolongWait', settings });
      if (reply.kind === 'rejected') throw refusalError(reply);
      this.#shortfall = undefined;
    } else if (waitedMs >= this.#longestMs()) {
      await propose({ kind: 'opened' });
      logger.info('checkouts are open');
      onOpened();
    } else if (waitedMs >= 0 && ledger.openingWait() !== undefined)
      await propose({ kind: 'waited', totalMs: waitedMs });
  }

  /** Corrects the times of `NOT_OPEN_YET`, because the ledger knows only the time that was committed. */
  withOpeningTime(denial: Denial): Denial {
    const { ledger, clock } = this.#parts;
    return openingIn(denial, ledger.closedForMs(denial.feature, this.#waitedMsForLedger()), clock.stampMs());
  }

  notices(): readonly Notice[] {
    const { ledger } = this.#parts;
    const { isOpen, recoveredAtMs } = ledger.summary();
    if (isOpen) return [];
    const times = describeOpeningTimes(ledger.openingTimes(this.#waitedMsForLedger()));
    const cause = recoveredAtMs === null ? 'triad formation' : 'a recovery';
    return [
      notice(
        'CHECKOUTS_CLOSED',
        `Checkouts are temporarily suspended after ${cause}. They will be allowed ${times.join('; ')}.`,
      ),
    ];
  }

  #waitedMs(): number {
    return Math.floor(this.#parts.runtime.monotonic() - this.#beganMs) - (this.#shortfall?.lengthMs ?? 0);
  }

  /** Once time is committed as waited, features may be open, and a longer wait would close them again. */
  #settingsToProlongBy(): LedgerSettings | undefined {
    const { ledger } = this.#parts;
    if (this.#shortfall === undefined || ledger.summary().ledgerVersion < changedSettingsVersion) return undefined;
    return ledger.openingWait()?.waitedMs === 0 ? this.#shortfall.settings : undefined;
  }

  /** The ledger derives a single wait from its current longest hold, which may have changed since this timer started. */
  #waitedMsForLedger(): number {
    const { ledger } = this.#parts;
    const growthMs = ledger.openingWait() === undefined ? ledger.longestHoldMs() - this.#singleWaitMs : 0;
    return this.#waitedMs() + growthMs;
  }

  #longestMs(): number {
    return this.#parts.ledger.openingWait()?.longestMs ?? this.#singleWaitMs;
  }

  /** The shortest wait of the features that the ledger still has closed, ms. */
  #nextOpeningMs(): number {
    const wait = this.#parts.ledger.openingWait();
    if (wait === undefined) return this.#singleWaitMs;
    let nextMs = wait.longestMs;
    for (const waitMs of wait.shorterMs.values()) if (waitMs > wait.waitedMs) nextMs = Math.min(nextMs, waitMs);
    return nextMs;
  }

  #schedule(): void {
    const { ledger, runtime } = this.#parts;
    if (ledger.summary().isOpen) return;
    const isEarly = runtime.monotonic() - this.#startedMs < commitIntervalMs;
    const intervalMs = isEarly ? earlyCommitIntervalMs : commitIntervalMs;
    const dueInMs = this.#settingsToProlongBy() === undefined ? this.#nextOpeningMs() - this.#waitedMs() : 0;
    this.#commitAfter(Math.min(intervalMs, Math.max(0, dueInMs)));
  }

  #commitAfter(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer = this.#parts.runtime.setTimer(delayMs, () => {
      this.commit().then(
        () => this.#schedule(),
        () => this.#commitAfter(retryMs),
      );
    });
  }
}

/** A leader that has committed time as waited has already made up for its shortfall. */
function shortfallOf({ ledger, wanted }: OpeningTimerParts): Shortfall | undefined {
  const { settings: active, isOpen } = ledger.summary();
  if (wanted === undefined || active === null || isOpen || (ledger.openingWait()?.waitedMs ?? 0) > 0) return undefined;
  const settings = { ...active, ...wanted };
  const lengthMs = ledger.waitShortfallMs(settings);
  return lengthMs === 0 ? undefined : { settings, lengthMs };
}
