import type { RowChoice } from '@lic/http-api/internal';
import { decodeSheet } from '@lic/http-api/internal';
import { plural } from '@lic/interfaces/internal';
import { carryOutImport, type ImportPlan, planImport, type RowProblem } from '@lic/vendor/internal';
import { fileKinds } from '../../files/file-kinds.ts';
import { readBytes, subjectOf } from '../../files/read-file.ts';
import { print, printError } from '../../output/print.ts';
import { byColumn, valueMapsOf } from './customer-file/columns.ts';
import type { DateOrder } from './customer-file/last-day.ts';
import { type CustomerFile, readCustomers } from './customer-file/read-customers.ts';
import type { SecretOptions } from './open-office.ts';
import { importInJson, showImport } from './show-import.ts';
import { assertNotService, openLocalOffice } from './staff-api.ts';

/** Options of `lic office import`. */
export interface ImportOptions extends SecretOptions, RowChoice {
  readonly map?: string[];
  readonly column?: string[];
  readonly default?: string[];
  readonly dateOrder?: DateOrder;
  readonly yes?: boolean;
  readonly json?: boolean;
}

const salesPerProgressLine = 1000;
/** A file of this size has about a thousand rows, whose check takes seconds. */
const largeFileBytes = 100_000;

/** `lic office import FILE`. Exits with 2 if a row has a problem. */
export async function importCustomers(path: string, options: ImportOptions): Promise<number> {
  const { yes = false, json = false } = options;
  assertNotService(options.office, 'import');
  const bytes = await readBytes(path, fileKinds.customers);
  const isLarge = bytes.length >= largeFileBytes;
  if (isLarge) printError(`Reading ${path}`);
  await using local = await openLocalOffice(options);
  const subject = subjectOf(path, fileKinds.customers);
  const file = readCustomers(await decodeSheet(bytes, subject), subject, {
    headings: byColumn('--column', options.column),
    defaults: byColumn('--default', options.default),
    maps: valueMapsOf(options.map),
    dateOrder: options.dateOrder,
    only: options.only,
    ignore: options.ignore,
    today: local.office.store.now().slice(0, 10),
  });
  if (isLarge) printError(`Checking ${plural(file.rows.length, 'row')}`);
  // The readable rows are checked in any case, so that one run shows all problems.
  const checked = await planImport(local.office, file.rows, {
    excluded: file.excluded,
    hasFileProblems: file.problems.length > 0,
    onRead: (done) => showProgress(done, `Read ${done} of the office's customers`),
    onChecked: (done, all) => showProgress(done, `Checked ${done} of ${all} new sales`),
  });
  const plan = withFindingsOf(file, checked);
  if (!json) showImport(plan, file);

  const isSound = plan.problems.length === 0;
  const total = plan.sales.length;
  const onProgress = (done: number): void => showProgress(done, `${done} of ${total}`);
  const isWanted = yes && isSound && total > 0;
  const { imported } = isWanted
    ? await carryOutImport(local.office, plan, { by: local.clerk.name, onProgress })
    : { imported: 0 };

  if (json) print(JSON.stringify({ ok: isSound, imported, ...importInJson(plan, file) }));
  else if (!isSound)
    printError(`Nothing was imported, because the file has ${plural(plan.problems.length, 'problem')}.`);
  else if (total === 0) print('There is nothing to import.');
  else if (yes) print(`Imported ${plural(imported, 'sale')}. To list them: lic customers`);
  else print(`Nothing was changed. To import ${plural(total, 'sale')}, rerun the command with --yes.`);
  return isSound ? 0 : 2;
}

function showProgress(done: number, line: string): void {
  if (done % salesPerProgressLine === 0) printError(line);
}

function withFindingsOf(file: CustomerFile, plan: ImportPlan): ImportPlan {
  const byLine = (a: RowProblem, b: RowProblem): number => a.line - b.line;
  return {
    ...plan,
    problems: [...file.problems, ...plan.problems].sort(byLine),
    warnings: [...file.warnings, ...plan.warnings].sort(byLine),
  };
}
