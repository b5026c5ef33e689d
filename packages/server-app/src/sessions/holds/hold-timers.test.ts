import { describe, expect, it } from 'vitest';
import { cam, camHoldMs, expectEnd } from '../testing/grant-ends.ts';
import { holdMs, TestTriad } from '../testing/test-triad.ts';

const features = [{ name: 'cad', count: 9 }, cam];

async function holder() {
  const triad = await TestTriad.start({ features });
  const ann = await triad.client();
  return { triad, ann, grant: await ann.hold() };
}

describe('a seat', () => {
  it('is reclaimed by the silence of its own client alone', { tags: 'slow' }, async () => {
    const { triad, ann, grant } = await holder();
    ann.keepAlive();
    const silent = [];
    for (const user of ['bob', 'cy', 'di']) {
      silent.push(await (await triad.client(user)).hold());
      await triad.pass(1_000);
    }
    const held = [];
    await triad.pass(holdMs - 3_500);
    for (let second = 0; second < 4; second++) {
      held.push(silent.filter(({ id }) => triad.ledger.grant(id) !== undefined).length);
      await triad.pass(1_000);
    }
    expect(held).toEqual([3, 2, 1, 0]);
    await triad.pass(2 * holdMs);
    expect(triad.ledger.grant(grant.id)).toMatchObject({ state: 'active' });
  });

  it('has its own hold if its session has a longer one too', async () => {
    const triad = await TestTriad.start({ features });
    const ann = await triad.client();
    const long = await ann.hold({ feature: 'cam' });
    await triad.pass(1_000);
    await expectEnd(triad, await ann.hold(), holdMs);
    expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatRefused', code: 'RESUME' });
    expect(await ann.resume()).toMatchObject({ grants: [long] });
    await expectEnd(triad, long, camHoldMs);
  });

  it('is kept while the server is overloaded, since heartbeats may be unread', { tags: 'slow' }, async () => {
    let isOverloaded = true;
    const triad = await TestTriad.start({ host: { isOverloaded: () => isOverloaded } });
    await triad.pass(2_500);
    const { id } = await (await triad.client()).hold();
    await triad.pass(3 * holdMs);
    isOverloaded = false;
    await triad.pass(holdMs - 100);
    expect(triad.ledger.grant(id)).toBeDefined();
    await triad.until(() => triad.ledger.grant(id) === undefined, 3_000);
  });
});

describe('after an election', () => {
  it('each hold begins anew', async () => {
    const { triad, grant } = await holder();
    const long = await (await triad.client('bob')).hold({ feature: 'cam' });
    await triad.pass(holdMs - 2_500);
    triad.endTerm();
    await triad.serving();
    await expectEnd(triad, grant, holdMs);
    await expectEnd(triad, long, camHoldMs - holdMs - 250);
  });

  it('no timer of the earlier term reclaims the seats of a live client', async () => {
    const triad = await TestTriad.start({ features });
    const ann = await triad.client();
    const grants = [await ann.hold({ feature: 'cam' }), await ann.hold()];
    triad.endTerm();
    await triad.serving();
    await ann.resume(await triad.connect());
    ann.keepAlive();
    await triad.pass(camHoldMs + 1_000);
    expect(triad.ledger.grantsOf(ann.session)).toMatchObject(grants.map(({ id }) => ({ id })));
  });

  it('the reclaim timeout of a client that has resumed counts from its last message', async () => {
    const { triad, ann, grant } = await holder();
    triad.endTerm();
    await triad.serving();
    await triad.pass(holdMs - 100);
    await ann.resume(await triad.connect());
    await expectEnd(triad, grant, holdMs);
  });
});

describe('a reclaim', () => {
  it('that is in flight is not proposed again, and lets no heartbeat extend the lease', async () => {
    const { triad, ann, grant } = await holder();
    const release = triad.log.hold();
    await triad.pass(holdMs + 1_000);
    expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatRefused', code: 'RESUME' });
    expect(triad.log.proposals('reclaim')).toHaveLength(1);
    release();
    await triad.pass();
    expect(triad.ledger.grant(grant.id)).toBeUndefined();
  });

  it('that fails is retried after a backoff', async () => {
    const { triad, grant } = await holder();
    const stopFailing = triad.log.fail('reclaim');
    await triad.pass(holdMs + 1_100);
    expect(triad.log.proposals('reclaim').length).toBeLessThan(10);
    stopFailing();
    await triad.pass(250);
    expect(triad.ledger.grant(grant.id)).toBeUndefined();
  });

  it('that has failed is not retried if the client has resumed', async () => {
    const { triad, ann, grant } = await holder();
    const stopFailing = triad.log.fail('reclaim');
    await triad.pass(holdMs + 100);
    stopFailing();
    expect(await ann.resume()).toMatchObject({ grants: [grant] });
    const heartbeat = ann.sendHeartbeat();
    await expectEnd(triad, grant, holdMs);
    expect(heartbeat.answer()).toMatchObject({ t: 'heartbeatAnswer' });
  });

  it('that fails after the end of its term is not retried in the next one', async () => {
    const { triad, grant } = await holder();
    const release = triad.log.hold();
    await triad.pass(holdMs + 100);
    triad.endTerm();
    const stopFailing = triad.log.fail('reclaim');
    release();
    await triad.serving();
    stopFailing();
    await expectEnd(triad, grant, holdMs);
  });
});

it('a new leader waits for the extended hold', async () => {
  const triad = await TestTriad.start({ server: { returnMsOfClient: 3_000 } });
  const grant = await (await triad.client()).hold();
  await triad.pass(1_100);
  await triad.failOver();
  // The extension is two leases, and has their drift.
  await expectEnd(triad, grant, holdMs + 12_000);
});
