import { ed25519Scheme, keyIdOf, type LicenseSigner, sha256Hex } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import type { LicenseRequest } from '../input/request.ts';
import { Office } from '../office/office.ts';
import { Activations } from '../sales/activations.ts';
import { Shop } from '../shop/shop.ts';
import { runCall } from './calls.ts';
import type { CallContext } from './declare-call.ts';

/** Each customer's trade, the days since the sale, its term, and its desktops or, if negative, its servers. */
const samples: readonly (readonly [trade: string, daysAgo: number, term: string, machines: number])[] = [
  ['Aerospace', 178, '1y', -3],
  ['Architects', 171, '6m', 3],
  ['Bicycles', 156, '3m', 1],
  ['Ceramics', 150, '6m', 2],
  ['Dental', 148, '1y', 1],
  ['Energy', 129, '6m', -1],
  ['Films', 121, '1y', 5],
  ['Furniture', 107, '6m', 2],
  ['Games', 96, '3m', 2],
  ['Hydraulics', 93, '1y', 1],
  ['Instruments', 92, 'permanent', 1],
  ['Labs', 72, '1y', 4],
  ['Marine', 64, '1y', -3],
  ['Motors', 51, '3m', 2],
  ['Optics', 44, '1y', 1],
  ['Plastics', 37, '1y', 2],
  ['Robotics', 35, '1y', 3],
  ['Surveying', 16, '1m', 1],
  ['Textiles', 9, '1y', 2],
  ['Turbines', 2, '1y', 3],
];

const hostIdOf = (name: string): string => `host:m${sha256Hex(name).slice(0, 16)}`;

/**
 * Fills a new office in a directory, which has the example catalog, with half a year of sample customers.
 *
 * @returns The license key of the last one, which has a free place.
 */
export async function fillDemo(target: Office, signer: string | LicenseSigner): Promise<{ key: string }> {
  const { runtime } = target.store;
  let agoMs = 180 * dayMs;
  const past = { ...runtime, now: () => runtime.now() - agoMs };
  const office = new Office(target.directory.path, { runtime: past, secret: target.secretPath });
  await using activations = await Activations.open(office, { signers: [signer] });
  const order: CallContext['order'] = (...args) => activations.order(...args);
  const context: CallContext = { office, order, clerk: { name: 'sales', role: 'admin' } };
  const shop = new Shop(office, order);
  const { vendor } = await office.catalog();
  const vendorKeys = activations.signers.map(({ publicKey }) => keyIdOf(publicKey));
  let key = '';
  for (const [at, [trade, daysAgo, term, machines]] of samples.entries()) {
    agoMs = daysAgo * dayMs;
    const customer = trade.toLowerCase();
    const [email, reference] = [`${customer}@example.com`, `order-${1001 + at}`];
    const sale = { customer, licensee: `Example ${trade}`, for: term, reference };
    if (machines < 0) {
      const requests = await Promise.all([1, 2, 3].slice(0, -machines).map((rank) => requestOf(customer, rank)));
      await runCall('issue', { ...sale, products: { studio: -10 * machines }, requests, confirmed: true }, context);
      await runCall('setEmail', { customer, email }, context);
      continue;
    }
    ({ key = '' } = await shop.post({ type: 'sale', ...sale, email, products: { studio: 1 }, machines }));
    for (let number = 1; number <= Math.max(1, machines - 1); number++) {
      agoMs = Math.max(0, daysAgo - 2 * number + 2) * dayMs;
      const name = `${customer}-pc${number}`;
      await activations.activate({ licActivation: 1, vendor, key, name, hostId: hostIdOf(name), vendorKeys });
    }
  }
  agoMs = 0;
  await runCall('issue', { customer: 'aerospace', add: { compare: 5 }, reference: 'PO-77', confirmed: true }, context);
  await runCall('release', { customer: 'films', machine: 'films-pc2' }, context);
  await shop.post({ type: 'refund', customer: 'textiles', reference: 'refund-1019', of: 'order-1019' });
  return { key };
}

async function requestOf(customer: string, rank: number): Promise<LicenseRequest> {
  const host = `lic${rank}.${customer}.example.com`;
  const { publicKey: key } = await ed25519Scheme.generate();
  return { licRequest: 1, servers: [{ address: `tls://${host}:7411`, key, hostId: hostIdOf(host) }] };
}
