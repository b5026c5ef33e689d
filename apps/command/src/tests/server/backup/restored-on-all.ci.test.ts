import { randomUUID } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { askHttp } from '@lic/support/http-client';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

it('one backup on all three servers leaves one that grants, and lic status fails', { timeout: 120_000 }, async () => {
  await using site = await InProcessTriad.unconfigured();
  const file = site.folder.at('backup.gz');
  const ask = (servers: readonly string[], ...args: string[]) =>
    lic(...args, '--servers', servers.join(), '--vendor-key', site.vendorKey);
  const startAll = () => Promise.all(site.ranks.map((rank) => site.start(rank)));
  for (const rank of site.ranks) {
    await writeFile(site.at(rank, 'config.yaml'), 'plain: accept\n');
    await site.init(rank);
  }
  await startAll();
  await until('a backup', async () => {
    const { code } = await ask(site.addresses, 'backup', file, '--token-file', site.at(1, 'data/admin.token'));
    return code === 0 || undefined;
  });
  await site.stopAll();
  for (const rank of site.ranks) {
    await rm(site.at(rank, 'data'), { recursive: true });
    expect(await lic('restore', file, '-c', site.at(rank, 'config.yaml'), '--yes')).toMatchObject({ code: 0 });
  }
  const servers = await startAll();
  const rank = await until('two servers that yield', async () => {
    const yields = servers.map((server) => server.inspect().ledger.summary().isYielding);
    return yields.filter(Boolean).length === 2 ? yields.indexOf(true) + 1 : undefined;
  });

  for (const address of site.addresses) {
    const { code, stdout } = await ask([address], 'status');
    expect([code, stdout]).toEqual([1, expect.stringMatching(/^More than one instance.*lic repair \S+ --join /s)]);
  }
  const body = { key: randomUUID(), user: 'ann', host: 'desk', feature: 'compare' };
  expect(await askHttp(`http://127.0.0.1:${site.port(rank) + 1}/api/v1/checkout`, { body })).toMatchObject({
    status: 409,
    body: { code: 'OTHER_INSTANCE' },
  });
});
