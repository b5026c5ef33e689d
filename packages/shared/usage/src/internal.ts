// Code that only lic's own packages use. It may change in any version.

export { recordCsvColumns } from './csv/record-csv.ts';
export { summaryColumns } from './csv/summary-csv.ts';
export { spanOf, Zone } from './figures/zone.ts';
export { filesOf } from './node/record-files.ts';
export { adviceReasons } from './renewal/recommend.ts';
export { usageSummaryOf } from './summary/usage-summary.ts';
export { HeldBack, SecondPassNeeded } from './time/held-back.ts';
export { gapMsOf, type Shift } from './time/shifts.ts';
