import type { Runtime, Timer } from '@lic/interfaces';
import { type GrantFacts, type HeldSeats, isHeld, type SeatEvent } from '../seats/held-seats.ts';
import { type SeatRequest, waitMsMax } from '../seats/seat-options.ts';
import type { SeatSource } from '../seats/seat-source.ts';
import { switchingText } from '../seats/server-switch.ts';

/**
 * The end reasons that an administrator or the policy causes. Any other reason means that the servers or the agent lost
 * contact with this process, so the seat is requested again.
 */
const finalEndReasons: ReadonlySet<string> = new Set(['revoked', 'removed', 'idle']);

/**
 * How long to wait for a new seat, in leases. The old seat may stay taken for a little more than one lease
 * (guarantee L3 Hold).
 */
const waitLeases = 1.5;

export interface SeatSupervisorParts {
  readonly runtime: Runtime;
  readonly source: SeatSource;
  /** The original request. */
  readonly wanted: SeatRequest;
  /** How long the program may continue after its lease has expired while no server answers. Default: no limit. */
  readonly offlineMs?: number;
  /** Whether the program is stopped after a loss. A revoked seat then stays taken until it is given back. */
  readonly stopsProgram?: boolean;
  /** Reports something that needs attention. */
  warn(text: string): void;
  /** Reports something that needs no action. */
  note(text: string): void;
  /** The seat is permanently lost. Called at most once. */
  lost(text: string): void;
}

/** Keeps seats for a program that is unaware of licensing, across failures of the servers and the agent. */
export class SeatSupervisor {
  readonly #parts: SeatSupervisorParts;
  readonly #over = new AbortController();
  readonly #held = new Set<HeldSeats>();
  #offline: Timer | undefined;
  #isUnanswered = false;

  constructor(parts: SeatSupervisorParts, seats: HeldSeats) {
    this.#parts = parts;
    this.#keep(seats);
  }

  /** Gives all seats back, and reports nothing from then on. */
  async giveBack(): Promise<void> {
    this.#stop();
    await Promise.all([...this.#held].map((seats) => seats.giveBack()));
  }

  #keep(seats: HeldSeats): void {
    this.#held.add(seats);
    if (this.#parts.stopsProgram) seats.deferAcknowledgement();
    seats.listen((event) => {
      const grant = seats.grants.find(({ id }) => id === event.grant) ?? seats.grants[0];
      if (!this.#over.signal.aborted && grant !== undefined) this.#onEvent(event, grant);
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
        void this.#ended(grant, event.note === undefined ? event.code : `${event.code}: ${event.note}`, event.code);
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

  async #ended({ feature, count, leaseMs }: GrantFacts, why: string, code: string): Promise<void> {
    const what = `the seat of ${feature} was lost (${why})`;
    if (finalEndReasons.has(code)) {
      this.#lose(what);
      return;
    }
    this.#parts.warn(`${what}; requesting another one`);
    const { source, wanted } = this.#parts;
    const again = {
      ...wanted,
      features: [feature],
      count,
      countMin: undefined,
      counts: undefined,
      waitMs: Math.min(waitLeases * leaseMs, waitMsMax),
    };
    try {
      const outcome = await source.take(again, { signal: this.#over.signal, onQueued: () => {} });
      if (!isHeld(outcome)) this.#lose(`${what}, and no other seat is available: ${outcome.message}`);
      else if (this.#over.signal.aborted) await outcome.giveBack();
      else {
        this.#keep(outcome);
        this.#parts.warn(`the program has regained a seat of ${feature}`);
      }
    } catch (error) {
      if (!this.#over.signal.aborted) this.#lose(`${what}, and no other seat is available: ${String(error)}`);
    }
  }

  #lose(text: string): void {
    if (this.#over.signal.aborted) return;
    this.#stop();
    this.#parts.lost(text);
  }

  #stop(): void {
    this.#over.abort();
    this.#offline?.cancel();
  }
}
