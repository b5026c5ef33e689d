import type { Query } from '@lic/protocol';
import type { FeatureUse, Usage } from '@lic/protocol/api';
import { isAbout, type TimeSpan } from '../records/selection.ts';
import { termsIn } from '../tracking/policy-history.ts';
import { type RowTotals, type Wait, waitsShown } from '../tracking/totals.ts';
import type { Tally } from '../tracking/tracker.ts';
import { Calendar, instant } from './calendar.ts';
import { DemandModel, hasDemandModel } from './demand-model.ts';
import { expiriesOf } from './expiries.ts';
import { featureUseOf, peakOf } from './feature-rows.ts';
import { longHoldsOf } from './long-holds.ts';
import { isListed, type Row, rowsOf } from './rows.ts';
import { denialsOf, sharesOf, unitsByUser } from './share-rows.ts';
import { sizingOf } from './sizing.ts';
import { joinSpellings } from './spellings.ts';
import { addUnknownGrants } from './unknown-grants.ts';
import { visitUses, type Whose } from './uses.ts';
import { Zone } from './zone.ts';

/**
 * The maximum rows of each list in a summary. The summary is parsed in the server's event loop, so it must stay small.
 */
export const summaryRowsMax = 2_000;

/** The percentage of requests that should get a seat at once. */
const defaultTarget = 99;

/** What a summary shows of a tally. */
export type FigureOptions = Omit<Query<'usageSummary'>, 'verb' | 'from' | 'to' | 'fewer'> & {
  /** Receives the model of demand of each floating pool that is listed. */
  readonly onModel?: (use: FeatureUse, model: Pick<DemandModel, 'outcomeWith'>) => void;
};

/** Whether the figures need the series of a tally. */
export const needsSeries = ({ feature, detail }: FigureOptions): boolean => (feature ?? detail) !== undefined;

/** Derives all figures of a summary. Call it once for a tally. */
export function figuresOf(tally: Tally, span: TimeSpan, asked: FigureOptions, terms = termsIn(tally.state)): Usage {
  const { recorded, totals } = tally;
  const { feature, features, zone = 'UTC', detail, target = defaultTarget } = asked;
  const all = rowsOf(tally);
  addUnknownGrants(tally, all);
  const nameOf = joinSpellings(totals, terms.userKey);
  for (const row of all) Object.assign(row, { owners: row.owners.map(nameOf) });
  const options = { ...asked, user: asked.user && nameOf(asked.user) };
  const names = (feature ?? features) === undefined ? undefined : new Set([feature ?? [], features ?? []].flat());
  const isWanted = ({ id }: Pick<Row, 'id'>) =>
    isAbout({ feature: id.feature, ...(id.pool && { takes: id.pool }) }, names);
  const rows = all.filter((row) => (isWanted(row) || row.members.some(isWanted)) && isListed(row));
  const listed = featuresOf(rows, tally, span, options);
  addDates(listed, tally);
  for (const [row, use] of listed) {
    if ((options.user ?? options.group) !== undefined || !hasDemandModel(row)) continue;
    const model = new DemandModel(row);
    use.sizing = sizingOf(row, model, target);
    options.onModel?.(use, model);
  }
  const wanted = [...totals.rows.values()].filter(isWanted);
  return {
    from: recorded === undefined ? null : instant(recorded.fromMs),
    to: recorded === undefined ? null : instant(recorded.toMs),
    zone,
    target,
    features: [...listed.values()].sort((a, b) => b.seatMs - a.seatMs),
    pools: poolsOf(listed, options),
    ...sharesOf(rows.filter(isWanted), options),
    denials: denialsOf(wanted, options, detail !== undefined),
    waits: longestWaits(wanted, options),
    longHolds: longHoldsOf(rows.filter(isWanted), options, zone),
    units: unitsOf(listed, options),
    ...(detail !== undefined && { incidents: [...totals.incidents.all] }),
    cut: false,
    skipped: totals.skipped,
    missing: totals.missing,
  };
}

/** Keeps the first rows of each list. */
export function cutRows(figures: Usage): Usage {
  const lists = ['features', 'pools', 'users', 'groups', 'projects', 'denials', 'units', 'longHolds'] as const;
  const long = lists.filter((name) => figures[name].length > summaryRowsMax);
  const first = Object.fromEntries(long.map((name) => [name, figures[name].slice(0, summaryRowsMax)]));
  return { ...figures, ...first, cut: long.length > 0 };
}

function featuresOf(rows: readonly Row[], { recorded }: Tally, span: TimeSpan, options: FigureOptions) {
  const listed = new Map(rows.map((row) => [row, featureUseOf(row, options)]));
  if (!needsSeries(options)) return listed;
  const { zone = 'UTC', per = 'day', feature } = options;
  const isOpen = recorded !== undefined && recorded.toMs < span.toMs;
  const calendar = new Calendar(recorded ?? { fromMs: 0, toMs: 0 }, { zone: new Zone(zone), per, isOpen });
  for (const [{ totals }, use] of listed) {
    use.periods = calendar.periodsOf(totals);
    if (feature !== undefined) use.heat = calendar.heatOf(totals);
  }
  for (const [{ pool }, { periods = [] }] of listed)
    for (const [at, { fullMs }] of ((pool && listed.get(pool)?.periods) ?? []).entries()) periods[at]!.fullMs = fullMs;
  return listed;
}

function addDates(listed: ReadonlyMap<Row, FeatureUse>, { recorded, state }: Tally): void {
  if (recorded === undefined) return;
  const expiries = expiriesOf(state.licenses, recorded.toMs);
  for (const [{ kind, level, usedMs, totals }, use] of listed) {
    const lastMs = level > 0 && kind !== 'metered' ? recorded.toMs : usedMs;
    if (lastMs > 0) use.lastUsedAt = instant(lastMs);
    if (expiries.has(totals.key)) use.expires = expiries.get(totals.key);
  }
}

/** A pool's figures are everybody's, whatever is selected. */
function poolsOf(listed: ReadonlyMap<Row, FeatureUse>, { user, group }: Whose): Usage['pools'] {
  return [...listed]
    .filter(([{ kind }]) => kind !== 'covered' && kind !== 'metered')
    .map(([row, use]) => {
      const { feature, version, licensed, fullMs, periods, heat } = use;
      const { denied } = (user ?? group) === undefined ? use : featureUseOf(row, {});
      return {
        ...{ feature, version, seats: licensed, ...peakOf(row.totals), fullMs },
        seatMs: row.totals.seatMs,
        denied: denied.capacity.times,
        ...(periods && { periods: periods.map(({ units: _units, ...period }) => period) }),
        ...(heat && { heat }),
      };
    })
    .sort((a, b) => b.seatMs - a.seatMs);
}

function unitsOf(listed: ReadonlyMap<Row, FeatureUse>, options: FigureOptions): Usage['units'] {
  return [...listed]
    .flatMap(([row, { feature, version, units }]) => {
      if (units === undefined) return [];
      return [{ feature, version, used: units.used, ...(options.detail && { byUser: unitsByUser(row, options) }) }];
    })
    .sort((a, b) => b.used - a.used);
}

/** For a user or a group, only those that are among the longest of their feature are known. */
function longestWaits(rows: readonly RowTotals[], whose: Whose): Wait[] {
  return rows
    .flatMap((row) => {
      const users = new Set<string>();
      if (row.waits.length > 0) visitUses(row, whose, ({ waits }, { user }) => waits > 0 && users.add(user));
      return row.waits.filter(({ user }) => users.has(user));
    })
    .sort((a, b) => b.waitedMs - a.waitedMs)
    .slice(0, waitsShown);
}
