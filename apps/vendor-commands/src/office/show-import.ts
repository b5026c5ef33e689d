import { plain, print, printError, printTable, style } from '@lic/common/src/output/print.ts';
import { plural, pluralForm } from '@lic/runtime/internal/text';
import { groupsOf, type ImportPlan, type NewKey, type RowProblem } from '@lic/vendor/internal';
import { quotedList } from './customer-file/columns.ts';
import type { CustomerFile } from './customer-file/read-customers.ts';

type Sale = ImportPlan['existing'][number];

/** A file has thousands of rows, and one wrong column is a problem in each. So a list ends after this many items. */
const shownMax = 10;
/** Each of these findings needs a decision about one customer, so their lists are never shortened. */
const shownInFull = new Set(['SALE_DIFFERS', 'KEY_STILL_WORKS']);

/** Prints what an import would do. The problems come last, where they stay on the screen. */
export function showImport(plan: ImportPlan, { ignoredColumns, exclusions }: CustomerFile): void {
  if (plan.problems.length === 0) showSales(plan);
  for (const exclusion of exclusions) printError(`${plain(exclusion)}\n`);
  if (ignoredColumns.length > 0)
    printError(`Ignored columns: ${plain(quotedList(ignoredColumns))}. To import one, specify it with --column.\n`);
  showFindings(style('yellow', 'Warnings:', process.stderr), plan.warnings);
  showFindings(style('red', 'Problems:', process.stderr), plan.problems);
}

/** The whole plan without its keys. */
export function importInJson(
  { sales, existing, problems, warnings }: ImportPlan,
  { ignoredColumns, excluded, exclusions }: CustomerFile,
): object {
  return {
    sales: sales.map((sale) => ({ ...saleInJson(sale), isExpired: sale.isExpired })),
    existing: existing.map(saleInJson),
    problems,
    warnings,
    ignoredColumns,
    excludedRows: excluded.map(({ line }) => line),
    exclusions,
  };
}

function saleInJson({ customer, name, licensee, kind, keyFate, rows }: Sale) {
  const goods = rows.map(({ line, product, seats, until }) => ({ line, product, seats, until }));
  return { customer, nameInFile: name, licensee, kind, keyFate, rows: goods };
}

function showSales({ sales, existing, warnings }: ImportPlan): void {
  if (sales.length > 0) {
    const rows = sales.flatMap(tableRowsOf);
    printTable(
      ['ROW', 'CUSTOMER', 'LICENSEE', 'KIND', 'PRODUCT', 'SEATS', 'UNTIL'],
      rows.slice(0, shownMax),
      new Set([0, 5]),
    );
    if (rows.length > shownMax) print(`… and ${plural(rows.length - shownMax, 'more row')}; use --json to list all.`);
    const expired = sales.filter(({ isExpired }) => isExpired).length;
    const subscribed = sales.filter(({ subscription }) => subscription !== undefined).length;
    const keyed = sales.filter(({ oldKey, keyFate }) => oldKey !== undefined && keyFate === 'keep').length;
    print(
      `\n${plural(sales.length, 'new sale')}: ${keyed} with an old key, ${subscribed} with a subscription, ${expired} expired.\n`,
    );
  }
  showReplaced(sales, 'will get a new key, because the old one could be guessed');
  showReplaced(existing, 'from earlier imports will get a new key, and the present keys will stop working');
  if (existing.length === 0) return;
  const names = shortList(existing.map(({ customer }) => customer));
  print(`The office already has ${plural(existing.length, 'sale')} from the file, which will be skipped: ${names}.\n`);
  const differing = warnings.filter(({ code }) => code === 'SALE_DIFFERS').length;
  if (differing > 0) print(`The file differs from the office in ${differing} of these sales. See the warnings.\n`);
}

/** The sales that this import gives a new key in place of their old one. */
export function replacedIn(sales: readonly Sale[]): Sale[] {
  return sales.filter(({ keyFate }) => keyFate === 'replace');
}

function showReplaced(sales: readonly Sale[], fact: string): void {
  const lines = replacedIn(sales).map(({ line }) => line);
  if (lines.length > 0)
    print(`${plural(lines.length, 'sale')} ${fact}: ${pluralForm(lines.length, 'row')} ${shortList(lines)}.\n`);
}

/** Says where the new keys are, and which of them need more than a mail merge. */
export function showNewKeys(keys: readonly NewKey[], path: string, { sales, existing }: ImportPlan): void {
  print(plain(`Wrote ${plural(keys.length, 'new key')} to ${path}. Send each customer the key in new_key.`));
  const replacedNow = new Set(replacedIn([...sales, ...existing]).map(({ customer }) => customer));
  const earlier = keys.filter(({ customer }) => !replacedNow.has(customer)).length;
  if (earlier > 0)
    print(`An earlier run issued ${earlier} of them. If you have already sent those, filter by issued_at.`);
  const unreachable = keys.filter(({ email }) => email === undefined).length;
  if (unreachable > 0) print(`The e-mail address is missing in ${plural(unreachable, 'row')}.`);
}

function tableRowsOf({ customer, licensee, kind, rows }: Sale): string[][] {
  return rows.map(({ line, product, seats, until }) =>
    [line, customer, licensee, kind, product, seats, until ?? 'permanent'].map((cell) => plain(String(cell))),
  );
}

/** Rows with the same message share a line, and no frequent kind of finding hides a rare one. */
function showFindings(title: string, findings: readonly RowProblem[]): void {
  if (findings.length === 0) return;
  printError(title);
  for (const similar of groupsOf(findings, ({ code, column }) => `${code} ${column}`)) {
    const groups = groupsOf(similar, ({ message }) => message);
    const shown = shownInFull.has(similar[0].code) ? groups.length : shownMax;
    for (const group of groups.slice(0, shown)) {
      const [{ column, message, code }] = group;
      const rows = `${pluralForm(group.length, 'Row')} ${shortList(group.map(({ line }) => line))}`;
      const place = column === undefined ? rows : `${rows} (${column})`;
      printError(plain(`  ${place}: ${message} [${code}]`));
    }
    const hidden = groups.slice(shown).flat().length;
    if (hidden > 0) printError(`  … and ${hidden} more of this kind; use --json to list all.`);
  }
  printError('');
}

function shortList(items: readonly (string | number)[]): string {
  const shown = items.slice(0, shownMax).join(', ');
  return items.length > shownMax ? `${shown} and ${items.length - shownMax} more` : shown;
}
