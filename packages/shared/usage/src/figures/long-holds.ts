import type { Usage } from '@lic/protocol/api';
import { entryOf } from '../records/seat-records.ts';
import type { LongHold } from '../tracking/shortages.ts';
import { instant } from './calendar.ts';
import type { Row } from './rows.ts';
import { selectedUsers, type Whose } from './uses.ts';
import { Zone } from './zone.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** A hold is overnight if it includes this local time. */
const nightMs = 3 * hourMs;

/** Who kept seats for long while others got none: a row for each user, feature and kind, the most requests first. */
export function longHoldsOf(rows: readonly Row[], whose: Whose, zone: string): Usage['longHolds'] {
  const nightOf = nightsIn(new Zone(zone));
  const borrowLimits = borrowLimitsOf(rows);
  return rows
    .flatMap((row) =>
      holdsByUser(row, whose).map((holds) => {
        const { user, isBorrow } = holds[0]!;
        const { feature, version, pool } = row.id;
        return {
          ...{ user, feature, version, ...(pool && { pool: pool.feature }) },
          kind: isBorrow ? ('borrow' as const) : ('grant' as const),
          holds: holds.length,
          overnight: holds.filter(({ sinceMs, lastMs }) => nightOf(lastMs) > nightOf(sinceMs)).length,
          longestMs: holds.reduce((ms, { heldMs }) => Math.max(ms, heldMs), 0),
          blocked: blockedBy(holds),
          lastAt: instant(holds.reduce((ms, { lastMs }) => Math.max(ms, lastMs), 0)),
          rule: isBorrow
            ? `${poolFeatureOf(row)}: { borrow: { longest: ${roundedDown(borrowLimits.get(poolFeatureOf(row))!)} } }`
            : `${feature}: { idle: 1h }`,
        };
      }),
    )
    .sort((a, b) => b.blocked - a.blocked || b.longestMs - a.longestMs);
}

function holdsByUser({ totals }: Row, whose: Whose): LongHold[][] {
  if (totals.longHolds.size === 0) return [];
  const isSelected = selectedUsers(totals, whose, () => true);
  const byUser = new Map<string, LongHold[]>();
  for (const hold of totals.longHolds.values())
    if (isSelected(hold.user)) entryOf(byUser, `${hold.isBorrow} ${hold.user}`, () => []).push(hold);
  return [...byUser.keys()].sort().map((key) => byUser.get(key)!);
}

/** Numbers the nights. Asking the zone is slow, so it is asked once for each day. */
function nightsIn(zone: Zone): (atMs: number) => number {
  const offsets = new Map<number, number>();
  return (atMs) => {
    const day = Math.floor(atMs / dayMs);
    return Math.floor((atMs + entryOf(offsets, day, () => zone.offsetMs(day * dayMs)) - nightMs) / dayMs);
  };
}

/** Holds that overlap have met the same requests, so only the one with the most counts. */
function blockedBy(holds: readonly LongHold[]): number {
  let [sum, most, untilMs] = [0, 0, 0];
  for (const { requests, firstMs, lastMs } of holds.toSorted((a, b) => a.firstMs - b.firstMs)) {
    if (firstMs > untilMs) [sum, most] = [sum + most, 0];
    [most, untilMs] = [Math.max(most, requests), Math.max(untilMs, lastMs)];
  }
  return sum + most;
}

/** The feature whose `borrow` rule limits the borrows of a row. */
const poolFeatureOf = ({ id }: Row): string => (id.pool ?? id).feature;

/**
 * For each feature, the longest duration that would have ended all its long borrows before they blocked a request, ms.
 * A policy has one limit for all users and versions.
 */
function borrowLimitsOf(rows: readonly Row[]): ReadonlyMap<string, number> {
  const limits = new Map<string, number>();
  for (const row of rows)
    for (const { isBorrow, sinceMs, firstMs } of row.totals.longHolds.values())
      if (isBorrow)
        limits.set(poolFeatureOf(row), Math.min(limits.get(poolFeatureOf(row)) ?? Infinity, firstMs - sinceMs));
  return limits;
}

function roundedDown(ms: number): string {
  return ms < dayMs ? `${Math.floor(ms / hourMs)}h` : `${Math.floor(ms / dayMs)}d`;
}
