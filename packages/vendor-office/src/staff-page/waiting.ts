import { html } from 'hono/html';
import type { ShopOrder } from '../shop/shop-order.ts';
import { saleIsMissing } from '../shop/shop-order.ts';
import { hasRole } from '../staff/roles.ts';
import { badge, button, card, customerLink, day, notice, question, redirect, table, urlOf } from './parts.ts';
import type { Content, Handler, View, Visit } from './visit.ts';

const outcomes = new Map([
  ['recorded', "The order is recorded. If it is a sale, the customer's view has the key."],
  ['waiting', 'The order still waits.'],
  ['ignored', 'The order is ignored.'],
  ['issued', 'The file is issued, and the new machines fetch it. The customer does the rest.'],
  ['declined', 'The request is declined.'],
  ['approved', 'New machines can activate again.'],
]);

/** Lists all that needs a clerk. */
export async function waiting({ call, may, clerk, fields: { done = '' } }: Visit): Promise<View> {
  const all = await call('waiting', {});
  const { orders, serverRequests, approvals, isRestorePending, forks, sharedPlaces, damaged } = all;
  const count =
    all.ordersCount +
    all.serverRequestsCount +
    all.approvalsCount +
    all.forksCount +
    all.sharedPlacesCount +
    all.damagedCount;
  const rows: Content[][] = [
    ...serverRequests.map(({ at, customer, reference, summary, servers, reasons }) => {
      const fields = { customer, reference, subject: `the servers of ${customer}` };
      const machines = servers.map(({ address, key }) => html`${address} has the identity key <code>${key}</code>\n`);
      return [
        customerLink(customer),
        [badge('servers', 'warning'), html`<small>since ${day(at)}</small>`],
        [html`<b>${summary}</b>`, '\n', machines, reasons.join('\n')],
        may('acceptServers') &&
          html`<div class="row">${button('Accept', 'accept-servers', fields)}${button('Decline', 'decline-servers', fields)}</div>`,
      ];
    }),
    ...orders.map(({ at, order, reasons, digest }) => {
      const fields = { customer: order.customer, reference: order.reference, subject: order.reference };
      return [
        // The customer may not exist yet.
        order.type === 'sale' || reasons.includes(saleIsMissing) ? order.customer : customerLink(order.customer),
        [badge("shop's order", 'info'), html`<small>since ${day(at)}</small>`],
        [html`<b>${describe(order)}</b>`, '\n', reasons.join('\n')],
        may('acceptOrder') &&
          html`<div class="row">${button('Accept', 'accept', { ...fields, digest })}${button('Dismiss', 'dismiss', fields)}</div>`,
      ];
    }),
    ...approvals.map(({ customer, licensee }) => [
      customerLink(customer, licensee),
      badge('approval', 'warning'),
      'The office was restored, and may have lost some of these machines. New ones wait.',
      may('approve') && button('Approve', 'approve', { customer, subject: customer }),
    ]),
    ...forks.map(({ customer, fork }) => [
      customerLink(customer),
      badge('fork', 'critical'),
      fork,
      // No call's role says it, but this order needs an admin.
      hasRole(clerk, 'admin') &&
        html`<a class="button" href="${urlOf('order', { kind: 'merge', customer })}">Merge</a>`,
    ]),
    ...sharedPlaces.map(({ customer, licensee, machine, name, usedBy }) => [
      customerLink(customer, licensee),
      badge('shared place', 'warning'),
      `At least ${usedBy} machines have used the place of ${name}, as the clones of an image do. A virtual machine with new hardware also looks like that.`,
      may('release') && button('Release', 'release', { customer, machine, subject: name }),
    ]),
  ];
  const more = count - rows.length - damaged.length;
  return {
    title: 'Waiting',
    actions:
      (isRestorePending || approvals.length > 1) && may('approveAll') && button('Approve all', 'approve-all', {}),
    body: [
      outcomes.has(done) && notice('good', outcomes.get(done)),
      damaged.map((message) => notice('critical', message)),
      isRestorePending && notice('warning', 'The office was restored. New machines of older sales need an approval.'),
      more > 0 && notice('info', `Up to ${more} more appear once these are decided.`),
      card('Decisions', table(['Customer', 'Kind', 'Why', 'Action'], rows) || html`<p>Nothing waits for a clerk.</p>`),
    ],
  };
}

/** The decisions about what waits, by their paths. */
export const waitingForms: Readonly<Record<string, Handler>> = {
  async '/accept'({ call, fields: { customer = '', reference = '', digest = '' } }) {
    const { state } = await call('acceptOrder', { customer, reference, digest });
    return redirect(urlOf('waiting', { done: state }));
  },

  async '/dismiss'({ call, fields: { customer = '', reference = '', confirmed } }) {
    const text = `The office will ignore the order ${reference} of ${customer}, also if the shop repeats it.`;
    if (confirmed === undefined)
      return question('Dismiss the order', text, { fields: { customer, reference }, back: 'waiting' });
    const { state } = await call('dismissOrder', { customer, reference });
    return redirect(urlOf('waiting', { done: state }));
  },

  async '/accept-servers'({ call, fields: { customer = '', reference = '' } }) {
    await call('acceptServers', { customer, reference });
    return redirect('waiting?done=issued');
  },

  async '/decline-servers'({ call, fields: { customer = '', reference = '' } }) {
    await call('declineServers', { customer, reference });
    return redirect('waiting?done=declined');
  },

  async '/approve'({ call, fields: { customer = '' } }) {
    await call('approve', { customer });
    return redirect('waiting?done=approved');
  },

  async '/approve-all'({ call, fields: { confirmed } }) {
    const text = 'New machines of all customers can then activate, although the restore may have lost earlier ones.';
    if (confirmed === undefined) return question('Approve all customers', text, { fields: {}, back: 'waiting' });
    await call('approveAll', {});
    return redirect('waiting?done=approved');
  },
};

/** Names each field of an order, such as `addOn: products studio × 3, for 1y (in_7)`. */
function describe({ type, customer: _customer, reference, ...terms }: ShopOrder): string {
  const textOf = (value: string | number | Record<string, number> | undefined): string =>
    typeof value === 'object'
      ? Object.entries(value)
          .map((pair) => pair.join(' × '))
          .join(' and ')
      : String(value);
  const parts = Object.entries(terms).map(([name, value]) => `${name} ${textOf(value)}`);
  return `${type}: ${parts.join(', ')} (${reference})`;
}
