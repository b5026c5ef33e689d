import type { Usage } from '@lic/protocol/api';
import { entryOf, poolKey } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import { SeatReplay } from '../renewal/seat-replay.ts';
import type { PlacedRecord } from '../time/timeline.ts';
import { servingRows } from '../tracking/terms.ts';

/** The parameter `fewer` of a summary. It replays only grants, with fewer seats than each pool had at the time. */
export class FewerSeatsByPool {
  readonly #pools = new Map<string, SeatReplay>();
  readonly #span: TimeSpan;
  readonly #fewer: number;

  constructor(span: TimeSpan, fewer: number) {
    this.#span = span;
    this.#fewer = fewer;
  }

  take(record: PlacedRecord): void {
    const atMs = Date.parse(record.at);
    if (record.lostMs !== undefined) for (const replay of this.#pools.values()) replay.lose(record.lostMs, atMs);
    if (!(atMs < this.#span.toMs)) return;
    if (record.kind === 'license') this.#followVersions(record.files);
    // The record of the license follows those of its moves.
    if (!('inUse' in record) || (record.kind === 'movedIn' && !this.#pools.has(poolKey(record.takes ?? record))))
      return;
    const begin = () => new SeatReplay({ span: this.#span, seatsFor: (licensed) => licensed - this.#fewer });
    entryOf(this.#pools, poolKey(record.takes ?? record), begin).take(record, atMs);
  }

  /** A new version continues the replay of the version that it replaces. */
  #followVersions(files: readonly string[]): void {
    const serving = servingRows(files);
    for (const [key, replay] of [...this.#pools]) {
      const [feature = '', version = ''] = key.split(' ');
      const next = serving({ feature, version });
      if (next === undefined || this.#pools.has(poolKey(next.id))) continue;
      this.#pools.set(poolKey(next.id), replay);
      this.#pools.delete(key);
    }
  }

  /** Sets `fewer` of each counted pool. Call it once, after the last record. */
  addTo({ pools, to }: Pick<Usage, 'pools' | 'to'>, userKey?: (user: string) => string): void {
    for (const pool of pools) {
      if (pool.seats === null) continue;
      const replayed = this.#pools.get(poolKey(pool))?.end(to === null ? 0 : Date.parse(to), userKey);
      const { people = 0, waits: checkouts = 0, waitedMs = 0, longestMs = 0 } = replayed ?? {};
      pool.fewer = { seats: Math.max(0, pool.seats - this.#fewer), people, checkouts, waitedMs, longestMs };
    }
  }
}
