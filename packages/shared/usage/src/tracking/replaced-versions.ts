import { compareVersions } from '@lic/core';
import type { StoredGauge } from './gauges.ts';
import { isVersion, rowKey, servingRows } from './terms.ts';
import { addUse, type RowTotals, type Totals } from './totals.ts';
import type { TrackerState } from './tracker-state.ts';

/**
 * Adds the figures of each version that the license no longer has to the version that serves it, and returns the state
 * without those rows. Versions that had seats at the same time stay apart, since totals don't give their joint peak.
 */
export function joinReplacedVersions(totals: Totals, state: TrackerState): TrackerState {
  const unlicensed = state.gauges.filter(({ id, count }) => count.licensed === 0 && isVersion(id.version));
  if (unlicensed.length === 0) return state;
  const serving = servingRows(state.licenses);
  const gauges = new Map(state.gauges.map((gauge) => [rowKey(gauge.id), gauge]));
  for (const { id, terms } of unlicensed.sort(byOrderOfJoining)) {
    const served = serving(id, terms.per)?.id ?? id;
    // A feature stays in a suite or token pool that has stayed apart, and follows one that was joined.
    const newPool = id.pool && !gauges.has(rowKey(id.pool)) ? serving(id.pool)?.id : undefined;
    if (newPool === undefined && id.pool && served.pool && rowKey(id.pool) !== rowKey(served.pool)) continue;
    const to = newPool === undefined ? served : { ...served, pool: newPool };
    const [key, toKey] = [rowKey(id), rowKey(to)];
    if (key === toKey) continue;
    const [row, into] = [totals.row(key, id), totals.row(toKey, to)];
    if (newPool === undefined && countsOf(row, into).some(([, one, other]) => one !== 0 && other !== 0)) continue;
    const known = gauges.get(toKey) ?? { ...gauges.get(key)!, id: to };
    const next = { ...known, usedMs: Math.max(known.usedMs, gauges.get(key)!.usedMs) };
    const isShown = id.version !== to.version && row.counts.some(([, count]) => count !== 0);
    gauges.set(toKey, isShown ? { ...next, replaces: [...new Set([id.version, ...(next.replaces ?? [])])] } : next);
    gauges.delete(key);
    joinRows(totals, row, into);
  }
  return { ...state, gauges: [...gauges.values()] };
}

/** Pools before the features that they serve, and the highest version first. */
function byOrderOfJoining({ id: a }: StoredGauge, { id: b }: StoredGauge): number {
  return Number(a.pool !== undefined) - Number(b.pool !== undefined) || compareVersions(b.version, a.version);
}

/** The licensed counts of two rows at each change of one of them. */
function countsOf(one: RowTotals, other: RowTotals) {
  const countAt = ({ counts }: RowTotals, atMs: number) => (counts.findLast(([fromMs]) => fromMs <= atMs) ?? [0, 0])[1];
  const times = [...one.counts, ...other.counts].map(([fromMs]) => fromMs).sort((a, b) => a - b);
  return times.map((atMs) => [atMs, countAt(one, atMs), countAt(other, atMs)] as const);
}

function joinRows(totals: Totals, row: RowTotals, into: RowTotals): void {
  const counts = countsOf(row, into);
  into.counts.length = 0;
  for (const [atMs, one, other] of counts) into.noteCount(atMs, other === 0 ? one : other);
  into.add(row);
  into.isNamed ||= row.isNamed;
  into.needs.add(row.needs.store());
  into.series.unshift(...row.series);
  for (const [person, use] of row.uses) addUse(into.useOf(person), use);
  for (const [at, grant] of totals.crossing.entries())
    if (grant.row === row) totals.crossing[at] = { ...grant, row: into };
  totals.rows.delete(row.key);
}
