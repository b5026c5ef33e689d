import { LicError } from '@lic/interfaces';
import type { Query } from '@lic/protocol';
import type { FeatureUse, Usage } from '@lic/protocol/api';
import type { TimeSpan } from '../records/selection.ts';
import { isInScope } from '../tracking/feature-scope.ts';
import { termsIn } from '../tracking/policy-history.ts';
import { type RowTotals, type Wait, waitsShown } from '../tracking/totals.ts';
import type { Tally } from '../tracking/tracker.ts';
import { Calendar, instant } from './calendar.ts';
import { DemandModel, hasDemandModel } from './demand-model.ts';
import { expiriesOf } from './expiries.ts';
import { featureUseOf, peakOf } from './feature-rows.ts';
import { longHoldsOf } from './long-holds.ts';
import { isListed, type Row, rowsOf } from './rows.ts';
import { denialsOf, type ShareKind, shareKinds, sharesOf, unitsByUser } from './share-rows.ts';
import { sizingOf } from './sizing.ts';
import { joinSpellings } from './spellings.ts';
import { addUnknownGrants } from './unknown-grants.ts';
import { selectedUsers, type Whose } from './uses.ts';
import { Zone } from './zone.ts';

/** A summary with more periods of all its features leaves out the idle ones, so that its size follows the use. */
export const periodRowsMax = 500_000;

/** A summary with more periods in which a feature was used is refused. They take a few hundred bytes of memory each. */
export const usedPeriodsMax = 1_500_000;

/** The percentage of requests that should get a seat immediately. */
const defaultTarget = 99;

/** What a summary shows of a tally. */
export type FigureOptions = Omit<Query<'usageSummary'>, 'verb' | 'from' | 'to' | 'fewer' | 'after'> & {
  /** Selects this feature, the suites and tokens that serve it, and all features that share those. */
  readonly relatedTo?: string;
  /** Receives the model of demand of each floating pool that is listed. */
  readonly onModel?: (use: FeatureUse, model: Pick<DemandModel, 'outcomeWith'>) => void;
};

/** Whether the figures need the series of a tally. */
export const needsSeries = ({ feature, detail }: FigureOptions): boolean => (feature ?? detail) !== undefined;

/** Derives all figures of a summary. Call it once for a tally. */
export function figuresOf(tally: Tally, span: TimeSpan, asked: FigureOptions, terms = termsIn(tally.state)): Usage {
  const { recorded, totals } = tally;
  const { zone = 'UTC', detail, target = defaultTarget } = asked;
  const all = rowsOf(tally);
  addUnknownGrants(tally, all);
  const names = selectedFeatures(all, asked);
  const isWanted = ({ id }: Pick<Row, 'id'>) => isInScope(id, names);
  const rows = all.filter((row) => (isWanted(row) || row.members.some(isWanted)) && isListed(row));
  const wanted = [...totals.rows.values()].filter(isWanted);
  const shown = new Set([...wanted, ...rows.flatMap((row) => [row, ...row.members]).map((row) => row.totals)]);
  const nameOf = joinSpellings(totals, shown, terms.userKey);
  for (const row of rows) Object.assign(row, { owners: row.owners.map(nameOf) });
  const options = { ...asked, user: asked.user && nameOf(asked.user) };
  const listed = new Map(rows.map((row) => [row, featureUseOf(row, options)]));
  const omissions = needsSeries(options) && addPeriods(listed, tally, span, options);
  addDates(listed, tally);
  for (const [row, use] of listed) {
    if ((options.user ?? options.group) !== undefined || !hasDemandModel(row)) continue;
    const model = new DemandModel(row);
    use.sizing = sizingOf(row, model, target);
    options.onModel?.(use, model);
  }
  return {
    from: recorded === undefined ? null : instant(recorded.fromMs),
    to: recorded === undefined ? null : instant(recorded.toMs),
    zone,
    target,
    features: [...listed.values()].sort((a, b) => b.seatMs - a.seatMs),
    pools: poolsOf(listed, options),
    ...sharesOf(rows.filter(isWanted), options, neededShares(asked, rows)),
    denials: denialsOf(wanted, options, detail !== undefined),
    waits: longestWaits(wanted, options),
    longHolds: longHoldsOf(rows.filter(isWanted), options, zone),
    units: unitsOf(listed, options),
    ...(detail !== undefined && { incidents: [...totals.incidents.all] }),
    cut: false,
    ...omissions,
    ...(totals.names.folded.length > 0 && { folded: totals.names.folded }),
    skipped: totals.skipped,
    missing: totals.missing,
  };
}

/** Shares cost more than all other figures, so they are left out unless a list or the total of the costs needs them. */
function neededShares({ lists }: FigureOptions, rows: readonly Row[]): readonly ShareKind[] {
  const isAsked = (kind: ShareKind): boolean =>
    lists?.some((name) => name === kind || name === `costs.${kind}`) ?? true;
  // Those of projects say how much of a pool's cost belongs to the selected features.
  return shareKinds.filter((kind) => isAsked(kind) || (kind === 'projects' && rows.some(({ pool }) => pool)));
}

/** The features that a query names. Undefined selects all. */
export function namedFeatures({ feature, features, relatedTo }: FigureOptions): ReadonlySet<string> | undefined {
  if (relatedTo !== undefined) return new Set([relatedTo]);
  return (feature ?? features) === undefined ? undefined : new Set([feature ?? [], features ?? []].flat());
}

/** Undefined selects all. */
function selectedFeatures(rows: readonly Row[], asked: FigureOptions): ReadonlySet<string> | undefined {
  const { relatedTo } = asked;
  if (relatedTo === undefined) return namedFeatures(asked);
  const pools = new Set([relatedTo, ...rows.flatMap(({ id }) => (id.feature === relatedTo && id.pool?.feature) || [])]);
  return new Set([...pools, ...rows.flatMap(({ id }) => (id.pool && pools.has(id.pool.feature) ? id.feature : []))]);
}

function addPeriods(
  listed: ReadonlyMap<Row, FeatureUse>,
  { recorded }: Tally,
  span: TimeSpan,
  { zone = 'UTC', per = 'day', feature, detail }: FigureOptions,
): Pick<Usage, 'omitsIdlePeriods'> {
  const isOpen = recorded !== undefined && recorded.toMs < span.toMs;
  const calendar = new Calendar(recorded ?? { fromMs: 0, toMs: 0 }, { zone: new Zone(zone), per, isOpen });
  const which = detail === 'used' || listed.size * calendar.periods > periodRowsMax ? 'used' : 'all';
  let periods = 0;
  for (const [{ totals }, use] of listed) {
    use.periods = calendar.periodsOf(totals, which);
    periods += use.periods.length;
    if (periods > usedPeriodsMax) throw tooManyPeriods(per);
    if (feature !== undefined) use.heat = calendar.heatOf(totals);
  }
  for (const [{ members }, pool] of listed) {
    if (members.length === 0) continue;
    const fullMsIn = new Map(pool.periods?.map(({ period, fullMs }) => [period, fullMs]));
    for (const member of members)
      for (const one of listed.get(member)?.periods ?? []) one.fullMs = fullMsIn.get(one.period) ?? 0;
  }
  return which === 'used' ? { omitsIdlePeriods: true } : {};
}

function tooManyPeriods(per: string): LicError {
  const limit = usedPeriodsMax.toLocaleString('en-US');
  return new LicError(
    'BAD_MESSAGE',
    `The report would have over ${limit} rows, one for each feature and ${per} with use. Report per month or year, or select a shorter period or fewer features.`,
  );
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
      if (row.waits.length === 0) return [];
      const isSelected = selectedUsers(row, whose, ({ waits }) => waits > 0);
      return row.waits.filter(({ user }) => isSelected(user));
    })
    .sort((a, b) => b.waitedMs - a.waitedMs)
    .slice(0, waitsShown);
}
