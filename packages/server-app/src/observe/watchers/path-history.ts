import type { LinkFailure, LinkFailureReason } from '../../cluster/peers/link-failure.ts';
import type { PathReading } from '../../cluster/peers/path-probe.ts';
import type { PathFacts } from '../../cluster/replica/server-facts.ts';

/** A fault counts once this many checks in a row have met it, because a single check may have met a busy server. */
const checksInRow = 3;

/** The failures that count only at an address that has answered before. Refusals are reported immediately. */
const lastingReasons: ReadonlySet<LinkFailureReason> = new Set(['timeout', 'silent', 'other']);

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
  #checksWithoutReading = 0;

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
    const reading = visits.find((visit) => visit.reading !== undefined)?.reading;
    const before = this.#failures;
    this.#failures = new Map();
    for (const { address, failure } of visits) {
      if (failure === undefined) {
        this.#answered.add(address);
        continue;
      }
      const hasStoppedAnswering = this.#answered.has(address) && lastingReasons.has(failure.reason);
      // If another address leads to the peer, this one may be that of a load balancer.
      const isWrongName = failure.reason === 'wrong-server' && reading === undefined;
      if (peer === 'heard' && (hasStoppedAnswering || isWrongName))
        this.#failures.set(address, { failure, count: (before.get(address)?.count ?? 0) + 1 });
    }
    if (reading === undefined) this.#ageReadings();
    else this.#addReading(reading);
  }

  #addReading({ roundTripMs, largeMessage }: PathReading): void {
    this.#checksWithoutReading = 0;
    if (roundTripMs !== undefined) this.#roundTripsMs = [...this.#roundTripsMs, roundTripMs].slice(-checksInRow);
    if (largeMessage === 'arrived') this.#largeMessagesLost = 0;
    if (largeMessage === 'lost') this.#largeMessagesLost += 1;
  }

  #ageReadings(): void {
    this.#checksWithoutReading += 1;
    if (this.#checksWithoutReading < checksInRow) return;
    this.#roundTripsMs = [];
    this.#largeMessagesLost = 0;
  }
}
