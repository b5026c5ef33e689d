import { html } from 'hono/html';
import type { Customer } from '../customers/customer-list.ts';
import type { Found, Match } from '../lookup/search.ts';
import { badge, card, customerLink, day, notice, products, table, urlOf } from './parts.ts';
import type { ViewStates } from './view-states.ts';
import type { Content, View, ViewState, Visit } from './visit.ts';

/** A shorter part of a license key leaves too much to guess. */
const keyPartCharsMin = 15;

/** What the URL of a search may hold: its text, or only its result if that text may be a license key. */
export async function searchState({ call, fields: { text = '' } }: Visit, states: ViewStates): Promise<ViewState> {
  const isKey = await states.hasKey([text]);
  const mayBeMistypedKey = text.length >= keyPartCharsMin && /\d/.test(text);
  if (!isKey && !mayBeMistypedKey) return { fields: { text } };

  const { matches } = await call('search', { text });
  // A mistyped key finds nobody, so this text is a name, an address or a reference.
  if (!isKey && matches.length > 0) return { fields: { text } };
  return { fields: {}, found: matches.map(({ customer, matched }) => ({ customer, matched })) };
}

/** Lists the customers who match a text, or who were found by one that the URL does not hold. */
export async function find(visit: Visit): Promise<View> {
  const { text = '' } = visit.fields;
  const { matches, isCut } = await resultOf(text, visit);
  const rows = matches.map((one) => [named(one), badge(one.state), day(one.until), one.matched]);
  const found =
    table(['Customer', 'State', 'Until', 'Found by'], rows) || html`<p>No customer matches this search.</p>`;
  const more = isCut && notice('info', 'Not all matching customers are shown. Use a more specific search.');
  return { title: 'Find', searched: text, body: [more, card('Customers', found)] };
}

async function resultOf(text: string, { call, found }: Visit): Promise<Found> {
  if (found === undefined) return call('search', { text });
  const matches: Match[] = [];
  for (const { customer, matched } of found) {
    const { licensee, state, until } = (await call('customer', { customer })).record;
    matches.push({ customer, licensee, state, until, matched });
  }
  return { matches, isCut: false };
}

/** Lists all customers by name, a page at a time. */
export async function allCustomers({ call, fields }: Visit): Promise<View> {
  const asked = /^[1-9]\d{0,8}$/.test(fields['page'] ?? '') ? Number(fields['page']) : 1;
  const { customers, count, page, pages } = await call('customerPage', { page: asked });
  const rows = customers.map((one) => [named(one), badge(one.state), day(one.until), products(one)]);
  const link = (label: string, target: number): Content =>
    target !== page && html`<a class="button" href="${urlOf('customers', { page: String(target) })}">${label}</a>`;
  const pager = html`<div class="row">${link('First', 1)}${link('Previous', Math.max(1, page - 1))}
    <span>Page ${page} of ${pages}</span>${link('Next', Math.min(pages, page + 1))}${link('Last', pages)}</div>`;
  return {
    title: 'Customers',
    detail: html`<small>${count} in all</small>`,
    body: card(
      'By name',
      table(['Customer', 'State', 'Until', 'Products'], rows) || html`<p>There are no customers yet.</p>`,
      pages > 1 && pager,
    ),
  };
}

function named({ customer, licensee }: Pick<Customer, 'customer' | 'licensee'>): Content {
  return [customerLink(customer, licensee), licensee !== customer && html`<small>${customer}</small>`];
}
