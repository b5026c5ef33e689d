import { mkdir, readdir } from 'node:fs/promises';
import { connectTo, createClient } from '@lic/client';
import type { AdminRequest } from '@lic/protocol';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { runLic } from '@lic/support/run-lic';
import { tls } from '@lic/transport-tcp';
import { expect, it, onTestFinished, vi } from 'vitest';

/** Sells hosted seats to a customer with one user, who takes a seat. */
async function addCustomer(vendor: HostingVendor, user: string) {
  const { key, adminSecret, label } = await vendor.sellWithAdmin(`${user}-ltd`);
  const { access } = await vendor.redeem(key);
  const route = { access, vendorKey: vendor.vendorKey, transports: [tls()], connectTimeoutMs: 60_000 };
  await using client = createClient({ ...route, servers: [vendor.address], identity: { user, host: 'desk' } });
  await (await client.checkout('compare')).checkin();
  const connection = await connectTo(vendor.address, { ...route, answerTimeoutMs: 60_000 });
  onTestFinished(() => connection.close());
  return { label, ask: async (request: AdminRequest) => (await connection.admin(request, adminSecret)).result };
}

it('a hosting process sums up the usage of each customer, and leaves no temporary file', async () => {
  await using vendor = await HostingVendor.withoutHosting([{ name: 'compare', version: '1' }]);
  const temporary = vendor.directory.at('tmp');
  await mkdir(temporary);
  vi.stubEnv('TMPDIR', temporary);
  await vendor.startHosting().finally(() => vi.unstubAllEnvs());
  await vendor.writeCatalog(vendor.address);
  const ann = await addCustomer(vendor, 'ann');
  const bob = await addCustomer(vendor, 'bob');

  for (const [user, customer] of Object.entries({ ann, bob })) {
    expect(await customer.ask({ verb: 'usageSummary' })).toMatchObject({ users: [{ user, grants: 1 }] });
    expect(await customer.ask({ verb: 'usageTable', table: 'users' })).toMatchObject({
      csv: expect.stringContaining(user),
    });
  }
  const month = new Date().toISOString().slice(0, 7);
  expect(await ann.ask({ verb: 'statement', month })).toMatchObject({ month, signature: expect.any(String) });
  expect(await readdir(temporary)).toHaveLength(2);

  await vendor.cancel('ann-ltd');
  const erased = await runLic(['hosting', 'erase', ann.label, '--data', vendor.data, '--yes']);
  expect(erased.code, erased.stderr).toBe(0);
  expect(await readdir(temporary)).toHaveLength(1);
  await vendor.stopHosting();
  expect(await readdir(temporary)).toEqual([]);
});

it('a hosting process reports although its TMPDIR is missing', async () => {
  await using vendor = await HostingVendor.withoutHosting([{ name: 'compare', version: '1' }]);
  vi.stubEnv('TMPDIR', vendor.directory.at('missing'));
  await vendor.startHosting().finally(() => vi.unstubAllEnvs());
  await vendor.writeCatalog(vendor.address);
  const ann = await addCustomer(vendor, 'ann');
  expect(await ann.ask({ verb: 'usageSummary' })).toMatchObject({ users: [{ user: 'ann', grants: 1 }] });
  await vendor.stopHosting();
});
