import { plural } from '@lic/runtime/internal/text';
import { html } from 'hono/html';
import type { Customer } from '../customers/customer-list.ts';
import type { Problem } from '../lifecycle/problems.ts';
import type { CallResult } from '../staff/calls.ts';
import { badge, card, customerLink, day, notice, products, table } from './parts.ts';
import type { Content, Html, View, Visit } from './visit.ts';

type Weeks = CallResult<'overview'>['weeks'];

const series = ['sales', 'activations'] as const;

const months = new Intl.DateTimeFormat('en', { month: 'short', timeZone: 'UTC' });

/** The chart's axis and its tallest bar, in pixels. Widths are percentages, so the labels keep their size. */
const [axisY, barHeightMax] = [140, 120];

/** The page's words for the problems whose messages name a command. */
const problemTexts: Partial<Record<Problem['kind'], string>> = {
  forked:
    'Multiple copies of the office have issued licenses to this customer independently. An admin must go to “Waiting” and merge the orders.',
  restored:
    'The office was restored from a backup. New machines for licenses sold before the restore need approval. Approve them under “Waiting”.',
  secret: "The office's secret can't be read. An admin can find details in the service's log.",
};

/** The first view: what waits, the service's problems, the last weeks, what expires, and who has not paid. */
export async function overview({ call }: Visit): Promise<View> {
  const { expiring, expiringCount, overdue, overdueCount, weeks, problems } = await call('overview', {});
  const waiting = await call('waitingCount', {});

  const body = [
    waiting.total > 0 && waitingNotice(waiting),
    waiting.total === 0 && problems.length === 0 && notice('good', 'The service has detected no problems.'),
    problems.map(({ kind, subject, message }) =>
      notice('warning', [subject && `${subject}: `, problemTexts[kind] ?? message]),
    ),
    card('Sales and activations by week', chart(weeks)),
    card(
      'Expiring within 90 days',
      customers(expiring, expiringCount) || html`<p>No licenses are about to expire.</p>`,
    ),
    overdueCount > 0 && card('Subscribers whose payment is overdue', customers(overdue, overdueCount)),
  ];
  return { title: 'Overview', body };
}

function waitingNotice(counts: CallResult<'waitingCount'>): Html {
  const kinds = [
    [counts.orders, 'order', 'orders'],
    [counts.invoices, 'paid invoice', 'paid invoices'],
    [counts.serverRequests, 'request for servers', 'requests for servers'],
    [counts.sharedPlaces, 'shared activation slot', 'shared activation slots'],
    [counts.approvals, 'approval', 'approvals'],
    [counts.forks, 'fork', 'forks'],
    [counts.damaged, 'damaged journal', 'damaged journals'],
  ] as const;
  const parts = kinds.filter(([count]) => count > 0).map(([count, one, many]) => plural(count, one, many));
  return notice('warning', html`Waiting for a clerk: ${parts.join(', ')}. <a href="waiting">See what is waiting.</a>`);
}

/** The first customers of a list that has `count`, or nothing if it is empty. */
function customers(listed: readonly Customer[], count: number): Content {
  const rows = listed.map((one) => [
    customerLink(one.customer, one.licensee),
    [day(one.until), one.addOnUntil !== undefined && html`<small>an add-on until ${day(one.addOnUntil)}</small>`],
    badge(one.state),
    products(one),
  ]);
  const rest = html`<p>These are the first ${rows.length} of ${count}. <a href="customers">See all customers.</a></p>`;
  return count > 0 && [table(['Customer', 'Until', 'State', 'Products'], rows), count > rows.length && rest];
}

function chart(weeks: Weeks): Content {
  const most = Math.max(1, ...weeks.flatMap((week) => series.map((name) => week[name])));
  const x = (at: number): string => `${((100 * at) / weeks.length).toFixed(2)}%`;
  const bars = weeks.map((week, at) => [
    series.map((name, side) => {
      const [left, height] = [at + 0.14 + side * 0.37, Math.ceil((barHeightMax * week[name]) / most)];
      return html`<rect class="${name}" x="${x(left)}" y="${axisY - height}" width="${x(0.35)}" height="${height}" rx="2"/>
        <text class="count" x="${x(left + 0.175)}" y="${axisY - height - 5}">${week[name] > 0 && week[name]}</text>`;
    }),
    Number(week.from.slice(8)) <= 7 &&
      html`<text class="month" x="${x(at + 0.14)}" y="${axisY + 18}">${months.format(new Date(week.from))}</text>`,
  ]);
  const totalOf = (name: (typeof series)[number]): string =>
    `${weeks.reduce((sum, week) => sum + week[name], 0)} ${name}`;
  const legend = (name: (typeof series)[number]): Html =>
    html`<svg width="10" height="10" aria-hidden="true"><rect class="${name}" width="10" height="10" rx="2"/></svg><span>${totalOf(name)}</span>`;
  const rows = weeks.map(({ from, sales, activations }) => [day(from), sales, activations]);
  return html`<div class="row">${series.map(legend)}<small>in ${weeks.length} weeks</small></div>
    <svg class="chart" width="100%" height="${axisY + 22}" role="img"
      aria-label="A bar chart of ${series.map(totalOf).join(' and ')} in ${weeks.length} weeks. Its table follows.">
      ${bars}<line x2="100%" y1="${axisY}" y2="${axisY}"/></svg>
    <details><summary>As a table</summary>${table(['Week from', 'Sales', 'Activations'], rows)}</details>`;
}
