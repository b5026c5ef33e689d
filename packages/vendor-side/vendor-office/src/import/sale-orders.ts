// From a sale's rows to ordinary orders, and from those to the journal's entries. All functions are pure.
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { Catalog } from '../input/catalog.ts';
import { checkOrder, type Order } from '../input/order.ts';
import { planIssue } from '../issuing/plan-issue.ts';
import { type Author, type JournalEntry, withAuthor } from '../journal/entries.ts';
import { keyOf } from '../journal/forks.ts';
import { importPrefix, importReason } from '../journal/imports.ts';
import { journalOf } from '../journal/journal.ts';
import { asStored, withEntries } from '../journal/with-entries.ts';
import type { CustomerRow } from './customer-row.ts';
import type { Findings } from './findings.ts';
import { groupsOf, type ListedSale } from './listed-sales.ts';

/** The file does not say when a period was billed. With this instant, each invoice and each end of a shop outranks it. */
const billedAt = '1970-01-01T00:00:00Z';

/** The orders that record a sale: the sale itself, and an add-on for each further last day. */
interface SaleOrders {
  readonly orders: readonly Order[];
  /** The day on which the orders are planned. The office sells no past term, so an expired sale has its last day. */
  readonly firstDay: Day;
}

const lastDayOf = ({ until }: CustomerRow): Day => dayOf(until ?? undefined);

/** Turns a sale's rows into orders. */
export function ordersOf(sale: ListedSale & Pick<Order, 'customer'>, today: Day, findings: Findings): SaleOrders {
  const { customer, kind } = sale;
  const main = mainRows(sale);
  const lastDay = Math.max(...main.map(lastDayOf));
  const firstDay = Math.min(today, lastDay);
  const others = sale.rows.filter((row) => !main.includes(row));
  for (const row of others) checkOtherRow(row, firstDay, findings);
  const added = others.filter((row) => lastDayOf(row) >= firstDay);

  const kept = [...main, ...added];
  warnOfSums(kept, findings);
  const machines = kind === 'desktops' ? desktopsIn(kept, findings) : undefined;
  const products = productsIn(main);
  const term = lastDay === Infinity ? 'permanent' : dateOf(lastDay);
  const goods: Partial<Order> =
    sale.subscription === undefined
      ? { products, for: term }
      : { period: { type: 'paid', products, machines, from: dateOf(firstDay), until: term, at: billedAt } };
  const names = { customer, licensee: sale.licensee, reference: importPrefix + sale.name };
  const addOns = groupsOf(added, lastDayOf).map(
    (rows): Order => ({ customer, add: productsIn(rows), for: rows[0].until ?? 'permanent' }),
  );
  return { orders: [{ ...names, ...goods, sale: true, machines, hosted: kind === 'hosted' }, ...addOns], firstDay };
}

/** The rows that a renewal continues: those that end last, and for a subscriber only the subscription's. */
function mainRows({ rows, subscription }: ListedSale): readonly CustomerRow[] {
  const rented = rows.filter((row) => row.until !== null && row.subscription === subscription);
  const lastDay = Math.max(...rented.map(lastDayOf));
  return rented.length === 0 ? rows : rented.filter((row) => lastDayOf(row) === lastDay);
}

function checkOtherRow(row: CustomerRow, firstDay: Day, findings: Findings): void {
  if (lastDayOf(row) < firstDay)
    findings.warn(
      row,
      'ROW_ENDED',
      'The row is skipped because its term has expired and another row of the same sale has a later term.',
    );
  else if (row.subscription !== undefined)
    findings.refuse(
      row,
      'SUBSCRIPTION_INVALID',
      'Another row of this subscription has a later end date, but a billing period can have only one end date. Give the rows the same end date.',
    );
  else if (row.until !== null)
    findings.warn(
      row,
      'ROW_NOT_RENEWED',
      'The row is imported as an add-on with its own expiry date. Renewing the license will not extend the add-on.',
    );
}

/** A file may list one purchase twice, or list a term beside its early renewal. */
function warnOfSums(rows: readonly CustomerRow[], findings: Findings): void {
  for (const [first, ...more] of groupsOf(rows, ({ product }) => product))
    for (const row of more)
      findings.warn(
        row,
        'ROWS_ADD_UP',
        `Row ${first.line} has the same product in this sale, so the seats in both rows are added together.`,
      );
}

function seatsIn(rows: readonly CustomerRow[]): number {
  return rows.reduce((sum, { seats }) => sum + seats, 0);
}

/** The seats of a sale for desktops count machines, and each machine gets each product once. */
function productsIn(rows: readonly CustomerRow[]): Record<string, number> {
  const groups = groupsOf(rows, ({ product }) => product);
  return Object.fromEntries(
    groups.map((group) => [group[0].product, group[0].kind === 'desktops' ? 1 : seatsIn(group)]),
  );
}

function desktopsIn(rows: readonly CustomerRow[], findings: Findings): number {
  const groups = groupsOf(rows, ({ product }) => product);
  const machines = Math.max(...groups.map(seatsIn));
  for (const group of groups) {
    const [first] = group;
    const odd = seatsIn(group) < machines ? first : group.find(({ until }) => until !== first.until);
    if (odd === undefined) continue;
    const message = `All ${machines} desktops that share a key must have the same products for the same term, but this row, which covers ${odd.seats} of those desktops, differs from the others. Make the rows match, or give this row a different key.`;
    findings.refuse(odd, 'DESKTOPS_DIFFER', message);
  }
  return machines;
}

/** Plans a new customer's orders. The entries include all editions that they hold. Throws as `planIssue` does. */
export function draftEntries(
  { orders, firstDay }: SaleOrders,
  catalog: Catalog,
): { drafts: JournalEntry[]; warnings: string[] } {
  const state = { catalog, issued: [], older: [], at: `${dateOf(firstDay)}T00:00:00Z` };
  const drafts: JournalEntry[] = [];
  const warnings = new Set<string>();
  for (const order of orders) {
    const journal = withEntries(journalOf([]), drafts);
    const { plan, entry, otherEntries } = planIssue(checkOrder(order), { ...state, journal });
    drafts.push(...otherEntries, { ...entry, reasons: [...entry.reasons, importReason], keyId: '', signed: [] });
    for (const warning of [...plan.warnings, ...(plan.cautions ?? [])]) warnings.add(warning);
  }
  return { drafts, warnings: [...warnings] };
}

/** Gives drafts their time and author. Both are part of an order's key, by which the next order follows it. */
export function finalEntries(
  drafts: readonly JournalEntry[],
  { at, by }: Author & { readonly at: string },
): JournalEntry[] {
  let follows: string[] = [];
  return drafts.map((draft) => {
    if (draft.type !== 'license') return { ...draft, at };
    const entry = asStored(withAuthor({ ...draft, at, follows }, { by }));
    follows = [keyOf(entry)];
    return entry;
  });
}
