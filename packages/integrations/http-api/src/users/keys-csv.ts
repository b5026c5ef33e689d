import { spreadsheetOf } from '@lic/text/internal/csv';
import type { NewKey } from './issue-keys.ts';

/** Names and their keys for a spreadsheet. */
export function keysCsv(keys: readonly Pick<NewKey, 'name' | 'text'>[]): string {
  return spreadsheetOf([['name', 'key'], ...keys.map(({ name, text }) => [{ verbatim: name }, text])]);
}
