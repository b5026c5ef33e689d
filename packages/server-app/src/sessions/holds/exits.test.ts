import { limits } from '@lic/overload';
import { expect, it } from 'vitest';
import { holdMs, TestTriad } from '../testing/test-triad.ts';

async function exitingHolder() {
  const triad = await TestTriad.start({ features: [{ name: 'cad', count: 2 }] });
  const ann = await triad.client();
  const grant = await ann.hold();
  await ann.sendHeartbeat({ exiting: true }).wait();
  return { triad, ann, grant };
}

async function expectTimeout(triad: TestTriad, { id }: { readonly id: string }): Promise<void> {
  await triad.pass(holdMs - 1_000);
  expect(triad.ledger.grant(id), 'the grant has ended too early').toBeDefined();
  await triad.pass(2_000);
  expect(triad.ledger.grant(id)).toBeUndefined();
}

it('an exiting client is served until it closes its connection, which ends its session', async () => {
  const { triad, ann, grant } = await exitingHolder();
  expect(ann.link.pushed('welcome')).toMatchObject([{ exits: true }]);
  const stop = ann.keepAlive();
  await triad.pass(2 * holdMs);
  expect(await ann.checkin(await ann.hold())).toMatchObject({ t: 'done' });
  expect(triad.ledger.grant(grant.id)).toBeDefined();
  stop();
  ann.link.close();
  await triad.pass();
  expect(triad.ledger.session(ann.session)).toBeUndefined();
  expect(triad.log.proposals('reclaim')).toEqual([]);
});

it('the close also frees the seat of a checkout that was in flight', async () => {
  const { triad, ann } = await exitingHolder();
  ann.sendCheckout();
  ann.link.close();
  await triad.pass();
  expect(triad.ledger.session(ann.session)).toBeUndefined();
});

it('a reset frees nothing, since the exiting process may still work', async () => {
  const { triad, ann, grant } = await exitingHolder();
  ann.link.cut();
  await expectTimeout(triad, grant);
});

it('a connection that the server closes frees nothing', async () => {
  const { triad, ann, grant } = await exitingHolder();
  for (let count = 0; count < limits.connections.badMessagesMax; count++)
    ann.link.send({ t: 'hello', protocol: { min: 3, max: 3 }, nonce: 'A'.repeat(43), agent: 'again' });
  await triad.pass();
  expect(ann.link.end).toBeDefined();
  expect(triad.ledger.grant(grant.id)).toBeDefined();
});

it('the announcement applies to one binding', async () => {
  const { triad, ann, grant } = await exitingHolder();
  const first = ann.link;
  await ann.resume((await triad.client()).link);
  first.send({ t: 'heartbeat', session: ann.session, epoch: ann.epoch, number: 99, exiting: true });
  first.close();
  await ann.heartbeat();
  ann.link.close();
  await expectTimeout(triad, grant);
});

it('the reclaim timeout applies if the session can not be ended', async () => {
  const { triad, ann, grant } = await exitingHolder();
  triad.log.fail('goodbye');
  ann.link.close();
  await expectTimeout(triad, grant);
});

it.each([false, true])(
  'after a failover, the client has to repeat its announcement (repeated: %s)',
  async (repeats) => {
    const { triad, ann, grant } = await exitingHolder();
    await triad.failOver();
    await ann.resume((await triad.client()).link);
    await ann.sendHeartbeat(repeats ? { exiting: true } : {}).wait();
    expect(triad.ledger.grant(grant.id)).toBeDefined();
    ann.link.close();
    await triad.pass();
    expect(triad.ledger.grant(grant.id) === undefined).toBe(repeats);
  },
);

it('a close frees nothing once the term of its announcement has ended', async () => {
  const { triad, ann, grant } = await exitingHolder();
  triad.endTerm();
  await triad.serving();
  ann.link.close();
  await triad.pass();
  expect(triad.ledger.grant(grant.id)).toBeDefined();
});
