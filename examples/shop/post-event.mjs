// Turns an event of a payment provider into an order, and prints the answer. A shop does this in its webhook.

/**
 * @typedef {object} PaymentEvent
 * @property {'subscribed' | 'renewed' | 'refunded'} kind
 * @property {string} subscription
 * @property {string} invoice
 * @property {string} [buyer]
 * @property {string} [paidUntil] The last day that the invoice pays for.
 */

/**
 * The order depends only on the event, so a repeated event is the same order.
 *
 * @param {PaymentEvent} event
 */
function orderFor({ kind, subscription: customer, invoice: reference, buyer, paidUntil }) {
  if (kind === 'subscribed')
    return { type: 'sale', customer, reference, licensee: buyer, products: { studio: 1 }, machines: 2, for: paidUntil };
  if (kind === 'renewed') return { type: 'renewal', customer, reference, until: paidUntil };
  if (kind === 'refunded') return { type: 'refund', customer, reference: `${reference}-refund`, of: reference };
  throw new Error('The kind of the event must be subscribed, renewed or refunded.');
}

const { OFFICE_URL: url = 'http://127.0.0.1:8080', SHOP_TOKEN: token = '' } = process.env;
const input = (await process.stdin.setEncoding('utf8').toArray()).join('');
const response = await fetch(`${url}/v1/orders`, {
  method: 'POST',
  headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
  body: JSON.stringify(orderFor(/** @type {PaymentEvent} */ (JSON.parse(input)))),
});
process.stdout.write(`${await response.text()}\n`);
// A webhook that fails makes the provider send its event again.
process.exitCode = response.ok ? 0 : 1;
