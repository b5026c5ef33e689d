// Code that only the `lic` command uses. It may change in any version.

export type { Failure, Me, Outcome, StatusEvent } from './answers.ts';
export { chooseRows, type MarkedColumn, type RowChoice } from './spreadsheet/choose-rows.ts';
export {
  decodeSheet,
  hasSurplusCells,
  isData,
  looksLikeTotal,
  lostValue,
  nullValue,
  type Row,
  readRows,
  refusal,
  sampleRows,
  shortLastRow,
  wordOf,
} from './spreadsheet/read-rows.ts';
