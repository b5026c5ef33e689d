import assert from 'node:assert/strict';
import { featureNames, isStock } from '../model/catalog.ts';
import { changesOf, daysFrom, type Pool, paidOn, usableOn } from '../model/pools.ts';
import { dateOf, quantityOn } from '../model/sold.ts';
import type { SentFile, Signed } from './sent-file.ts';

/** On every day from its issue on, each pool of a file has the seats or units that were paid for. */
export function checkSeats({ pools, grants, issuedOn }: SentFile): void {
  for (const key of new Set([...pools, ...grants].map((one) => one.key))) {
    const pool = pools.find((one) => one.key === key);
    const own = grants.filter((one) => one.key === key);
    const changes = [...(pool ? changesOf(pool) : []), ...own.flatMap(({ first, last }) => [first, last + 1])];
    for (const day of daysFrom(issuedOn, changes)) {
      const [count, { least, most }] = [quantityOn(own, day), usableOn(pool, day)];
      if (count < least || count > most)
        assert.fail(`The file grants ${count} of ${key} on ${dateOf(day)}, not ${least} to ${most}`);
    }
  }
}

/** No seats begin on the evening before their first day if others still serve their feature then. */
export function checkEarlyStarts({ grants, issuedOn }: SentFile): void {
  for (const { entry, feature, first } of grants) {
    if (entry.startsAt?.includes('T') !== true) continue;
    assert.equal(entry.startsAt, `${dateOf(first - 1)}T10:00:00Z`);
    // A kept license may have such an evening in the past, which seats that were added since then have never seen.
    if (first <= issuedOn) continue;
    const before = grants.find((one) => one.feature === feature && one.first < first && first - 1 <= one.last);
    assert(before === undefined, `${entry.name} adds to ${before?.key} from ${entry.startsAt}`);
  }
}

/** What was paid for before and after an order with `update`. */
export interface Update {
  readonly before: readonly Pool[];
  readonly after: readonly Pool[];
  /** The earlier licenses that the update's file lacks. */
  readonly outdated: readonly Signed[];
}

interface Purchases {
  readonly pools: readonly Pool[];
  readonly updates: readonly Update[];
  readonly overdraftsMax: number;
}

/** Licenses of several files grant no more than was paid for. They may grant it in older versions. */
export function checkCombination(
  set: readonly Signed[],
  { pools, updates, overdraftsMax }: Purchases,
  day: number,
): void {
  const inForce = set.flatMap(({ grants }) => grants.filter(({ first, last }) => first <= day && day <= last));
  const overdrafts = inForce.filter(({ entry }) => entry.overdraft !== undefined).length;
  if (overdrafts > overdraftsMax) assert.fail(`Combined licenses have ${overdrafts} overdrafts on ${dateOf(day)}`);
  const evadedUpdates = updates.filter(({ outdated }) => outdated.some((one) => set.includes(one)));
  for (const feature of featureNames) {
    const own = inForce.filter((one) => one.feature === feature);
    for (const version of new Set(own.map((one) => (isStock(feature) ? 0 : one.version)))) {
      const grants = own.filter((one) => one.version >= version);
      const count = grants.reduce((sum, { entry }) => sum + Number(entry.count), 0);
      const mostIn = (all: readonly Pool[]): number =>
        all
          .filter((one) => one.feature === feature && one.version >= version)
          .reduce((sum, pool) => sum + paidOn(pool, day).most, 0);
      // If an update joins two versions, later seats may now continue earlier ones, which lose their grace period.
      // The file from before the update has rightly granted both.
      const lostGrace = evadedUpdates.reduce(
        (sum, { before, after }) => sum + Math.max(0, mostIn(before) - mostIn(after)),
        0,
      );
      const most = mostIn(pools) + lostGrace;
      if (count <= most) continue;
      const ids = set.map(({ license }) => license.id).join(' + ');
      assert.fail(`${ids} grant ${count} of ${feature} ${version} on ${dateOf(day)}, not at most ${most}`);
    }
  }
}
