import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { adminKeyOf } from '@lic/core/internal';
import { askHttp, type HttpRequest, listenTo } from '@lic/support/http-client';
import { LicProcess } from '@lic/support/lic-process';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';

const patiently = { timeout: 60_000, interval: 200 };

it('every server answers HTTPS, and seats and `lic console` keep working while servers die', async () => {
  await using triad = await TriadUnderTest.start(
    [
      { name: 'compare', version: '1', count: 2 },
      { name: 'render', version: '1', count: 10, metered: 'once' },
    ],
    ['failback=sticky'],
    'wss',
  );
  const first = await triad.healthyLeader();
  const [second = 0, last = 0] = [1, 2, 3].filter((rank) => rank !== first);
  const fileOf = (rank: number, name: string) => readFile(join(triad.servers[rank - 1]?.config ?? '', '../data', name));
  const originOf = (rank: number) => `https://127.0.0.1:${triad.basePort + 10 * rank - 9}`;
  const ask = async (rank: number, path: string, asking?: HttpRequest) =>
    askHttp(originOf(rank) + path, { ca: await fileOf(rank, 'tls.pem'), ...asking });
  const probes = (rank: number) =>
    Promise.all(['/health', '/ready', '/ready?control'].map(async (path) => (await ask(rank, path)).status));
  const probesOfAll = async () => (await Promise.all([1, 2, 3].map(probes))).map(String).sort();
  await expect.poll(probesOfAll, patiently).toEqual(['200,200,200', '200,200,503', '200,200,503']);

  // A standby forwards the admin request. The role is then valid on all servers, also for another server's page.
  const body = { name: 'ann', role: 'operator', key: (await adminKeyOf('secret')).publicKey };
  const ownToken = String(await fileOf(second, 'admin.token')).trim();
  expect(await ask(second, '/api/v1/admin/adminAdd', { token: ownToken, body })).toMatchObject({ status: 200 });
  await triad.agreed();
  const headers = { origin: originOf(first) };
  const allowed = { headers: { 'access-control-allow-origin': headers.origin } };
  expect(await ask(last, '/api/v1/me', { method: 'OPTIONS', headers })).toMatchObject({ status: 204, ...allowed });
  const me = { name: 'ann', origins: [1, 2, 3].map(originOf) };
  expect(await ask(last, '/api/v1/me', { token: 'secret', headers })).toMatchObject({ body: me, ...allowed });

  const tokenFile = join(triad.directory, 'ann.secret');
  await writeFile(tokenFile, 'secret');
  await using local = new LicProcess(
    'console',
    '--dir',
    triad.triadPath,
    '--token-file',
    tokenFile,
    '--no-open',
    '--json',
  );
  const [origin, token] = JSON.parse(await local.line('url')).url.split('/#token=');
  const askLocal = (path: string, asking?: HttpRequest) => askHttp(`${origin}/api/v1/${path}`, { token, ...asking });
  expect((await askLocal('me')).body).toMatchObject({ name: 'ann', role: 'operator', origins: [] });
  expect((await askLocal('status', { token: undefined })).status).toBe(401);
  expect((await askLocal('status', { token: 'secret' })).status).toBe(401);
  expect((await askLocal('status', { headers: { origin: 'http://127.0.0.1:1' } })).status).toBe(403);
  expect((await askLocal('status', { headers: { host: 'rebound.example.com' } })).status).toBe(403);
  expect((await askLocal('admin/drain', { body: { server: String(last) }, headers: { origin } })).status).toBe(200);

  using events = await listenTo(`${origin}/api/v1/events`, { token });
  await events.until('"drained":true');
  const who = { user: 'ann', host: 'desk' };
  const seat = { ...who, key: randomUUID(), feature: 'compare', count: 2 };
  const next = { ...who, key: randomUUID(), feature: 'compare', waitMs: 600_000 };
  const units = { ...who, key: randomUUID(), feature: 'render', count: 3 };
  const repeated = (rank: number, verb: string, body: object) =>
    until(`an answer to ${verb}`, async () => {
      const answer = await ask(rank, `/api/v1/${verb}`, { body });
      return answer.body.retryable === true ? undefined : answer.body;
    });
  const held = await repeated(first, 'checkout', seat);
  expect(await repeated(first, 'consume', units)).toMatchObject({ left: 7 });
  const waiting = repeated(second, 'checkout', next);
  await triad.until('a checkout waits', ({ pools }) => pools[0]?.queued === 1);
  await triad.agreed();
  triad.killServer(first);
  await events.until('"quorum":true,"stale":false,"degraded":true');
  expect(await repeated(last, 'checkout', seat)).toEqual(held);
  expect(await repeated(second, 'renew', { key: seat.key })).toEqual(held);
  expect(await repeated(last, 'consume', units)).toMatchObject({ left: 7 });
  expect((await triad.status()).pools).toMatchObject([{ inUse: 2, queued: 1 }, { inUse: 3 }]);
  expect(await repeated(last, 'checkin', { key: seat.key })).toEqual({ grants: [held.grants[0].id] });
  expect(await waiting).toMatchObject({ grants: [{ feature: 'compare' }] });
  expect((await askLocal('checkout', { body: seat })).status).toBe(404);
  // Read by a process that the server starts.
  expect((await askLocal('acts?limit=1')).body.rows).toMatchObject([{ by: 'ann', verb: 'drain' }]);

  triad.killServer(second);
  await events.until('"quorum":false');
  await expect.poll(() => probes(last), patiently).toEqual([200, 200, 503]);
  expect((await ask(last, '/api/v1/admin/transfer', { token: 'secret', body: {} })).status).toBe(503);
  expect(await ask(last, '/api/v1/renew', { body: { key: next.key } })).toMatchObject({ status: 503 });
  expect(await local.stop('SIGINT')).toBe(0);
});
