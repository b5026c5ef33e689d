import type { LinkFailure, LinkFailureReason } from '../../cluster/peers/link-failure.ts';
import type { PathReading } from '../../cluster/peers/path-probe.ts';
import type { PathFacts } from '../../cluster/replica/server-facts.ts';

/** A fault counts once this many checks in a row have met it, because a single check may have met a busy server. */
export const checksInRow = 3;

/** The failures that count only at an address that has answered before. Refusals are reported at once. */
const lastingReasons: ReadonlySet<LinkFailureReason> = new Set(['timeout', 'silent', 'wrong-server']);

/** The outcome of a new connection to one address of a peer. */
export interface Visit {
  readonly address: string;
  readonly failure?: LinkFailure | undefined;
  readonly reading?: PathReading | undefined;
}

/** Turns the recent checks of one peer into findings. Each finding ends with the first check that does not meet it. */
export class PathHistory {
  /** A server behind NAT may never reach the address that users are given, which is no fault. */
  readonly #answered = new Set<string>();
  #failures = new Map<string, { readonly failure: LinkFailure; readonly count: number }>();
  #roundTripsMs: readonly number[] = [];
  #largeMessagesLost = 0;

  get findings(): Omit<PathFacts, 'peer'> {
    const lasting = [...this.#failures.values()].filter(({ count }) => count >= checksInRow);
    return {
      failures: lasting.map(({ failure }) => failure),
      losesLargeMessages: this.#largeMessagesLost >= checksInRow,
      // A busy process lengthens some round trips, and the network lengthens all.
      roundTripMs: this.#roundTripsMs.length < checksInRow ? 0 : Math.round(Math.min(...this.#roundTripsMs)),
    };
  }

  /** Whether the last check has met a fault. */
  get isInDoubt(): boolean {
    return this.#failures.size > 0 || this.#largeMessagesLost > 0;
  }

  /** Adds a check. Unless the peer is `heard` on its link, it may be down, and failures say nothing about its addresses. */
  add(visits: readonly Visit[], peer: 'heard' | 'silent'): void {
    const before = this.#failures;
    this.#failures = new Map();
    for (const { address, failure } of visits) {
      if (failure === undefined) this.#answered.add(address);
      else if (peer === 'heard' && this.#answered.has(address) && lastingReasons.has(failure.reason))
        this.#failures.set(address, { failure, count: (before.get(address)?.count ?? 0) + 1 });
    }
    const reading = visits.find((visit) => visit.reading !== undefined)?.reading;
    if (reading === undefined) return;
    this.#roundTripsMs = [...this.#roundTripsMs, reading.roundTripMs].slice(-checksInRow);
    if (reading.largeMessage === 'arrived') this.#largeMessagesLost = 0;
    if (reading.largeMessage === 'lost') this.#largeMessagesLost += 1;
  }
}
