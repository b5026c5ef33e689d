import { limits } from '@lic/overload';
import { expect, it } from 'vitest';
import { httpTiming } from '../timing.ts';
import { holding, queueing, serverWith } from './scripted-server.test.fixture.ts';

it('serves an address while its checkouts wait, and answers those beyond their limit immediately', async () => {
  const { world, checkout, post, answer } = serverWith({ ...queueing(60_000), ...holding });
  const waiting = [];
  for (let n = 0; n < limits.http.queued.perKeyMax; n++) waiting.push(await checkout());
  expect(waiting.filter(({ status }) => status !== 0)).toHaveLength(0);
  for (const other of [await post('renew'), await post('checkin'), await answer('/health'), await answer('/metrics')])
    expect(other.status).toBe(200);
  expect(JSON.parse((await checkout()).body.toString())).toMatchObject({ code: 'QUEUED', details: { position: 2 } });
  expect((await checkout({ address: '192.0.2.2' })).status).toBe(0);
  await world.run({ forMs: httpTiming.queuedMsMax });
  expect((await checkout()).status).toBe(0);
});

it('serves renewals, checkins and probes of an address whose other requests are at their limit', async () => {
  const { checkout, post, answer } = serverWith(holding);
  for (let n = 0; n < limits.http.open.perKeyMax; n++) await checkout();
  expect(JSON.parse((await checkout()).body.toString())).toMatchObject({ code: 'BUSY' });
  for (const other of [await post('renew'), await post('checkin'), await answer('/health'), await answer('/ready?x')])
    expect(other.status).toBe(200);
});

it('limits the renewals of an address, too', async () => {
  const { post, answer } = serverWith({});
  for (let n = 0; n < limits.http.essential.perKeyMax; n++) await post('renew');
  expect(JSON.parse((await post('renew')).body.toString())).toMatchObject({ code: 'BUSY' });
  expect((await answer('/health', { address: '192.0.2.2' })).status).toBe(200);
});
