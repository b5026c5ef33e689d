import Stripe from 'stripe';
import type { Shop } from './webhook.ts';

/** Reads a variable of the environment, and exits if it is empty. */
export function required(name: string): string {
  const value = process.env[name];
  if (value) return value;
  process.stderr.write(`Set ${name}.\n`);
  return process.exit(2);
}

const apiKey = process.env['STRIPE_API_KEY'];

export const settings: Omit<Shop, 'secret' | 'links'> = {
  office: { url: process.env['OFFICE_URL'] ?? 'http://127.0.0.1:8080', token: required('SHOP_TOKEN') },
  stripe: apiKey ? new Stripe(apiKey, { timeout: 5_000, maxNetworkRetries: 1 }) : undefined,
  otherPrices: process.env['SHOP_OTHER_PRICES']?.split(/[\s,]+/) ?? [],
  // Send your mail here, instead of printing the key.
  deliverKey(key, { email }, { adminSecret, consoleUrl }) {
    process.stdout.write(`To ${email}: your license key is ${key}\n`);
    const way = consoleUrl ?? `lic login --activation ${settings.office.url} && lic console`;
    // Buyers forward the key to their users, so the secret gets a mail of its own.
    if (adminSecret !== undefined)
      process.stdout.write(`To ${email}: your administrator's secret is ${adminSecret}. Your console: ${way}\n`);
  },
};
