import { limits } from '@lic/overload';
import { expect, it } from 'vitest';
import { TestClient } from './testing/test-client.ts';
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

it('leaves a session that it does not know to an instance that it has not met yet, and resumes its own', async () => {
  const triad = await TestTriad.start();
  const [ann, stranger] = [await triad.client(), await triad.client('stranger')];
  await ann.hold();
  await triad.reload({ servers: 2 });
  expect(await stranger.resume()).toMatchObject({ code: 'NOT_IN_CONTROL', details: { reason: 'OTHER_INSTANCE' } });
  await ann.resume();
  await triad.pass();
  const answers = ({ link }: TestClient) => link.received.flatMap((message) => ('id' in message ? message.t : []));
  expect([answers(stranger), answers(ann)]).toEqual([['error'], ['granted', 'resumed']]);
});

it.each([
  ['returning clients', true],
  ['one client that resumes as often', false],
])('pauses the holds during a storm of %s: %s', async (_who, areMany) => {
  const { clientsMin } = limits.storm;
  const triad = await TestTriad.start({ features: [{ name: 'cad', count: 100 }] });
  const late = await triad.client('late');
  const names = { user: 'ann', host: 'desk' };
  const newClient = () => new TestClient(late.link, triad.runtime, names);
  const clients = areMany
    ? Array.from({ length: clientsMin }, newClient)
    : new Array<TestClient>(clientsMin).fill(newClient());
  for (const client of new Set([late, ...clients])) client.sendCheckout();
  await triad.pass();
  triad.endTerm();
  await triad.serving();
  for (const client of clients) await client.resume();
  await triad.pass(holdMs + 500);
  expect(triad.ledger.grantsOf(late.session)).toHaveLength(areMany ? 1 : 0);
});
