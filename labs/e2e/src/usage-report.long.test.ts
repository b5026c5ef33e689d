import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createClient } from '@lic/client';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { expect, it } from 'vitest';

it('reports one history from the servers, over a failover, and verifies it on each', { timeout: 240_000 }, async () => {
  await using triad = await TriadUnderTest.start([{ name: 'compare', version: '12.0', count: 2 }], ['failback=sticky']);
  const report = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await runLic(['report', ...args, '--dir', triad.triadPath, '--json']);
    return { code, stderr, result: JSON.parse(stdout) };
  };
  await using client = createClient({
    servers: triad.addresses('tcp'),
    transports: [tcp()],
    vendorKey: triad.vendorKey,
    identity: { user: 'ana', host: 'ws1' },
  });
  const first = await client.checkout('compare');
  triad.killServer(1);
  const second = await client.checkout('compare');
  await expect(client.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
  await first.checkin();
  await second.checkin();

  const { code, result } = await report();
  expect(code).toBe(0);
  expect(result).toMatchObject({
    pools: [{ feature: 'compare', seats: 2, peak: 2 }],
    denials: [{ code: 'NO_SEATS', times: 1, users: [{ user: 'ana' }] }],
    users: [{ user: 'ana', grants: 2 }],
    record: { holds: true, first: { record: 1 }, licenses: 1 },
  });

  // The summaries of a server that is up give the same figures, with the prices of the policy.
  const policy = join(triad.directory, 'policy.yaml');
  await writeFile(policy, 'policy: 1\nprices: { currency: EUR, features: { compare: { perMonth: 1000000000 } } }');
  expect(await runLic(['policy', 'apply', policy, '--dir', triad.triadPath])).toMatchObject({
    stdout: expect.stringContaining('+ compare: price 1000000000 EUR per month'),
  });
  const quick = await until('the server has the prices', async () => {
    const { result: summed } = await report('--no-verify');
    return summed.costs && summed;
  });
  expect(quick).toMatchObject({ users: result.users, record: null, features: [{ advice: { reason: 'TOO_SHORT' } }] });
  expect(quick.costs.groups).toMatchObject([{ name: '', cents: quick.costs.cents }]);
  const csv = await runLic(['report', '--no-verify', '--csv', 'users', '--dir', triad.triadPath]);
  expect(csv.stdout).toMatch(/^feature,user,.*\r\ncompare,ana,1,2,/);
  expect((await report('estimate', 'compare', '--more', '1')).result.pools).toMatchObject([
    { outcomes: [{ denied: 1 }, { seats: 3, denied: 0 }] },
  ]);

  // A server that was down has the same record as soon as it is back.
  triad.startServer(1);
  const { record, hash } = result.record.last;
  for (const { name } of triad.servers)
    await until(`${name} has the record`, async () => {
      const files = await runLic([
        'report',
        'verify',
        `${triad.triadPath}/${name}/data`,
        '--vendor-key',
        triad.vendorKey,
        '--known',
        `${record}:${hash}`,
      ]);
      return files.code === 0 ? true : undefined;
    });
});
