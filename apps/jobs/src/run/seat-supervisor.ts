import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import type { Runtime, Timer } from '@lic/interfaces';
import { type GrantFacts, type HeldSeats, isHeld, type SeatEvent } from '../seats/held-seats.ts';
import type { SeatSource } from '../seats/seat-source.ts';
import { switchingText } from '../seats/server-switch.ts';
import type { JobControl, SuspendableSeats } from './job-control.ts';
import type { RebookingMark } from './rebooking.ts';
import { requestAgain, waitLeases } from './request-again.ts';

/**
 * The end reasons that an administrator or the policy causes. Any other reason means that the servers or the agent lost
 * contact with this process, so the seat is requested again.
 */
const finalEndReasons: ReadonlySet<string> = new Set(['revoked', 'removed', 'idle']);

export interface SeatSupervisorParts {
  readonly runtime: Runtime;
  readonly source: SeatSource;
  /** The original request. */
  readonly wanted: SeatRequest;
  /** How long the program may continue after its lease has expired while no server answers. Default: no limit. */
  readonly offlineMs?: number;
  /** Whether the program is stopped after a loss. A revoked seat then stays taken until it is given back. */
  readonly stopsProgram?: boolean;
  /** The job to pause while it waits for a seat. Without it, the job keeps running. */
  readonly job?: Pick<JobControl, 'pause' | 'unpause'> | undefined;
  /** Whether a request for several features can wait in the queue, as a booking can. */
  readonly queuesJointly?: boolean;
  /** For a booking: set from a suspension until the servers have the new request. */
  readonly mark?: RebookingMark;
  /** The key of the booking that the seats come from. */
  readonly drawsFrom?: string | undefined;
  /** Reports something that needs attention. */
  warn(text: string): void;
  /** Reports something that needs no action. */
  note(text: string): void;
  /** An agent has granted new seats. Receives all that are held now. */
  regainedFromAgent?(held: readonly HeldSeats[]): void;
  /** The seat is permanently lost. Called at most once. */
  lost(text: string): void;
}

/** Keeps seats for a program that is unaware of licensing, across suspensions and failures of servers and the agent. */
export class SeatSupervisor implements SuspendableSeats {
  readonly #parts: SeatSupervisorParts;
  /** What the program was told that it has. */
  readonly #needed: readonly GrantFacts[];
  readonly #held = new Set<HeldSeats>();
  /** The features that are being requested again. */
  readonly #missing = new Set<GrantFacts>();
  #state: 'active' | 'suspended' | 'over' = 'active';
  /** Aborted when the state stops being `active`. */
  #active = new AbortController();
  #resumedAtMs = -Infinity;
  #offline: Timer | undefined;
  #isUnanswered = false;

  constructor(parts: SeatSupervisorParts, seats: HeldSeats) {
    this.#parts = parts;
    this.#needed = seats.grants;
    this.#keep(seats);
  }

  /** Gives all seats back, and reports nothing from then on. */
  async giveBack(): Promise<void> {
    this.#leave('over');
    this.#parts.mark?.clear();
    await this.#returnAll();
  }

  async suspend(): Promise<void> {
    if (this.#state !== 'active') return;
    this.#leave('suspended');
    this.#parts.mark?.set();
    await this.#returnAll();
  }

  resume(): void {
    const { runtime, job, queuesJointly } = this.#parts;
    this.#resumedAtMs = runtime.monotonic();
    if (this.#state === 'suspended') {
      this.#state = 'active';
      this.#active = new AbortController();
      const requests = queuesJointly ? [this.#needed] : this.#needed.map((grant) => [grant]);
      for (const grants of requests) void this.#regain(grants);
    }
    if (this.#missing.size > 0) job?.pause(0);
  }

  async #returnAll(): Promise<void> {
    const giveBack = async (seats: HeldSeats): Promise<void> => {
      await seats.giveBack();
      this.#held.delete(seats);
    };
    await Promise.all([...this.#held].map(giveBack));
  }

  #keep(seats: HeldSeats): void {
    const { signal } = this.#active;
    this.#held.add(seats);
    if (this.#parts.stopsProgram) seats.deferAcknowledgement();
    seats.listen((event) => {
      const grant = seats.grants.find(({ id }) => id === event.grant) ?? seats.grants[0];
      if (!signal.aborted && grant !== undefined) this.#onEvent(event, grant);
    });
  }

  #onEvent(event: SeatEvent, grant: GrantFacts): void {
    switch (event.event) {
      case 'reconnecting':
        this.#parts.note('looking for a server; the seat is still held');
        break;
      case 'moving':
        this.#parts.note(switchingText(event));
        break;
      case 'lost':
        this.#unanswered(grant);
        break;
      case 'resumed':
        if (this.#isUnanswered) this.#parts.warn('the servers are responding again; the seat is still held');
        else this.#parts.note('resumed with the same seat');
        this.#answered();
        break;
      case 'ended':
        this.#answered();
        this.#ended(grant, event.note === undefined ? event.code : `${event.code}: ${event.note}`, event.code);
        break;
    }
  }

  /**
   * Without a quorum seats are kept (guarantee F1 Quorum): the program continues, and has its seat
   * once a server answers.
   */
  #unanswered({ leaseMs }: GrantFacts): void {
    if (this.#isUnanswered) return;
    this.#isUnanswered = true;
    this.#parts.warn(`no license server has responded for ${leaseMs / 1_000} s; the program keeps running`);
    const { offlineMs, runtime } = this.#parts;
    if (offlineMs !== undefined)
      this.#offline = runtime.setTimer(offlineMs, () =>
        this.#lose(`no license server has responded for ${(leaseMs + offlineMs) / 1_000} s`),
      );
  }

  #answered(): void {
    this.#isUnanswered = false;
    this.#offline?.cancel();
  }

  #ended(grant: GrantFacts, why: string, code: string): void {
    const loss = `the seat of ${grant.feature} was lost (${why})`;
    if (finalEndReasons.has(code)) {
      this.#lose(loss);
      return;
    }
    const { runtime, job, wanted, warn } = this.#parts;
    warn(`${loss}; requesting another one`);
    // After SIGSTOP, this process learns only now that the seat has timed out.
    const isJustResumed = runtime.monotonic() - this.#resumedAtMs < grant.leaseMs;
    const unlicensedMsMax = waitLeases * grant.leaseMs;
    if (isJustResumed) job?.pause(0);
    else if ((wanted.waitMs ?? 0) > unlicensedMsMax) job?.pause(unlicensedMsMax);
    void this.#regain([grant], loss);
  }

  /** Without a `loss`, the seats were returned for a suspension, and only a wait is worth a warning. */
  async #regain(grants: readonly GrantFacts[], loss?: string): Promise<void> {
    const { runtime, source, wanted, job, mark, drawsFrom, warn, note, regainedFromAgent } = this.#parts;
    const { signal } = this.#active;
    const features = grants.map(({ feature }) => feature).join(', ');
    let hasWarned = loss !== undefined;
    const onWaiting = (): void => {
      if (signal.aborted) return;
      mark?.clear();
      if (!hasWarned) warn(`waiting for a seat of ${features}${job === undefined ? '' : '; the program is paused'}`);
      hasWarned = true;
    };
    for (const grant of grants) this.#missing.add(grant);
    const how = { runtime, source, wanted, signal, drawsFrom, onWaiting, resumedAtMs: () => this.#resumedAtMs };
    const outcome = await requestAgain(grants, how);
    if (signal.aborted) {
      if (isHeld(outcome)) await outcome.giveBack();
      return;
    }
    mark?.clear();
    if (isHeld(outcome)) {
      for (const grant of grants) this.#missing.delete(grant);
      (hasWarned ? warn : note)(`the program has regained a seat of ${features}`);
      if (outcome.connection !== undefined) regainedFromAgent?.([...this.#held, outcome]);
      this.#keep(outcome);
      if (this.#missing.size === 0) job?.unpause();
    } else {
      const what = loss ?? `the seat of ${features} was returned while the job was suspended`;
      this.#lose(`${what}, and no other seat is available: ${outcome.message}`);
    }
  }

  #lose(text: string): void {
    if (this.#state === 'over') return;
    this.#leave('over');
    this.#parts.job?.unpause();
    this.#parts.lost(text);
  }

  #leave(state: 'suspended' | 'over'): void {
    this.#state = state;
    this.#active.abort();
    this.#missing.clear();
    this.#answered();
  }
}
