import { SeatCount } from './seat-count.ts';
import type { Fail } from './violation.ts';

/** A grant as its holder sees it. */
export interface Believed {
  readonly id: string;
  readonly feature: string;
  readonly count: number;
  /** The seats of a suite, or the tokens, that serve it. */
  readonly takes?: { readonly feature: string; readonly version: string; readonly count: number } | undefined;
  /** Grants with the same share use the same seats, across all clients. */
  readonly share?: string | undefined;
  /** Computed from the holder's clocks when it is read. */
  readonly holds: boolean;
  readonly ended: unknown;
}

/**
 * A client takes price and sharing from a license that it knows. After a reload they may differ from those that the
 * ledger has `counted`.
 */
export function asCounted(grant: Believed, counted: Pick<Believed, 'takes' | 'share'> = grant): Believed {
  const { id, feature, count } = grant;
  return {
    id,
    feature,
    count,
    takes: counted.takes,
    share: counted.share,
    get holds() {
      return grant.holds;
    },
    get ended() {
      return grant.ended;
    },
  };
}

/** The grants that clients believe they hold, by their own clocks, after every event (I3). */
export class Beliefs {
  readonly #fail: Fail;
  readonly #seatsOf: (feature: string) => number;
  readonly #grants = new Map<string, { readonly client: string; readonly grant: Believed }>();
  readonly #released = new Set<string>();
  /** By feature: an upper bound of the seats that are held. It includes grants that have ended since the last count. */
  #possible = new Map<string, number>();

  /** `seatsOf`: a feature's licensed seats, or the seats still in use after the license has shrunk. */
  constructor(seatsOf: (feature: string) => number, fail: Fail) {
    this.#fail = fail;
    this.#seatsOf = seatsOf;
  }

  add(client: string, grant: Believed): void {
    if (this.#released.has(grant.id)) return;
    this.#grants.set(grant.id, { client, grant });
    addSeats(this.#possible, grant);
  }

  /** The servers have ended the grant before its lease has run out, so the client's belief no longer counts. */
  release(id: string): void {
    this.#released.add(id);
    this.#grants.delete(id);
  }

  /** The client's process has died. */
  forget(client: string): void {
    for (const [id, held] of this.#grants) if (held.client === client) this.#grants.delete(id);
  }

  isHeld(id: string): boolean {
    return this.#grants.get(id)?.grant.holds === true;
  }

  /** Ids of all grants that are held now. */
  held(): readonly string[] {
    return [...this.#grants.keys()].filter((id) => this.isHeld(id));
  }

  /**
   * Called after every event. It reads the clients' clocks only if a feature may be oversold, because there may be many
   * clients.
   */
  check(): void {
    for (const [feature, possible] of this.#possible) {
      if (possible <= this.#seatsOf(feature)) continue;
      this.#count();
      return;
    }
  }

  #count(): void {
    const counted = new SeatCount();
    this.#possible = new Map();
    for (const [id, { grant }] of this.#grants) {
      if (grant.ended !== undefined) {
        this.#grants.delete(id);
        continue;
      }
      addSeats(this.#possible, grant);
      if (!grant.holds) continue;
      const { feature, count } = grant.takes ?? grant;
      counted.add(feature, { count, share: grant.share });
    }
    for (const [feature, taken] of counted.seats()) {
      const limit = this.#seatsOf(feature);
      if (taken > limit) this.#fail('I3', `clients hold ${taken} seats of ${feature}, of which there are ${limit}`);
    }
  }
}

function addSeats(sums: Map<string, number>, grant: Believed): void {
  const { feature, count } = grant.takes ?? grant;
  sums.set(feature, (sums.get(feature) ?? 0) + count);
}
