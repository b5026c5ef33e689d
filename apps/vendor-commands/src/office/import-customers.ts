import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readBytes, subjectOf } from '@lic/common/src/files/read-file.ts';
import { print, printError } from '@lic/common/src/output/print.ts';
import type { RowChoice } from '@lic/http-api/internal';
import { decodeSheet } from '@lic/http-api/internal';
import { plural } from '@lic/runtime/internal/text';
import type { Office } from '@lic/vendor';
import {
  carryOutImport,
  type ImportPlan,
  type KeyChoices,
  type NewKey,
  newKeysOf,
  planImport,
  type RowProblem,
} from '@lic/vendor/internal';
import { byColumn, valueMapsOf } from './customer-file/columns.ts';
import type { DateOrder } from './customer-file/last-day.ts';
import { type CustomerFile, readCustomers } from './customer-file/read-customers.ts';
import { defaultNewKeysPath, NewKeysFile } from './new-keys-file.ts';
import type { SecretOptions } from './open-office.ts';
import { importInJson, replacedIn, showImport, showNewKeys } from './show-import.ts';
import { assertNotService, openLocalOffice } from './staff-api.ts';

/** Options of `lic office import`. */
export interface ImportOptions extends SecretOptions, RowChoice, KeyChoices {
  readonly map?: string[];
  readonly column?: string[];
  readonly default?: string[];
  readonly dateOrder?: DateOrder;
  readonly newKeys?: string;
  readonly yes?: boolean;
  readonly json?: boolean;
}

const nothingToImport = 'There is nothing to import.';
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
    shortKeys: options.shortKeys,
    replaceImported: options.replaceImported,
    excluded: file.excluded,
    hasFileProblems: file.problems.length > 0,
    onRead: (done) => showProgress(done, `Read ${done} of the office's customers`),
    onChecked: (done, all) => showProgress(done, `Checked ${done} of ${all} new sales`),
  });
  const plan = withFindingsOf(file, checked);
  if (!json) showImport(plan, file);

  const isSound = plan.problems.length === 0;
  const target = { office: local.office, by: local.clerk.name, keysPath: options.newKeys ?? defaultNewKeysPath(path) };
  const { imported, written }: Outcome = yes && isSound ? await carryOut(plan, target) : { imported: 0 };

  if (json) {
    const newKeys = written && { file: written.path, count: written.keys.length };
    print(JSON.stringify({ ok: isSound, imported, newKeys, ...importInJson(plan, file) }));
    return isSound ? 0 : 2;
  }
  if (!isSound) {
    printError(`Nothing was imported, because the file has ${plural(plan.problems.length, 'problem')}.`);
    return 2;
  }
  print(yes ? resultOf(plan, imported) : previewOf(plan));
  if (written !== undefined) showNewKeys(written.keys, written.path, plan);
  return 0;
}

interface Target {
  readonly office: Office;
  readonly by: string;
  readonly keysPath: string;
}

interface Outcome {
  readonly imported: number;
  readonly written?: { readonly path: string; readonly keys: readonly NewKey[] };
}

/** The keys are written last, so that the file has only valid ones. A repeat writes those that a crash has left out. */
async function carryOut(plan: ImportPlan, { office, by, keysPath }: Target): Promise<Outcome> {
  const sales = [...plan.sales, ...plan.existing];
  const keysFile = sales.some(({ keyFate }) => keyFate !== 'keep') ? await NewKeysFile.at(keysPath) : undefined;
  const isReplacing = replacedIn(sales).length > 0;
  if (isReplacing) await keysFile?.reserve();

  const onProgress = (done: number): void => showProgress(done, `${done} of ${plan.sales.length}`);
  const hasChanges = isReplacing || plan.sales.length > 0;
  const { imported } = hasChanges ? await carryOutImport(office, plan, { by, onProgress }) : { imported: 0 };
  if (keysFile === undefined) return { imported };
  const keys = await keysFile.add(await newKeysOf(office, sales));
  return keys.length === 0 ? { imported } : { imported, written: { path: keysFile.path, keys } };
}

function resultOf({ sales, existing }: ImportPlan, imported: number): string {
  const replaced = replacedIn(existing).length;
  const sentences: string[] = [];
  if (replaced > 0) sentences.push(`Replaced ${plural(replaced, 'key')} from earlier imports.`);
  if (sales.length > 0) sentences.push(`Imported ${plural(imported, 'sale')}. To list them: lic customers`);
  return sentences.join(' ') || nothingToImport;
}

function previewOf({ sales, existing }: ImportPlan): string {
  const replaced = replacedIn(existing).length;
  const steps: string[] = [];
  if (sales.length > 0) steps.push(`import ${plural(sales.length, 'sale')}`);
  if (replaced > 0) steps.push(`replace ${plural(replaced, 'key')} from earlier imports`);
  if (steps.length === 0) return nothingToImport;
  return `Nothing was changed. To ${steps.join(' and ')}, rerun the command with --yes.`;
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
