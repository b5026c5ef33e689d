import { expect, it } from 'vitest';
import type { Order } from '../input/order.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { reasonsOf } from './reasons.ts';
import { stepsOf } from './steps.ts';

const products = { studio: 1 };
const request = { licRequest: 1 as const, servers: [] };
const held = { licensee: 'Acme', holdings: [{ product: 'studio' }], servers: [] };
const customers = {
  new: undefined,
  licensed: held,
  cancelled: { ...held, holdings: [] },
  trial: { ...held, trialDays: 30 },
  seat: { ...held, hostId: 'host:a' },
  sale: { ...held, sale: { vendor: 'vendor', machines: 2 } },
};

it.each<[keyof typeof customers, Partial<Order>, string, string]>([
  ['new', { products, requests: [request], bindHosts: false }, 'begin newServers unbindHosts', 'first'],
  ['new', { products, sale: true, machines: 2, licensee: 'Acme' }, 'begin sale', 'first sale'],
  ['trial', { products }, 'begin', 'startOver'],
  ['cancelled', { products }, 'begin', 'startOver'],
  ['licensed', { products, startOver: true, requests: [request] }, 'startOver newServers', 'startOver'],
  [
    'licensed',
    { update: true, add: products, reduce: products, renew: '1y' },
    'renew reduce add update',
    'renew reduce add update',
  ],
  ['licensed', { renew: '1y', seats: 'permanent' }, 'renewMaintenance', 'maintenance'],
  ['licensed', { rehost: request, licensee: 'Other', bindHosts: true }, 'rehost rename bindHosts', 'rehost amend'],
  ['licensed', { licensee: 'Acme', requests: [request], cancel: false }, '', ''],
  ['seat', { hostId: 'host:a' }, '', ''],
  ['seat', { hostId: 'host:b' }, 'moveSeat', 'rehost'],
  ['sale', { machines: 2 }, '', ''],
  ['sale', { machines: 3 }, 'machines', 'machines'],
  ['sale', { requests: [request] }, 'activate', 'activate'],
])('for a %s customer, %j has the steps "%s" and the reasons "%s"', (customer, order, kinds, reasons) => {
  const last = customers[customer] as LicenseEntry | undefined;
  const steps = stepsOf({ customer: 'acme', ...order }, last);
  expect(steps.map(({ kind }) => kind).join(' ')).toBe(kinds);
  expect(reasonsOf(steps, last).join(' ')).toBe(reasons);
});
