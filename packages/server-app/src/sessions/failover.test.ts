import { expect, it } from 'vitest';
import { holdMs, TestTriad } from './testing/test-triad.ts';

it.each([1, 2])('keeps a seat for a client that resumes at the next leader, with %i servers', async (servers) => {
  const triad = await TestTriad.start({ servers });
  const ann = await triad.client();
  const grant = await ann.hold();
  await triad.failOver();
  expect(await ann.resume(await triad.connect())).toMatchObject({ t: 'resumed', epoch: 2, grants: [grant] });
  ann.keepAlive();
  await triad.pass(2 * holdMs);
  expect(await (await triad.client('bob')).checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
});

it.each([undefined, {}])('binds no session of an earlier term, with the host %j', async (host) => {
  const triad = await TestTriad.start(host && { host });
  const ann = await triad.client();
  await ann.hold();
  triad.endTerm();
  await triad.serving();
  expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatRefused', code: 'RESUME' });
  await ann.resume();
  expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatAnswer', epoch: 2 });
});

it('grants nothing if the term ends between the commit and the answer, and the repeat gets that seat', async () => {
  const triad = await TestTriad.start();
  const ann = await triad.client();
  const release = triad.log.hold('results');
  const checkout = ann.sendCheckout();
  await triad.pass();
  triad.endTerm();
  release();
  expect(await checkout.wait()).toMatchObject({ t: 'error', code: 'UNKNOWN' });
  await triad.serving();
  expect(await ann.repeat(checkout).wait()).toMatchObject({ t: 'granted' });
  expect(triad.ledger.grantsOf(ann.session)).toHaveLength(1);
});

it('answers no heartbeat that was confirmed in a term that has ended', async () => {
  const triad = await TestTriad.start();
  const ann = await triad.client();
  await ann.hold();
  const release = triad.log.hold('barriers');
  const heartbeat = ann.sendHeartbeat();
  await triad.pass(1_000);
  triad.endTerm();
  release();
  expect(await heartbeat.wait()).toMatchObject({ t: 'heartbeatRefused', code: 'NOT_IN_CONTROL' });
});

it('applies a policy and a license at the next leader too', async () => {
  const triad = await TestTriad.start({ policy: { features: { cad: { exclude: [{ user: 'bob' }] } } } });
  await triad.reload({ features: [{ name: 'cad', count: 2 }] });
  await triad.failOver();
  expect(await (await triad.client('bob')).checkout()).toMatchObject({ denial: { code: 'EXCLUDED' } });
  await (await triad.client()).hold({ count: 2 });
});

it('lets a leader whose term has ended propose nothing more for its sessions', async () => {
  const triad = await TestTriad.start({ server: { returnMsOfClient: 5_000 } });
  const [ann, bob] = [await triad.client(), await triad.client('bob')];
  const grant = await ann.hold();
  await bob.checkout({ waitMs: 2 * holdMs });
  triad.endTerm();
  await triad.serving();
  for (const client of [ann, bob]) await client.resume();
  ann.keepAlive();
  bob.keepAlive();
  await triad.pass(3 * holdMs);
  expect(triad.ledger.grant(grant.id)).toBeDefined();
  expect(triad.log.proposals('reclaim')).toEqual([]);
  expect(triad.log.proposals('tick')).toHaveLength(1);
});

it('says through which standby a session is bound', async () => {
  const triad = await TestTriad.start({ servers: 2, features: [{ name: 'cad', count: 2 }] });
  await triad.pass(2_000);
  await (await triad.client('ann', { to: 'secondary', relay: true })).hold();
  await (await triad.client('bob')).hold();
  const { grants } = await triad.during(triad.leader.server.status());
  expect(grants.map(({ relayedBy }) => relayedBy)).toEqual(['secondary', undefined]);
});
