import type { FeatureUse } from '@lic/protocol/api';
import { causeOf } from '../tracking/denials.ts';
import type { RowTotals } from '../tracking/totals.ts';
import { instant } from './calendar.ts';
import type { Row } from './rows.ts';
import { isUsed, visitUses, type Whose } from './uses.ts';

/** The figures of a feature. Those of a suite or token pool include all features that it serves. */
export function featureUseOf(row: Row, whose: Whose): FeatureUse {
  const { id, kind, terms, count, totals, pool } = row;
  const { seatMs, units, ...people } = peopleOf(row, whose);
  const isEverybody = whose.user === undefined && whose.group === undefined;
  const busyMs = [...totals.levels.values()].reduce((sum, ms) => sum + ms, 0);
  return {
    feature: id.feature,
    version: id.version,
    ...(row.replaces && { replaces: [...row.replaces] }),
    kind,
    licensed: count.licensed,
    counts: totals.counts.map(([fromMs, licensed]) => ({ from: instant(fromMs), licensed })),
    ...(count.inGrace && { inGrace: true }),
    ...(count.overdraft !== undefined && { overdraft: count.overdraft }),
    ...peakOf(totals),
    level95: levelOf(totals, busyMs, 95),
    level99: levelOf(totals, busyMs, 99),
    busyMs,
    fullMs: (pool ?? row).totals.fullMs,
    seatMs: Math.round(pool === undefined && isEverybody ? totals.seatMs : seatMs),
    ...people,
    ...(people.peopleShort > 0 && kind !== 'metered' && pool === undefined && { demand: demandOf(totals) }),
    ...(pool && { pool: poolOf(pool, terms.price) }),
    ...(terms.isNamed && { named: ownersOf(row) }),
    ...(kind === 'metered' && { units: { used: Math.round(units), ...(terms.per && { per: terms.per }) } }),
  };
}

export const peakOf = ({ peak, peakAtMs }: RowTotals) => ({
  peak,
  peakAt: peakAtMs === null ? null : instant(peakAtMs),
});

function poolOf({ id, kind, count, totals }: Row, price: number): NonNullable<FeatureUse['pool']> {
  const { peak, fullMs, seatMs } = totals;
  const { feature, version } = id;
  // Without a license in the record, only the price tells tokens from a suite.
  const isSuite = kind === 'suite' || (kind !== 'tokens' && price === 1);
  return {
    feature,
    version,
    kind: isSuite ? 'suite' : 'tokens',
    price,
    licensed: count.licensed,
    peak,
    fullMs,
    seatMs,
  };
}

/** The lowest count that would have sufficed for a percentage of the busy time. */
function levelOf({ levels }: RowTotals, busyMs: number, percent: number): number {
  let coveredMs = 0;
  for (const [level, ms] of [...levels].sort(([a], [b]) => a - b)) {
    coveredMs += ms;
    if (100 * coveredMs >= percent * busyMs) return level;
  }
  return 0;
}

/** The count that would have met the demand on 95 % of the days that had any. */
function demandOf({ demands }: RowTotals): number {
  const days = [...demands.values()].sort((a, b) => a - b);
  return days[Math.ceil((95 * days.length) / 100) - 1] ?? 0;
}

/** Counts events, and the people whom they happened to. */
class Affected {
  times = 0;
  readonly people = new Set<string>();

  add(user: string, times: number): void {
    this.times += times;
    if (times > 0) this.people.add(user);
  }

  get figures() {
    return { times: this.times, people: this.people.size };
  }
}

function peopleOf(row: Row, whose: Whose) {
  const [users, waits] = [new Set<string>(), new Affected()];
  const denied = { capacity: new Affected(), policy: new Affected(), other: new Affected() };
  const sums = { seatMs: 0, units: 0, grants: 0 };
  let waitedMs = 0;
  for (const { totals } of [row, ...row.members])
    visitUses(totals, whose, (use, { user }, part) => {
      if (use.host !== undefined) users.add(user);
      sums.seatMs += part * use.seatMs;
      sums.units += part * use.units;
      sums.grants += use.grants;
      waits.add(user, use.waits);
      waitedMs += use.waitedMs;
      if (use.denials !== undefined) for (const [code, times] of use.denials) denied[causeOf(code)].add(user, times);
    });
  return {
    ...sums,
    users: users.size,
    waited: { ...waits.figures, ms: waitedMs },
    denied: { capacity: denied.capacity.figures, policy: denied.policy.figures, other: denied.other.figures },
    peopleShort: new Set([...waits.people, ...denied.capacity.people]).size,
  };
}

function ownersOf(row: Row): NonNullable<FeatureUse['named']> {
  const idle = new Set(row.owners);
  for (const { totals } of [row, ...row.members])
    for (const [{ user }, use] of totals.uses) if (isUsed(use)) idle.delete(user);
  return { owners: row.owners.length, idle: idle.size, idleOwners: [...idle].sort() };
}
