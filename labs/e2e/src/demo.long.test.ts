import { askAdmin } from '@lic/common/src/remote/requests.ts';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import type { AdminRequest } from '@lic/protocol';
import { grantPageSchema, queuePageSchema, usageSchema } from '@lic/protocol/internal/api';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';

async function askAsOlga({ triadPath: dir, token }: TriadUnderTest, request: AdminRequest): Promise<unknown> {
  const servers = (await resolveServers({ dir })).map((server) => ({ ...server, token }));
  return (await askAdmin(servers, await resolveAccess({ dir }), request)).result;
}

it('the demo continues a signed history, whose jobs keep their seats, and starts again', async () => {
  const startedAt = new Date().toISOString();
  await using triad = await TriadUnderTest.startDemo('small');
  const lic = (...args: readonly string[]) => runLic([...args, '--dir', triad.triadPath]);

  const { rows: grants } = grantPageSchema.parse(await askAsOlga(triad, { verb: 'grants', limit: 1_000 }));
  const active = grants.filter(({ state }) => state === 'active');
  expect(active.length).toBeGreaterThan(130);
  expect(active.filter(({ since }) => since >= startedAt)).toEqual([]);
  expect(grants.filter(({ state }) => state === 'borrowed').map(({ user }) => user)).toContain('tara');
  const { rows: queue } = queuePageSchema.parse(await askAsOlga(triad, { verb: 'queue' }));
  expect(queue.map(({ user }) => user)).toEqual(['vera', 'oskar']);
  const { from, denials } = usageSchema.parse(await askAsOlga(triad, { verb: 'usageSummary' }));
  expect(Date.parse(startedAt) - Date.parse(from ?? '')).toBeGreaterThan(31 * 86_400_000);
  expect(denials).toContainEqual(expect.objectContaining({ feature: 'solver', code: 'EXCLUDED' }));
  expect(await lic('report', 'verify', '--require-signed')).toMatchObject({ code: 0 });
  await triad.agreed();

  expect(await lic('triad', '--demo', 'small')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is already running'),
  });
  expect(await triad.stopAll()).toBe(0);
  expect(await lic('triad')).toMatchObject({ code: 2, stderr: expect.stringContaining('contains demo') });
  const { vendorKey } = triad;
  await triad.startAll();
  expect(triad.vendorKey).not.toBe(vendorKey);
  expect(await triad.status()).toMatchObject({ open: true, quorum: true });
});
