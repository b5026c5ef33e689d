// Code that only the `lic` command uses. It may change in any version.

export {
  hasSurplusCells,
  isData,
  lostValue,
  type Row,
  readRows,
  refusal,
  sampleRows,
  wordOf,
} from './spreadsheet/read-rows.ts';
export { spreadsheetOf, textCell } from './spreadsheet/text-cell.ts';
