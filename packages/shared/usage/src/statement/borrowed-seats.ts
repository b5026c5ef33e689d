import { poolKey, type SeatRecord } from '../records/seat-records.ts';

interface Borrow {
  readonly pool: string;
  readonly seats: number;
  /** Borrows with the same value use the same seats. */
  readonly share: string;
  readonly untilMs: number;
}

/** The seats that are borrowed, which are the only ones that count while no server runs. */
export class BorrowedSeats {
  readonly #byGrant = new Map<string, Borrow>();

  take(record: SeatRecord): void {
    const { grant } = record;
    const taken = record.takes ?? record;
    const seats = { pool: poolKey(taken), seats: taken.count };
    const known = this.#byGrant.get(grant);
    if (record.kind === 'borrowed')
      this.#byGrant.set(grant, { ...seats, share: record.share ?? grant, untilMs: Date.parse(record.until) });
    else if (record.kind === 'borrowEnded') this.#byGrant.delete(grant);
    else if (record.kind === 'movedIn' && known !== undefined) this.#byGrant.set(grant, { ...known, ...seats });
  }

  /** The borrowed seats of a pool at `fromMs`, and after each expiry before `toMs`. */
  levels(pool: string, fromMs: number, toMs: number): readonly (readonly [atMs: number, seats: number])[] {
    const borrows = [...this.#byGrant.values()].filter((one) => one.pool === pool && one.untilMs > fromMs);
    const shares = new Map<string, number>();
    const levels: [number, number][] = [];
    let seats = 0;
    for (const { share, untilMs, seats: own } of borrows.sort((a, b) => b.untilMs - a.untilMs)) {
      if (untilMs < toMs) levels.push([untilMs, seats]);
      const more = Math.max(0, own - (shares.get(share) ?? 0));
      shares.set(share, (shares.get(share) ?? 0) + more);
      seats += more;
    }
    return [[fromMs, seats], ...levels.reverse()];
  }
}
