import { plural } from '@lic/runtime/internal/text';
import { html } from 'hono/html';
import { inWords } from '../causes/cause.ts';
import { quantitiesText } from '../causes/words.ts';
import { doubtLines } from '../shop/returns/doubt-lines.ts';
import type { ReviewedOrder } from '../shop/review-waiting.ts';
import type { ShopOrder } from '../shop/shop-order.ts';
import type { Content } from './visit.ts';

const termUnits: Readonly<Record<string, string>> = { y: 'year', m: 'month', d: 'day' };

/** Describes a waiting order in a clerk's words: what it is, why it waits, and what accepting it would take away. */
export function waitingOrderText({ order, reasons, causes, doubt, losses }: ReviewedOrder): Content {
  const why = causes?.map((cause) => inWords(cause, 'page')) ?? reasons;
  return [
    html`<b>${headingOf(order)}</b><small>Reference: ${order.reference}</small>`,
    why.join('\n'),
    doubtLines(doubt).map((line) => `\n${line}`),
    losses !== undefined && ['\n', lossText(losses)],
  ];
}

function lossText(losses: NonNullable<ReviewedOrder['losses']>): Content {
  if (losses.length === 0) return 'Accepting removes nothing.';
  return [html`<b>Accepting removes:</b>`, losses.map((loss) => `\n${inWords(loss, 'page')}`)];
}

function headingOf(order: ShopOrder): string {
  switch (order.type) {
    case 'sale': {
      const start = order.start === undefined ? '' : `, from ${order.start}`;
      const maintenance = order.maintenance === undefined ? '' : `, with maintenance ${termText(order.maintenance)}`;
      const licensee = order.licensee === undefined ? '' : ` to ${order.licensee}`;
      return `Sale${licensee}: ${goodsText(order)}, ${termText(order.for)}${start}${maintenance}`;
    }
    case 'renewal':
      return [`Renewal until ${order.until}`, goodsText(order)].filter((part) => part !== '').join(': ');
    case 'addOn':
      return `Add-on: ${goodsText(order)}${order.for === undefined ? '' : `, ${termText(order.for)}`}`;
    case 'subscription':
      return `Paid period from ${order.from} until ${order.until}: ${goodsText(order)}`;
    case 'end': {
      const products = new Set(order.items?.map(({ product }) => product));
      return `End of ${products.size === 0 ? 'the subscription' : [...products].join(', ')} on ${order.until}`;
    }
    case 'refund':
      return `Refund of ${order.of}`;
  }
}

function goodsText({
  products = {},
  machines,
}: Omit<Extract<ShopOrder, { type: 'renewal' }>, 'type' | 'until'>): string {
  const goods = quantitiesText(Object.entries(products), 'page');
  if (machines === undefined) return goods;
  const desktops = plural(machines, 'desktop');
  return goods === '' ? desktops : `${goods} on ${desktops}`;
}

function termText(term: string): string {
  if (term === 'permanent') return 'permanently';
  if (term.includes('-')) return `until ${term}`;
  const count = Number.parseInt(term, 10);
  return `for ${plural(count, termUnits[term.slice(-1)] ?? 'day')}`;
}
