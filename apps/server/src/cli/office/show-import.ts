import { plural, pluralForm } from '@lic/interfaces/internal';
import { groupsOf, type ImportPlan, type RowProblem } from '@lic/vendor/internal';
import { plain, print, printError, printTable, style } from '../../output/print.ts';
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
) {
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

function saleInJson({ customer, name, licensee, kind, rows }: Sale) {
  const goods = rows.map(({ line, product, seats, until }) => ({ line, product, seats, until }));
  return { customer, nameInFile: name, licensee, kind, rows: goods };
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
    const keyed = sales.filter(({ oldKey }) => oldKey !== undefined).length;
    print(
      `\n${plural(sales.length, 'new sale')}: ${keyed} with an old key, ${subscribed} with a subscription, ${expired} expired.\n`,
    );
  }
  if (existing.length === 0) return;
  const names = shortList(existing.map(({ customer }) => customer));
  print(`The office already has ${plural(existing.length, 'sale')} from the file, which will be skipped: ${names}.\n`);
  const differing = warnings.filter(({ code }) => code === 'SALE_DIFFERS').length;
  if (differing > 0) print(`The file differs from the office in ${differing} of these sales. See the warnings.\n`);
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
