/**
 * Reads, summarizes and exports the usage record that license servers write. This entry point does no I/O;
 * `@lic/usage/node` reads files.
 *
 * @packageDocumentation
 */

export type { SummaryTable } from '@lic/protocol';
export { recordCsvHeader, recordCsvLine } from './csv/record-csv.ts';
export { curveCsv, summaryCsv } from './csv/summary-csv.ts';
export { CapacityReport } from './queries/capacity-report.ts';
export { EstimateJobs } from './queries/estimate-jobs.ts';
export { TablePages } from './queries/table-pages.ts';
export type {
  CurveQuery,
  EstimateQuery,
  RecordContext,
  RecordedUsers,
  SummaryQuery,
  TableQuery,
  UsageReader,
  UserQuery,
  UsersQuery,
} from './queries/usage-reader.ts';
export { type AdminAction, adminActionOf } from './records/admin-actions.ts';
export { createMask, type UnchainedRecord } from './records/mask.ts';
export { isSelected, type RecordSelection, type TimeSpan } from './records/selection.ts';
export { advise } from './renewal/advise.ts';
export type { DatedUnits, PricedPast } from './renewal/priced-past.ts';
export { type StatementFigures, type StatementQuery, statementFigures } from './statement/statement-figures.ts';
export {
  type DenialTotal,
  type HolderUse,
  type SeatUse,
  type SummaryOptions,
  type UnitsUsed,
  UsageReport,
  type UsageSummary,
} from './summary/usage-summary.ts';
export { IncidentCount, type Incidents } from './tracking/incidents.ts';
export type { PriceChange, PriceHistory } from './tracking/price-history.ts';
export type { Wait } from './tracking/totals.ts';
export type { InForce } from './tracking/tracker-state.ts';
