import type { Ledger, LedgerCommand, LedgerResult } from '@lic/core';
import {
  type ClockStep,
  encodeCommand,
  type PoolViews,
  type ResetRequest,
  timeStepsVersion,
} from '@lic/core/internal/ledger';
import { type Consensus, errorCode, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { ServedTime } from '../clock/served-time.ts';
import { divergence, type TimeMark } from '../clock/time-marks.ts';
import type { TriadClock } from '../clock/triad-clock.ts';
import type { ServerStatus } from './server-status.ts';

interface TimeKeeperParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly ledger: Ledger & PoolViews;
  readonly clock: TriadClock;
  readonly status: ServerStatus;
  readonly consensus: Pick<Consensus<LedgerResult>, 'propose'>;
  /** A monotonic clock that stops while the process is frozen. */
  readonly runningMs: () => number;
  /** Undefined if commands may be proposed now. Otherwise it settles once they may. */
  readonly gate: { wait(): Promise<void> | undefined };
}

const keeperLimits = {
  /** License time and served time may differ by this much before the log says so, ms. */
  divergenceMsMax: 1_000,
  /** While seats are held, the leader logs that it runs if the usage record has not grown for this long, ms. */
  quietMsMax: 180_000,
  pollMs: 60_000,
  /** How long a stopping leader waits for its last `clock` command, ms. */
  leaveMsMax: 1_000,
} as const;

/** The leader's position in time. */
interface Position {
  /** The last instant up to which the log tells the time that really passed. */
  readonly told: TimeMark;
  /** The instant of the last command. */
  last: TimeMark;
}

/**
 * Stamps the leader's commands. Wherever license time has not passed as real time has, it first proposes a `clock`
 * command, so that the ledger can undo a step and the usage record counts only real use (guarantee T2 No leaps).
 */
export class TimeKeeper {
  readonly #parts: TimeKeeperParts;
  readonly #served: ServedTime;
  /** The instant at which the last command was applied here. A new leader continues from it. */
  #applied: TimeMark;
  /** The served time at which the usage record last grew. */
  #recordedMs = 0;
  /** Undefined unless this server leads. */
  #position: Position | undefined;
  #isResetting = false;
  #timer: Timer | undefined;

  constructor(parts: TimeKeeperParts) {
    const { status, clock, runningMs } = parts;
    this.#parts = parts;
    this.#served = new ServedTime(runningMs);
    this.#applied = this.#markAt(0);
    status.onChange(() => (status.view().leader === null ? this.#served.leaderLost() : this.#served.leaderFound()));
    clock.onChange(() => this.#check());
  }

  /** Called when a command was applied, with its result, or a snapshot. */
  applied(result?: Pick<LedgerResult, 'lines'>): void {
    this.#applied = this.#markAt(this.#parts.ledger.summary().licenseTimeMs);
    if (result !== undefined && result.lines.length > 0) this.#recordedMs = this.#applied.servedMs;
  }

  /** This server has become the leader. A clock that is held lets nothing diverge until {@link caughtUp}. */
  lead(): void {
    this.#served.leaderFound();
    if (this.#parts.clock.holdAt === undefined) this.#begin(this.#applied);
  }

  /** A hosted server has passed the time of its sleep. */
  caughtUp(): void {
    this.#begin(this.#markAt(this.#parts.clock.stampMs()));
  }

  stop(): void {
    this.#position = undefined;
    this.#timer?.cancel();
  }

  /** Returns the time of a command that the caller proposes synchronously, after whatever has to precede it. */
  stamp(kind: LedgerCommand['kind']): number {
    const { clock, ledger } = this.#parts;
    if (this.#position === undefined) return clock.stampMs();
    const { timeSteps } = ledger.summary();
    if (timeSteps.provisional !== null) this.#undoIfReturned();
    const now = this.#markAt(clock.stampMs());
    const step = clock.stamped();
    const position = this.#position;
    const { gainedMs, isStep } = divergence(position.told, now);
    if (isStep) void this.#tell(now, step);
    else if (gainedMs > keeperLimits.divergenceMsMax) {
      // Without held seats, a short outage changes no figure.
      if (ledger.areSeatsHeld()) void this.#tell(now);
      else this.#position = { told: now, last: now };
    } else if (gainedMs < -keeperLimits.divergenceMsMax) {
      // Otherwise an idle server would sign its `clock` records, and add one for each signature.
      if (kind !== 'sign' || ledger.areSeatsHeld()) void this.#tell(now);
    }
    position.last = now;
    return now.atMs;
  }

  /** Sets license time back to `toMs`. Throws the errors of consensus. */
  async reset(toMs: number): Promise<LedgerResult> {
    await this.#parts.gate.wait();
    return this.#reset(toMs, this.#parts.clock.resetFields ?? {});
  }

  /** Logs that a leader which is about to stop has run until now. Never rejects. */
  async leave(): Promise<void> {
    const { runtime, ledger, clock } = this.#parts;
    // A host stores the time of its stop itself.
    if (this.#position === undefined || clock.holdAt !== undefined || !ledger.areSeatsHeld()) return;
    const limit = new AbortController();
    const timer = runtime.setTimer(keeperLimits.leaveMsMax, () => limit.abort());
    await this.#tellAfterQuiet(keeperLimits.divergenceMsMax, limit.signal);
    timer.cancel();
  }

  #begin(mark: TimeMark): void {
    this.#position = { told: mark, last: mark };
    this.#poll();
  }

  #poll(): void {
    this.#timer?.cancel();
    this.#timer = this.#parts.runtime.setTimer(keeperLimits.pollMs, () => this.#poll(), { keepAlive: false });
    this.#check();
  }

  /** Proposes what must not wait for the next command. */
  #check(): void {
    const { ledger, clock, gate } = this.#parts;
    if (this.#position === undefined || !this.#isKnownToLedger) return;
    const held = gate.wait();
    if (held !== undefined) {
      held.then(
        () => this.#check(),
        () => {},
      );
      return;
    }
    const { timeSteps, sessions } = ledger.summary();
    if (timeSteps.provisional !== null) this.#undoIfReturned();
    const now = this.#markAt(clock.stampMs());
    if (divergence(this.#position.told, now).isStep) this.stamp('clock');
    else {
      clock.stamped();
      // The record of a hosted server must not depend on whether it sleeps while seats linger.
      const maySleep = clock.holdAt !== undefined && sessions === 0;
      if (!maySleep && ledger.areSeatsHeld()) void this.#tellAfterQuiet(keeperLimits.quietMsMax);
    }
  }

  get #isKnownToLedger(): boolean {
    return this.#parts.ledger.summary().ledgerVersion >= timeStepsVersion;
  }

  async #tellAfterQuiet(quietMs: number, signal?: AbortSignal): Promise<void> {
    const { clock } = this.#parts;
    const now = this.#markAt(clock.stampMs());
    if (this.#position === undefined || now.servedMs - this.#recordedMs < quietMs) return;
    await this.#tell(now, divergence(this.#position.told, now).isStep ? clock.stamped() : undefined, signal);
  }

  /** Proposes a `clock` command, if the ledger version has it. Never rejects. */
  async #tell(now: TimeMark, step?: ClockStep, signal?: AbortSignal): Promise<void> {
    const { consensus, logger } = this.#parts;
    const before = this.#position;
    if (before === undefined) return;
    const after = { told: now, last: now };
    this.#position = after;
    if (!this.#isKnownToLedger) return;
    const ranMs = Math.max(0, Math.round(now.atMs - before.last.atMs - divergence(before.told, now).gainedMs));
    if (step !== undefined)
      logger.warn('license time follows a step of the clocks', { step, stepMs: now.atMs - before.last.atMs - ranMs });
    try {
      await consensus.propose(
        encodeCommand({ kind: 'clock', at: now.atMs, ranMs, ...(step && { step }) }),
        signal && { signal },
      );
      // The clocks may have returned meanwhile.
      if (step !== undefined) this.#check();
    } catch (error) {
      if (this.#position === after) this.#position = { told: this.#applied, last: this.#applied };
      logger.debug('the time could not be logged', { code: errorCode(error) });
    }
  }

  /** Undoes the provisional steps if the clocks have returned. */
  #undoIfReturned(): void {
    const { clock, ledger, logger } = this.#parts;
    const behindMs = clock.behindMs();
    if (behindMs === null || this.#isResetting) return;
    const toMs = Math.floor(clock.stampMs() - behindMs);
    if (ledger.previewTimeReset({ toMs, isUndo: true }) === null) return;
    logger.warn('the clocks have returned, so the step of license time is undone', { behindMs });
    this.#reset(toMs, { isUndo: true }).catch((error: unknown) =>
      logger.debug('the step could not be undone yet', { code: errorCode(error) }),
    );
  }

  async #reset(toMs: number, fields: Omit<ResetRequest, 'toMs'>): Promise<LedgerResult> {
    const { clock, consensus } = this.#parts;
    const at = clock.stampMs();
    // The readers of the usage record go back from the reset through the time that really passed.
    void this.#tell(this.#markAt(at));
    const mark = this.#markAt(toMs);
    if (this.#position !== undefined) this.#position = { told: mark, last: mark };
    this.#isResetting = true;
    clock.resetting(toMs);
    let isReset = false;
    try {
      const { result } = await consensus.propose(encodeCommand({ kind: 'resetTime', at, toMs, ...fields }));
      isReset = result.reply.kind !== 'rejected';
      return result;
    } finally {
      this.#isResetting = false;
      clock.resetting(undefined);
      // The ledger may not have gone back as far.
      const applied = this.#applied;
      if (this.#position !== undefined && (!isReset || applied.atMs > this.#position.last.atMs))
        this.#position = { told: applied, last: applied };
    }
  }

  #markAt(atMs: number): TimeMark {
    return { atMs, monotonicMs: this.#parts.runtime.monotonic(), servedMs: this.#served.now() };
  }
}
