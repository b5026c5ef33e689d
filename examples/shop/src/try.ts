// Plays a subscription's events without Stripe: a purchase, a renewal with more desktops, and that renewal's refund.
import { invoice, line, send } from './samples.ts';
import { settings } from './settings.ts';

const shop = { ...settings, secret: 'whsec_sample', links: new Map<string, string>() };
const now = Math.floor(Date.now() / 1000);
const monthSeconds = 30 * 86_400;
const month = (number: number) => ({ start: now + number * monthSeconds, end: now + (number + 1) * monthSeconds });

for (const [type, object] of [
  ['invoice.paid', invoice('in_1', 'subscription_create', line('price_studio_desktop', 2, month(0)))],
  ['invoice.paid', invoice('in_2', 'subscription_cycle', line('price_studio_desktop', 3, month(1)))],
  ['invoice_payment.paid', { invoice: 'in_2', payment: { payment_intent: 'pi_2' } }],
  ['charge.refunded', { id: 'ch_2', payment_intent: 'pi_2', refunded: true, created: now }],
] as const) {
  const { status, text } = await send(type, object, shop);
  process.stdout.write(`${type}: ${status} ${text}\n`);
  if (status !== 200) process.exit(1);
}
