import { stepsOfPool } from '@lic/protocol/internal/api';
import type { Pool } from './query.ts';

/** Seats of a pool that expire together, as a FlexNet license has them in one line. */
interface Lot {
  readonly count: number;
  readonly expiresAtMs: number | undefined;
}

/** The table of `lmstat -i`: a row for each feature, version and expiry date. Uncounted seats are 0, as in a license file. */
export function inventoryLines(pools: readonly Pool[], vendor: string, timeMs: number): readonly string[] {
  return [
    row('Feature', 'Version', '#licenses', 'Vendor', 'Expires'),
    row('_______', '_________', '_________', '______', '________'),
    ...pools.flatMap((pool) =>
      lotsOf(pool, timeMs).map(({ count, expiresAtMs }) =>
        row(
          pool.feature,
          pool.version,
          String(Number.isFinite(count) ? count : 0),
          vendor,
          expiresAtMs === undefined ? 'permanent(no expiration date)' : lastDayText(expiresAtMs),
        ),
      ),
    ),
  ];
}

/** The last day before an expiry, by UTC: `31-dec-2027`. */
export function lastDayText(expiresAtMs: number): string {
  return new Date(expiresAtMs - 1).toUTCString().split(' ').slice(1, 4).join('-').toLowerCase();
}

/** Each drop of the licensed count is an expiry. An expired pool keeps its row, so that monitors report it. */
function lotsOf(pool: Pool, timeMs: number): readonly Lot[] {
  const steps = stepsOfPool(pool, timeMs);
  const counts = steps.map(({ count, withoutGrace }) => numberOf(withoutGrace ?? count));
  const lots = counts
    .map((count, at) => ({ count: count - (counts[at + 1] ?? 0), expiresAtMs: steps[at + 1]?.fromMs }))
    .filter(({ count }) => count > 0);
  if (lots.length > 0 || pool.count === 0 || pool.expiresAt === undefined) return lots;
  return [{ count: numberOf(pool.count), expiresAtMs: Date.parse(pool.expiresAt) }];
}

const numberOf = (count: Pool['count']): number => (count === 'uncounted' ? Infinity : count);
const widths = [31, 11, 12, 13];
const row = (...cells: readonly string[]): string => cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' ');
