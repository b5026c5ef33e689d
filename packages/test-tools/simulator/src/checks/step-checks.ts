import type { GrantView, LedgerCommand, LedgerEvent, LedgerResult } from '@lic/core';
import type { Fail } from './violation.ts';

/** For how long a step at the servers' start ends nothing (guarantee T2), ms. */
const provisionalMs = 600_000;

/** What steps and resets of license time may do, judged from the log alone (guarantees I7 and T2). */
export class StepChecks {
  readonly #fail: Fail;
  #timeMs = 0;
  /** The time for which servers have run since the first entry, by the log. */
  #ranMs = 0;
  /** By the number of each `clock` record: license time before it, less the running time until then. */
  readonly #origins = new Map<number, number>();
  /** The newest step at a start, while it is provisional. */
  #provisional: { readonly stepMs: number; readonly untilMs: number } | undefined;
  /** The borrows that have expired, or were returned at their expiry, and don't count again. */
  readonly #expired: GrantView[] = [];

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  /** Called once for each entry of the log. `timeMs` is license time after it. */
  check(command: LedgerCommand, { events, lines }: LedgerResult, timeMs: number, index: number): void {
    const beforeMs = this.#timeMs;
    this.#timeMs = timeMs;
    if (command.kind === 'acceptTime') this.#provisional = undefined;
    if (command.kind === 'clock' && events[0]?.kind === 'clock') {
      this.#origins.set(lines[0]?.n ?? 0, beforeMs - this.#ranMs);
      this.#ranMs += Math.floor(command.ranMs);
      const stepMs = timeMs - beforeMs - Math.floor(command.ranMs);
      if (command.step === 'accepted') this.#provisional = undefined;
      if (command.step === 'start' && stepMs > 0) this.#provisional = { stepMs, untilMs: timeMs + provisionalMs };
    } else if (beforeMs > 0) this.#ranMs += Math.max(0, timeMs - beforeMs);
    for (const event of events) {
      if (event.kind === 'timeReset') this.#checkReset(command, event.step, events, index);
      else if (event.kind === 'borrowed' && command.kind === 'resetTime') this.#checkRevival(event.grant, index);
      else if (event.kind === 'borrowEnded' || event.kind === 'ended') this.#checkEnd(event, index);
    }
  }

  #checkReset(command: LedgerCommand, step: number, events: readonly LedgerEvent[], index: number): void {
    this.#provisional = undefined;
    if (command.kind !== 'resetTime') {
      this.#fail('I7', `entry ${index} reset license time, but is "${command.kind}"`);
      return;
    }
    const floorMs = Math.max(Math.floor(command.toMs), (this.#origins.get(step) ?? -Infinity) + this.#ranMs);
    if (this.#timeMs < floorMs)
      this.#fail('I7', `entry ${index} set license time back by ${floorMs - this.#timeMs} ms too much`);
    if (command.isUndo !== true && !events.some((event) => event.kind === 'incident' && event.code === 'TIME_RESET'))
      this.#fail('I7', `entry ${index} reset license time without an incident`);
  }

  #checkRevival({ id, user, host, feature, count }: GrantView, index: number): void {
    const at = this.#expired.findIndex(
      (one) => one.user === user && one.host === host && one.feature === feature && one.count === count,
    );
    if (at < 0) this.#fail('I2', `the reset of entry ${index} made borrow ${id}, although none like it has expired`);
    else this.#expired.splice(at, 1);
  }

  #checkEnd({ kind, grant, reason }: Extract<LedgerEvent, { kind: 'ended' | 'borrowEnded' }>, index: number): void {
    const expiryMs = (kind === 'ended' ? grant.expiresAtMs : grant.untilMs) ?? 0;
    if (kind === 'borrowEnded' && expiryMs <= this.#timeMs) this.#expired.push(grant);
    const { stepMs = 0, untilMs = 0 } = this.#provisional ?? {};
    if (reason === 'expired' && this.#timeMs < untilMs && expiryMs > this.#timeMs - stepMs)
      this.#fail('I7', `${grant.id} expired with entry ${index} by a step that is still provisional`);
  }
}
