import { readStaffList } from '@lic/http-api/users';
import { fileKinds } from '../../../files/file-kinds.ts';
import { readBytes, subjectOf } from '../../../files/read-file.ts';
import { plain, printError } from '../../../output/print.ts';
import { warn } from './user-requests.ts';

/** One wrong column may cause a warning for each row. */
const warningsShownMax = 10;

/** Reads the names in a list of staff, and says on standard error how it was understood. */
export async function readStaffFile(path: string, column: string | undefined): Promise<readonly string[]> {
  const bytes = await readBytes(path, fileKinds.staff);
  const { names, heading, warnings } = readStaffList(bytes, { subject: subjectOf(path, fileKinds.staff), column });
  const place = heading === undefined ? `, beginning with "${names[0]}"` : ` in the column "${heading}"`;
  printError(plain(`${path} has ${names.length} name${names.length === 1 ? '' : 's'}${place}.`));
  for (const warning of warnings.slice(0, warningsShownMax)) warn(warning);
  if (warnings.length > warningsShownMax) warn(`Only ${warningsShownMax} of ${warnings.length} warnings are shown.`);
  return names;
}
