import type { SummaryTable } from '@lic/protocol';
import type { FeatureUse, Usage, UsageCurve } from '@lic/protocol/api';
import type { Costs } from '@lic/protocol/internal/api';
import { type CsvValue, csvRow, spreadsheetOf } from '@lic/text/internal/csv';

type Row = Readonly<Record<string, CsvValue | object>>;

interface Table {
  /** New columns are added at the end. */
  readonly columns: string;
  rows(usage: Usage): readonly Row[];
}

/** Selects the rows in which a column has this value, before any quoting. An empty value selects empty cells. */
export interface Condition {
  readonly column: string;
  readonly value: string;
}

const weekdays = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];
const use = 'peak peakAt fullMs seatMs denied';

/** A column whose name ends in `Hours` shows the field that ends in `Ms`. */
const tables: Readonly<Record<SummaryTable, Table>> = {
  features: {
    columns: `feature version kind pool licensed peak peakAt level95 level99 busyHours fullHours seatHours units users grants owners idleOwners waits waitedHours deniedCapacity deniedPolicy deniedOther peopleShort action recommended change reason advice currency cost unusedCost changePerYear decision due expires evidenceDays lastUsedAt target servedPercent peopleHelped avoidedHours costPerPerson costPerHour recommendedLow recommendedHigh`,
    rows: featureRows,
  },
  pools: { columns: `feature version seats ${use} fullHours seatHours`, rows: ({ pools }) => pools },
  periods: {
    columns: `feature version period ${use} fullHours seatHours licensed units pool poolVersion`,
    rows: (usage) =>
      usage.features.flatMap(({ periods = [], feature, version, pool }) =>
        periods.map((one) => ({ feature, version, pool: pool?.feature, poolVersion: pool?.version, ...one })),
      ),
  },
  heat: {
    columns: 'feature version weekday hour mean peak pool poolVersion',
    rows: (usage) => usage.features.flatMap(hoursOf),
  },
  users: {
    columns: 'feature user hosts grants seatMs longestMs seatHours longestHours units pool',
    rows: ({ users }) => users,
  },
  groups: { columns: 'feature group users grants seatHours units pool', rows: ({ groups }) => groups },
  projects: { columns: 'feature project users grants seatMs seatHours units pool', rows: ({ projects }) => projects },
  groupCosts: { columns: 'group feature part cost currency', rows: ({ costs }) => costRows(costs, 'group') },
  projectCosts: { columns: 'project feature part cost currency', rows: ({ costs }) => costRows(costs, 'project') },
  denials: { columns: 'feature code times users cause', rows: ({ denials }) => denials },
  waits: { columns: 'feature count user host since waitedMs outcome waitedHours', rows: ({ waits }) => waits },
  units: { columns: 'feature version used', rows: ({ units }) => units },
  longHolds: {
    columns: 'user feature version pool kind blocked holds overnight longestHours lastAt rule',
    rows: ({ longHolds }) => longHolds,
  },
};

/** The names of a table's columns, in their order. */
export const summaryColumns = (table: SummaryTable): string[] => tables[table].columns.split(' ');

/** The lines of a table, the header first. It begins with a byte order mark, which Excel needs to recognise UTF-8. */
export function summaryLines(usage: Usage, table: SummaryTable, conditions: readonly Condition[] = []): string[] {
  const isSelected = (row: Row) => conditions.every(({ column, value }) => String(cellOf(row, column) ?? '') === value);
  return linesOf(summaryColumns(table), tables[table].rows(usage).filter(isSelected));
}

/** One table of a summary as CSV, with a byte order mark. */
export const summaryCsv = (usage: Usage, table: SummaryTable): string => summaryLines(usage, table).join('');

/** A curve as CSV, with a byte order mark. Each step of each version is a row. */
export function curveCsv({ from, stepMs, curves }: UsageCurve): string {
  const series = ['peak', 'mean', 'licensed', 'queued', 'denied', 'units'] as const;
  const rows = curves.flatMap((curve) =>
    curve.peak.map((_, step) => ({
      ...curve,
      ...Object.fromEntries(series.map((name) => [name, curve[name][step]])),
      at: new Date(Date.parse(from) + step * stepMs).toISOString(),
    })),
  );
  return linesOf(['feature', 'version', 'pool', 'at', ...series], rows).join('');
}

function linesOf(columns: readonly string[], rows: readonly Row[]): string[] {
  const lineOf = (row: Row) => csvRow(columns.map((column) => cellOf(row, column)));
  return [spreadsheetOf([columns]), ...rows.map(lineOf)];
}

function cellOf(row: Row, column: string): CsvValue {
  const isHours = column.endsWith('Hours');
  const value = row[isHours ? column.replace(/Hours$/, 'Ms') : column];
  if (typeof value !== 'number') return typeof value === 'object' ? undefined : value;
  if (isHours) return Math.round(value / 360) / 10_000;
  return column.endsWith('Ms') ? Math.round(value) : value;
}

const amountOf = (cents: number | undefined) => (cents === undefined ? undefined : cents / 100);

function featureRows({ features, costs }: Usage): Row[] {
  const priced = new Map(costs?.features.map((cost) => [`${cost.feature} ${cost.version}`, cost]));
  return features.map(({ pool, named, units, waited, denied, advice, sizing, ...row }) => {
    const cost = pool === undefined ? priced.get(`${row.feature} ${row.version}`) : undefined;
    return {
      ...row,
      ...advice,
      pool: pool?.feature,
      units: units?.used,
      owners: named?.owners,
      idleOwners: named?.idle,
      waits: waited.times,
      waitedMs: waited.ms,
      deniedCapacity: denied.capacity.times,
      deniedPolicy: denied.policy.times,
      deniedOther: denied.other.times,
      advice: advice?.text,
      currency: cost && costs?.currency,
      cost: amountOf(cost?.cents),
      unusedCost: amountOf(cost?.unusedCents),
      changePerYear: amountOf(advice?.centsPerYear),
      target: sizing?.target,
      servedPercent: sizing?.present.servedPercent,
      peopleHelped: advice?.gain?.people,
      avoidedMs: advice?.gain?.waitedMs,
      costPerPerson: amountOf(advice?.gain?.centsPerPerson),
      costPerHour: amountOf(advice?.gain?.centsPerHour),
      recommendedLow: advice?.range?.low,
      recommendedHigh: advice?.range?.high,
    };
  });
}

/** The column `cost` adds up to the total, since the unused parts have rows too. */
function costRows(costs: Costs | undefined, payer: 'group' | 'project'): Row[] {
  if (costs === undefined) return [];
  const used = costs[`${payer}s`].flatMap(({ name, features }) =>
    features.map(({ feature, cents }) => ({ [payer]: name, feature, part: 'used', cost: amountOf(cents) })),
  );
  const unused = costs.features
    .filter(({ unusedCents }) => unusedCents > 0)
    .map(({ feature, unusedCents }) => ({ feature, part: 'unused', cost: amountOf(unusedCents) }));
  return [...used, ...unused].map((row) => ({ ...row, currency: costs.currency }));
}

function hoursOf({ feature, version, pool, heat }: FeatureUse): Row[] {
  return (heat?.mean ?? []).flatMap((hours, day) =>
    hours.map((mean, hour) => ({
      feature,
      version,
      weekday: weekdays[day],
      hour,
      mean,
      peak: heat?.peak[day]?.[hour],
      pool: pool?.feature,
      poolVersion: pool?.version,
    })),
  );
}
