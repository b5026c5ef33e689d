import { carryOutImport, type ImportPlan, planImport, type RowProblem } from '@lic/vendor/internal';
import { fileKinds } from '../../files/file-kinds.ts';
import { readBytes, subjectOf } from '../../files/read-file.ts';
import { print, printError } from '../../output/print.ts';
import { byColumn } from './customer-file/columns.ts';
import type { DateOrder } from './customer-file/last-day.ts';
import { type CustomerFile, readCustomers } from './customer-file/read-customers.ts';
import { assertNotService, openLocalOffice } from './desk.ts';
import type { SecretOptions } from './open-office.ts';
import { counted, importInJson, showImport } from './show-import.ts';

/** Options of `lic office import`. */
export interface ImportOptions extends SecretOptions {
  readonly column?: string[];
  readonly default?: string[];
  readonly dateOrder?: DateOrder;
  readonly yes?: boolean;
  readonly json?: boolean;
}

const salesPerProgressLine = 1000;

/** `lic office import FILE`. Exits with 2 if a row has a problem. */
export async function importCustomers(path: string, options: ImportOptions): Promise<number> {
  const { yes = false, json = false } = options;
  assertNotService(options.office, 'import');
  const file = await readFile(path, options);
  await using local = await openLocalOffice(options);
  // The readable rows are checked in any case, so that one run shows all problems.
  const plan = withFindingsOf(file, await planImport(local.office, file.rows));
  if (!json) showImport(plan, file);

  const isSound = plan.problems.length === 0;
  const total = plan.sales.length;
  const onProgress = (done: number): void => {
    if (done % salesPerProgressLine === 0) printError(`${done} of ${total}`);
  };
  const isWanted = yes && isSound && total > 0;
  const { imported } = isWanted
    ? await carryOutImport(local.office, plan, { by: local.clerk.name, onProgress })
    : { imported: 0 };

  if (json) print(JSON.stringify({ ok: isSound, imported, ...importInJson(plan, file) }));
  else if (!isSound)
    printError(`Nothing was imported, because the file has ${counted(plan.problems.length, 'problem')}.`);
  else if (total === 0) print('There is nothing to import.');
  else if (yes) print(`Imported ${counted(imported, 'sale')}. To list them: lic customers`);
  else print(`Nothing was changed. To import ${counted(total, 'sale')}, repeat the command with --yes.`);
  return isSound ? 0 : 2;
}

async function readFile(path: string, options: ImportOptions): Promise<CustomerFile> {
  return readCustomers(await readBytes(path, fileKinds.customers), subjectOf(path, fileKinds.customers), {
    headings: byColumn('--column', options.column),
    defaults: byColumn('--default', options.default),
    dateOrder: options.dateOrder,
  });
}

function withFindingsOf(file: CustomerFile, plan: ImportPlan): ImportPlan {
  const byLine = (a: RowProblem, b: RowProblem): number => a.line - b.line;
  return {
    ...plan,
    problems: [...file.problems, ...plan.problems].sort(byLine),
    warnings: [...file.warnings, ...plan.warnings].sort(byLine),
  };
}
