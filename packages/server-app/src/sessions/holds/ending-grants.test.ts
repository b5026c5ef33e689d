import { expect, it } from 'vitest';
import { cam, camHoldMs, expectEnd } from '../testing/grant-ends.ts';
import { holdMs, TestTriad, type TriadOptions } from '../testing/test-triad.ts';

const features = [{ name: 'cad', count: 3 }, cam];

/** A client that keeps its session alive, and whose grant was just revoked. */
async function revoked(feature: string, options: TriadOptions = {}) {
  const triad = await TestTriad.start({ features, ...options });
  const ann = await triad.client();
  const grant = await ann.hold({ feature });
  ann.keepAlive();
  await triad.pass(1_100);
  await triad.admin({ verb: 'revoke', grants: [grant.id], reason: 'audit' });
  const revokedMs = triad.runtime.monotonic();
  return { triad, ann, grant, ageMs: () => triad.runtime.monotonic() - revokedMs };
}

it('the reclaim timeout of an ending grant includes the lease extension', async () => {
  const { triad, grant } = await revoked('cad', { server: { returnMsOfClient: 3_000 } });
  await expectEnd(triad, grant, holdMs + 12_000);
});

it('each ending grant keeps its seat for its own hold, although its client sends heartbeats', async () => {
  const { triad, ann, grant: long } = await revoked('cam');
  const short = await ann.hold();
  await triad.admin({ verb: 'revoke', grants: [short.id], reason: 'audit' });
  await expectEnd(triad, short, holdMs);
  await expectEnd(triad, long, camHoldMs - holdMs - 250);
});

it("a heartbeat's answer lists the session's ending grants until each is acknowledged", async () => {
  const { triad, ann, grant } = await revoked('cad');
  const [second, active] = [await ann.hold(), await ann.hold()];
  const bob = await triad.client('bob');
  await bob.hold({ feature: 'cam' });
  await triad.admin({ verb: 'revoke', grants: [second.id], reason: 'audit' });
  await ann.checkin(active);
  const notice = { grant: grant.id, reason: 'revoked', note: 'audit' };
  expect(ann.link.pushed('ending')).toMatchObject([{ grants: [notice] }, { grants: [{ grant: second.id }] }]);
  expect(await ann.heartbeat()).toMatchObject({ ending: [notice, { grant: second.id }] });
  expect(await bob.heartbeat()).toMatchObject({ ending: [] });
  await ann.ask({ t: 'acknowledge', grants: [second.id] });
  expect(await ann.heartbeat()).toMatchObject({ ending: [notice] });
  await ann.ask({ t: 'acknowledge', grants: [grant.id] });
  expect(await ann.heartbeat()).toMatchObject({ ending: [] });
  await triad.pass(holdMs + 500);
  expect(triad.log.proposals('settle')).toEqual([]);
});

it('a settlement that fails is retried', async () => {
  const { triad, grant } = await revoked('cad');
  const stopFailing = triad.log.fail('settle');
  await triad.pass(holdMs + 500);
  stopFailing();
  await triad.pass(250);
  expect(triad.ledger.grant(grant.id)).toBeUndefined();
});

it('a new leader reports the end, and continues its hold', async () => {
  const { triad, ann, grant, ageMs } = await revoked('cad');
  await triad.pass(2_000);
  triad.endTerm();
  await triad.serving();
  await ann.resume();
  expect(await ann.heartbeat()).toMatchObject({ ending: [{ grant: grant.id }] });
  await expectEnd(triad, grant, holdMs - ageMs());
});

it('a restarted server that has become the leader takes the age of an end from a peer', async () => {
  const { triad, grant, ageMs } = await revoked('cam', { servers: 2 });
  await triad.pass(5_000);
  await triad.failOver();
  await triad.startServer('primary');
  await triad.pass(1_000);
  await triad.admin({ verb: 'transfer', to: 'primary' });
  await triad.serving();
  expect(triad.leader.name).toBe('primary');
  await expectEnd(triad, grant, camHoldMs - ageMs());
});

it('a single server that has restarted begins the reclaim timeout anew', { tags: 'slow' }, async () => {
  const { triad, ann, grant } = await revoked('cad');
  await triad.pass(3_000);
  await triad.failOver();
  await triad.pass(1_000);
  await ann.resume(await triad.connect());
  await triad.pass(2_000);
  expect(triad.ledger.grant(grant.id)).toMatchObject({ state: 'ending' });
  await triad.until(() => triad.ledger.grant(grant.id) === undefined, holdMs - 2_500);
});

it('an idle grant is ended by the next heartbeat if the first attempt has failed', async () => {
  const triad = await TestTriad.start({ policy: { features: { cad: { idle: '30m' } } } });
  const ann = await triad.client();
  const { id } = await ann.hold();
  const idle = [{ grant: id, ms: 31 * 60_000 }];
  const stopFailing = triad.log.fail('revoke');
  await ann.sendHeartbeat({ idle }).wait();
  stopFailing();
  ann.sendHeartbeat({ idle });
  expect(await ann.link.next('ending')).toMatchObject({ grants: [{ grant: id, reason: 'idle' }] });
});
