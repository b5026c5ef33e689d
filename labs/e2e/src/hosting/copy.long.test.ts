import { createClient } from '@lic/client';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { PostgresCluster, postgresPassword, whyNoPostgres } from '@lic/support/postgres';
import { runLic } from '@lic/support/run-lic';
import { tls } from '@lic/transport-tcp';
import { labelOfAccessId } from '@lic/vendor/internal/hosting';
import { expect, it } from 'vitest';

/** Runs `lic hosting …`, and returns all that it has printed. */
async function hosting(exitCode: number, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runLic(['hosting', ...args]);
  const output = stdout + stderr;
  expect(code, output).toBe(exitCode);
  expect(output).not.toContain(postgresPassword);
  return output;
}

it('a held seat survives a move to PostgreSQL and back, and a restored backup waits', async ({ skip }) => {
  skip(whyNoPostgres !== undefined, whyNoPostgres);
  await using postgres = await PostgresCluster.start();
  await using vendor = await HostingVendor.start([
    { name: 'compare', version: '1' },
    { name: 'view', version: '1' },
  ]);
  const database = await postgres.createDatabase('seats');
  const { access } = await vendor.redeem(await vendor.sell('example', '1y'));
  const label = String(labelOfAccessId(access.id));
  const route = { access, vendorKey: vendor.vendorKey, transports: [tls()], servers: [vendor.address] };
  const clientOf = (user: string) =>
    createClient({ ...route, connectTimeoutMs: 60_000, identity: { user, host: 'desk' } });
  async function useSeat(feature: string): Promise<void> {
    await using client = clientOf('bob');
    await (await client.checkout(feature)).checkin();
  }
  async function moveTo(from: string, to: string): Promise<void> {
    await vendor.stopHosting();
    expect(await hosting(0, 'copy', from, to, '--move')).toContain('Moved 1 customer');
    await vendor.startHosting(to);
    // Nobody waits for a recovery, and the held seat still counts.
    await useSeat('view');
    await expect(useSeat('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
  }

  await using holder = clientOf('ann');
  const grant = await holder.checkout('compare');
  expect(await hosting(1, 'copy', vendor.data, database, '--move')).toContain('STORE_IN_USE');
  await moveTo(vendor.data, database);
  const serve = ['serve', '--office-url', vendor.officeUrl, '--secret', vendor.directory.at('hosting.secret')];
  expect(await hosting(1, ...serve, '--data', vendor.data)).toMatch(/moved to postgres:.*seats/);

  const backup = vendor.directory.at('backup');
  const [, time, erasure] = await Promise.all([
    hosting(0, 'copy', database, backup),
    hosting(0, 'time', 'accept', '--customer', label, '--data', database),
    hosting(1, 'erase', label, '--yes', '--data', database),
  ]);
  expect(time).toContain("The customer's license time");
  expect(erasure).toContain('SALE_NOT_ENDED');

  await moveTo(database, vendor.data);
  expect(grant.state).not.toBe('lost');
  await grant.checkin();
  await useSeat('compare');

  await vendor.stopHosting();
  expect(await hosting(0, 'copy', backup, database)).toContain('will be treated as a restored');
  await vendor.startHosting(database);
  await expect(useSeat('view')).rejects.toMatchObject({ code: 'NOT_OPEN_YET' });

  const office = ['--office', vendor.office, '-k', vendor.directory.at('vendor.key')];
  expect(await runLic(['issue', 'example', '--cancel', '--yes', ...office])).toMatchObject({ code: 0 });
  const rowsWithNames = `select count(*) from (
    select label from lic_hosting_entries union all select label from lic_hosting_snapshots
    union all select label from lic_hosting_file_parts) as all_rows`;
  expect(Number(await postgres.primary.sql(rowsWithNames, 'seats'))).toBeGreaterThan(0);
  await hosting(0, 'erase', label, '--yes', '--data', database);
  expect(Number(await postgres.primary.sql(rowsWithNames, 'seats'))).toBe(0);
  expect(
    Number(await postgres.primary.sql('select count(*) from lic_hosting_customers where is_in_use', 'seats')),
  ).toBe(0);
}, 120_000);
