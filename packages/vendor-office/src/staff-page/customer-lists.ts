import { html } from 'hono/html';
import type { Customer } from '../customers/customer-list.ts';
import { badge, card, customerLink, day, notice, products, table, urlOf } from './parts.ts';
import type { Content, View, Visit } from './visit.ts';

/** Lists the customers who match a text. */
export async function find({ call, fields: { text = '' } }: Visit): Promise<View> {
  const { matches, isCut } = await call('search', { text });
  const rows = matches.map((one) => [named(one), badge(one.state), day(one.until), one.matched]);
  const found = table(['Customer', 'State', 'Until', 'Found by'], rows) || html`<p>No customer matches this text.</p>`;
  const more = isCut && notice('info', 'More customers match. Type more of the text.');
  return { title: 'Find', searched: text, body: [more, card('Customers', found)] };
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
