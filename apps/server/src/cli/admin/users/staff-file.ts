import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readBytes, subjectOf } from '@lic/common/src/files/read-file.ts';
import { plain, printError } from '@lic/common/src/output/print.ts';
import { markedColumnText } from '@lic/common/src/system/marked-columns.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { RowChoice } from '@lic/http-api/internal';
import { decodeSheet, readStaffList } from '@lic/http-api/internal/users';
import { plural } from '@lic/runtime/internal/text';
import { warn } from './user-requests.ts';

/** One wrong column may cause a warning for each row. */
const warningsShownMax = 10;

/** The options that say how to read a list of staff. */
export interface StaffOptions extends RowChoice {
  readonly column?: string;
}

/** Refuses these options in a command that lacks `listOption`, and so has no list. */
export function assertNoStaffOptions(options: StaffOptions, listOption: string): void {
  const given = (['column', 'only', 'ignore'] as const).find((name) => options[name] !== undefined);
  if (given !== undefined) throw usageError(`--${given} needs ${listOption}.`);
}

/** Reads the names in a list of staff, and says on standard error how it was understood. */
export async function readStaffFile(
  path: string,
  { column, only, ignore }: StaffOptions,
  marked: 'skip' | 'keep',
): Promise<readonly string[]> {
  const bytes = await readBytes(path, fileKinds.staff);
  const subject = subjectOf(path, fileKinds.staff);
  const list = readStaffList(await decodeSheet(bytes, subject), { subject, column, only, ignore });
  const { names, heading, warnings, markedRows } = list;
  const place = heading === undefined ? `, beginning with "${names[0]}"` : ` in the column "${heading}"`;
  printError(plain(`${path} has ${plural(names.length, 'name')}${place}.`));
  for (const exclusion of list.exclusions) printError(plain(exclusion));
  for (const warning of warnings.slice(0, warningsShownMax)) warn(warning);
  if (warnings.length > warningsShownMax) warn(`Only ${warningsShownMax} of ${warnings.length} warnings are shown.`);
  for (const one of list.markedColumns) warn(markedColumnText(one));
  if (markedRows.length > 0)
    printError(
      marked === 'skip'
        ? 'These rows are marked as inactive and were skipped:'
        : 'These rows are marked as inactive, but the users still count as staff and keep their keys:',
    );
  for (const row of markedRows) printError(`  ${plain(row)}`);
  return marked === 'skip' ? list.unmarkedNames : names;
}
