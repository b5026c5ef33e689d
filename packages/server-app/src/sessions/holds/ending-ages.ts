import type { GrantView, LedgerEvent } from '@lic/core';
import type { ActiveClock } from './active-clock.ts';

/** For how long a server has known that a grant is ending. */
export interface EndingAge {
  readonly grant: string;
  /** Identifies the end, since a grant's id may mean another grant or another end in another history. */
  readonly origin: string;
  readonly ageMs: number;
}

interface Ending {
  /** Undefined if the end came with a snapshot. */
  readonly origin: string | undefined;
  /** In active time. */
  sinceMs: number;
}

/**
 * Measures for how long each *ending* grant has been ending at least, whether or not this server is the leader. A new
 * leader continues the grant's hold from there, so frequent elections can't keep its seats (guarantee L5 Ending grants).
 *
 * That is safe because a server applies only committed entries, and every leader reports the end in its answer to a
 * heartbeat or resume that was sent after the commit. So no later answer extends the grant's lease.
 */
export class EndingAges {
  readonly #activeClock: Pick<ActiveClock, 'now'>;
  /** By grant, in log order. */
  readonly #endings = new Map<string, Ending>();

  constructor(activeClock: Pick<ActiveClock, 'now'>) {
    this.#activeClock = activeClock;
  }

  get isEmpty(): boolean {
    return this.#endings.size === 0;
  }

  /** Called with each event of the ledger and its log index, in log order. */
  applied(event: LedgerEvent, index: number): void {
    if (event.kind === 'ended') this.#endings.delete(event.grant.id);
    if (event.kind !== 'ending') return;
    const { id, session } = event.grant;
    this.#endings.set(id, { origin: `${index} ${session}`, sinceMs: this.#activeClock.now() });
  }

  /** Starts over with the ending grants of a snapshot, which may be of another history. */
  restored(grants: Iterable<Pick<GrantView, 'id'>>): void {
    const sinceMs = this.#activeClock.now();
    this.#endings.clear();
    for (const { id } of grants) this.#endings.set(id, { origin: undefined, sinceMs });
  }

  ageMs(grant: string): number {
    const nowMs = this.#activeClock.now();
    return nowMs - (this.#endings.get(grant)?.sinceMs ?? nowMs);
  }

  /** The ages of the first `count` ends, for another server. */
  oldest(count: number): EndingAge[] {
    const ages: EndingAge[] = [];
    for (const [grant, { origin }] of this.#endings) {
      if (ages.length === count) break;
      if (origin !== undefined) ages.push({ grant, origin, ageMs: Math.floor(this.ageMs(grant)) });
    }
    return ages;
  }

  /** Takes over another server's age of the same end if it is higher, and returns whether it was. */
  adopt({ grant, origin, ageMs }: EndingAge): boolean {
    const ending = this.#endings.get(grant);
    const sinceMs = this.#activeClock.now() - ageMs;
    if (ending?.origin !== origin || ending.sinceMs <= sinceMs) return false;
    ending.sinceMs = sinceMs;
    return true;
  }
}
