import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { askHttp } from '@lic/support/http-client';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

const lending = (name: string, limit: object) => ({
  name,
  version: '12.0',
  count: 2,
  borrow: { longestSeconds: 7200, countMax: 2, ...limit },
});

it('the commands and HTTP show a limit on early returns, and keep to it', async () => {
  await using triad = await InProcessTriad.start([
    lending('compare', { returnsMax: 0 }),
    lending('merge', { returnsMax: 1, returnsPer: 'year' }),
  ]);
  const { folder } = triad;
  const { vendor, licensee, servers: named, features } = triad.prepared.license;
  await writeFile(folder.at('terms.json'), JSON.stringify({ vendor, licensee, servers: named, features }));
  const key = folder.at('vendor', 'vendor.key');
  expect(await lic('sign', folder.at('terms.json'), '-k', key, '-o', folder.at('a.lic'))).toMatchObject({ code: 0 });
  const inspected = (await lic('inspect', folder.at('a.lic'))).stdout;
  const { stdout: status } = await triad.lic('status');
  for (const text of [inspected, status])
    expect(text).toContain("compare 12.0: borrowed seats can't be returned early");
  expect(inspected).toContain('merge 12.0: up to 1 may be returned early each year');
  expect(status).toContain('merge 12.0: 1 borrowed seat can be returned early before');

  const file = (feature: string) => ['--file', folder.at(`${feature}.borrow`)];
  const borrow = async (feature: string) =>
    (await triad.lic('borrow', feature, '--for', '1h', ...file(feature))).stdout;
  expect(await borrow('compare')).toContain('does not allow these borrowed seats to be returned early');
  expect(await borrow('merge')).toContain('limit on early returns');
  expect(await triad.lic('return', 'merge', ...file('merge'))).toMatchObject({ code: 0 });
  await borrow('merge');
  for (const feature of ['compare', 'merge']) {
    const { code, stdout } = await triad.lic('return', feature, ...file(feature), '--json');
    expect([code, JSON.parse(stdout)]).toMatchObject([1, { code: 'BORROW_NOT_RETURNABLE' }]);
    expect(await triad.lic('borrow', ...file(feature))).toMatchObject({ code: 0 });
  }
  const { grants, servers } = await triad.status();
  for (const { id } of grants)
    expect(await triad.lic('return', id)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('stays valid until'),
    });

  const url = servers[0]?.addresses?.find((address) => address.startsWith('ws'))?.replace(/^wss?/, 'http');
  const request = { key: randomUUID(), user: 'ann', host: 'desk', feature: 'compare', ends: { inMs: 60_000 } };
  expect(await askHttp(`${url}/api/v1/borrow`, { body: request })).toMatchObject({ status: 200 });
  expect(await askHttp(`${url}/api/v1/return`, { body: { key: request.key } })).toMatchObject({
    status: 422,
    body: { code: 'BORROW_REFUSED', details: { reason: 'BORROW_NOT_RETURNABLE' } },
  });
  expect((await triad.status()).pools).toMatchObject([{ inUse: 2 }, { inUse: 1 }]);
});
