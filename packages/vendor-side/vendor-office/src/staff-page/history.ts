import { html } from 'hono/html';
import { inWords } from '../causes/cause.ts';
import type { CustomerRecord, HistoryItem } from '../customers/customer-record.ts';
import { isUndoableBySales } from '../staff/admin-orders.ts';
import { hasRole } from '../staff/roles.ts';
import { badge, card, day, table, urlOf } from './parts.ts';
import type { Content, Visit } from './visit.ts';

type Item = Omit<HistoryItem, 'type'>;

/** The journal's reasons of the orders that the office takes back for nobody. */
const finalReasons = ['merge', 'activate', 'moveOut'];

/** A customer's history, the newest item first, with a link to undo each order that the clerk may. */
export function history(record: CustomerRecord, visit: Visit): Content {
  const items: Item[] = [...record.history];
  // The orders keep the journal's order, which their times may contradict. Only the actions are placed by time.
  for (const action of record.actions ?? []) {
    const previous = items.findLastIndex(({ at }) => Date.parse(at) <= Date.parse(action.at));
    items.splice(previous + 1, 0, action);
  }
  const rows = items.map((item) => {
    const { at, by, name, reference, note, isTakenBack } = item;
    return [
      day(at),
      by,
      [isTakenBack && [badge('undone'), ' '], itemText(item), note && html`<small>${note}</small>`],
      reference,
      name,
      undoLink(item, record, visit),
    ];
  });
  return card('History', table(['Date', 'By', 'What', 'Reference', 'Order', 'Action'], rows.reverse()));
}

/** What has happened, in the page's words. */
export function itemText({ cause, text }: Item): string {
  return cause === undefined ? text : inWords(cause, 'page');
}

function undoLink(item: Item, { customer, state, history: items }: CustomerRecord, { may, clerk }: Visit): Content {
  const { cause, key, name, isTakenBack } = item;
  if (cause?.code !== 'ordered' || key === undefined || isTakenBack || state === 'forked' || !may('issue'))
    return false;
  const { reasons } = cause.change;
  if (reasons.some((reason) => finalReasons.includes(reason))) return false;
  if (!hasRole(clerk, 'admin') && !reasons.every(isUndoableBySales)) return false;
  // Nothing is left of the orders before a cancellation.
  if (state === 'cancelled' && item !== items.findLast(({ type }) => type === 'license')) return false;
  const url = urlOf('order', { kind: 'undo', customer, undo: key });
  return html`<a class="button" href="${url}" aria-label="Undo ${name}">Undo</a>`;
}
