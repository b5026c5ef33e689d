import { type Client, createClient } from '@lic/client';
import { keyIdOf } from '@lic/core';
import type { HostingVendor } from '@lic/support/hosting-vendor';
import { askHttp } from '@lic/support/http-client';
import { tls } from '@lic/transport-tcp';
import { expect } from 'vitest';
import { today } from '../releases.ts';
import { activationOf } from '../sales.ts';

/** Today's client for the hosted seats of a license key or a personal key. */
export async function clientWith(vendor: HostingVendor, key: string): Promise<Client> {
  const { addresses: servers, access } = await vendor.redeem(key);
  const route = { servers, access, vendorKey: vendor.vendorKey, transports: [tls()] };
  return createClient({ ...route, identity: { user: 'bob', host: 'desk' }, controlWaitMs: 90_000 });
}

/**
 * Upgrades the clerk's command, and then the office's service. Keys and activations must keep working, and the hosting
 * processes, which still run the previous release, must serve what the upgraded office sells.
 */
export async function upgradeOffice(vendor: HostingVendor): Promise<void> {
  const vendorKeyId = keyIdOf(vendor.vendorKey);
  const post = async (path: string, body: object) =>
    (await askHttp(vendor.officeUrl + path, { body, headers: { connection: 'close' } })).body;
  const activate = (key: string, machine: string) =>
    post('/v1/activate', { ...activationOf(key, machine, vendorKeyId), vendor: 'acme' });
  const sellDesktops = async (customer: string): Promise<string> =>
    JSON.parse(await vendor.run('sell', customer, '--product', 'studio=1', '--machines', '2', '--for', '1y', '--json'))
      .key;
  const licensed = { license: expect.stringContaining('"merge"') };

  const oldKey = await sellDesktops('early');
  const { token, licenseId } = await activate(oldKey, 'first');
  const hostedKey = await vendor.sell('asleep', '1y');
  const { access } = await vendor.redeem(hostedKey);

  vendor.lic = today.lic;
  const newKey = await sellDesktops('meanwhile');
  expect(await activate(newKey, 'first'), "the old service reads the new clerk's sale").toMatchObject(licensed);
  await vendor.stopOffice();
  await vendor.startOffice();

  expect(await askHttp(`${vendor.officeUrl}/health`)).toMatchObject({ status: 200 });
  expect(await post('/v1/refresh', { token, vendorKeys: [vendorKeyId] })).toMatchObject({ ...licensed, licenseId });
  for (const key of [oldKey, newKey]) {
    // After a restore, a new machine would need a clerk's approval.
    expect(await activate(key, 'second')).toMatchObject(licensed);
    expect(await activate(key, 'third')).toMatchObject({ error: { code: 'NO_PLACES' } });
  }
  expect(await vendor.redeem(hostedKey)).toMatchObject({ access });
  for (const key of [hostedKey, await vendor.sell('late', '1y')]) {
    await using client = await clientWith(vendor, key);
    expect(await client.checkout('merge')).toMatchObject({ holds: true });
  }
}
