import { existsSync } from 'node:fs';
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connectTo, createClient } from '@lic/client';
import { lic } from '@lic/command/src/testing/lic.ts';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { tls } from '@lic/transport-tcp';
import { labelOfAccessId } from '@lic/vendor/internal/hosting';
import { expect, it } from 'vitest';

/** Sells hosted seats, and redeems their key. */
async function addCustomer(vendor: HostingVendor, name: string) {
  const { access } = await vendor.redeem(await vendor.sell(name, '1y'));
  const label = labelOfAccessId(access.id);
  if (label === undefined) throw new Error(`${access.id} is no access id.`);
  const route = { access, vendorKey: vendor.vendorKey, transports: [tls()], connectTimeoutMs: 60_000 };
  return {
    label,
    log: join(vendor.data, 'customers', label.slice(0, 2), label, 'log'),
    connect: () => connectTo(vendor.address, route),
    /** Takes a seat, and gives it back. */
    async useSeat(user: string): Promise<void> {
      await using client = createClient({ ...route, servers: [vendor.address], identity: { user, host: 'desk' } });
      await (await client.checkout('compare')).checkin();
    },
  };
}

it('the vendor backs up the directory, recovers one customer, reads the time, closes a pool, and serves the backup', async () => {
  await using vendor = await HostingVendor.start([{ name: 'compare', version: '1' }]);
  const hosting = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await lic('hosting', ...args, '--data', vendor.data, '--json');
    expect(code, stdout + stderr).toBe(0);
    return JSON.parse(stdout);
  };
  const damaged = await addCustomer(vendor, 'damaged');
  const healthy = await addCustomer(vendor, 'healthy');
  await Promise.all([damaged.useSeat('annabel'), healthy.useSeat('bob')]);
  const backup = vendor.directory.at('backup');
  const copied = await lic('hosting', 'copy', vendor.data, backup, '--json');
  expect(JSON.parse(copied.stdout)).toMatchObject({ ok: true, customers: 2, damaged: [], isRestore: true });

  // A server reads its log only when it starts.
  await vendor.stopHosting();
  const bytes = await readFile(damaged.log);
  bytes.write('?', bytes.indexOf('annabel'));
  await writeFile(damaged.log, bytes);
  await vendor.startHosting();
  await expect(damaged.connect()).rejects.toMatchObject({ details: { code: 'NOT_READY' } });
  await healthy.useSeat('bob');

  const salvage = await hosting('recover', damaged.label, '--yes');
  expect(salvage).toMatchObject({ ok: true, label: damaged.label, damage: expect.stringContaining('damaged') });
  expect(existsSync(salvage.keptAt)).toBe(true);
  await expect(damaged.useSeat('annabel')).rejects.toMatchObject({ code: 'NOT_OPEN_YET' });
  await healthy.useSeat('bob');

  const time = await hosting('time', '--customer', healthy.label);
  expect(time).toMatchObject({ ok: true, pendingLeapMs: null });
  for (const shown of [time.licenseTime, time.customerTime])
    expect(Math.abs(Date.parse(shown) - Date.parse(time.clock))).toBeLessThan(10 * 60_000);

  // The office loses a sale for a while, as after a restore.
  const journals = join(vendor.office, 'journals');
  const names = await readdir(journals, { recursive: true });
  const journal = join(journals, ...names.filter((name) => name.endsWith('healthy.jsonl')));
  const lines = await readFile(journal);
  await rm(journal);
  await rm(join(vendor.office, '.lic/acknowledged'), { recursive: true });
  expect((await hosting('unknown')).pools).toEqual([
    { label: healthy.label, license: 'healthy-0002', licensee: 'Test', state: 'open', office: 'unknown' },
  ]);
  await hosting('close', healthy.label, '--yes');
  await expect(healthy.connect()).rejects.toMatchObject({ code: 'ACCESS_REFUSED' });
  await hosting('reopen', healthy.label);
  await healthy.useSeat('bob');
  await writeFile(journal, lines);

  // The backup lacks the grants that came after it, so even a free seat must wait until those have run out.
  await vendor.stopHosting();
  await rename(vendor.data, vendor.directory.at('lost'));
  await rename(backup, vendor.data);
  await vendor.startHosting();
  for (const customer of [damaged, healthy])
    await expect(customer.useSeat('cem')).rejects.toMatchObject({ code: 'NOT_OPEN_YET' });
});
