// Guarantee Q4 Personal keys.
import { expect, it } from 'vitest';
import { keyPair } from './testing/licenses.ts';
import { borrow, checkout, consume } from './testing/seat-requests.ts';
import { holdMs, TestTriad } from './testing/test-triad.ts';

const { publicKey: personalKey } = await keyPair(50);
const validMs = 1_000;
const features = [
  { name: 'cad', count: 2, borrow: { longestSeconds: 3_600, countMax: 1 } },
  { name: 'pages', count: 10, metered: 'once' as const },
];

/** A hosted server, and a client of ann whose personal key is valid for `validMs`. */
async function start() {
  const triad = await TestTriad.start({ features, host: {} });
  await triad.admin({ verb: 'userAdd', users: [{ name: 'ann', key: personalKey }], forMs: validMs });
  const withKey = { remote: { personalKey } };
  return { triad, withKey, ann: await triad.client('ann', withKey) };
}

it.each([checkout, borrow, consume])(
  'lets a client show a newer key before it denies a $t to an expired one',
  async (request) => {
    const { triad, ann, withKey } = await start();
    await ann.hold();
    await triad.pass(validMs);
    const sent = ann.send(request);
    await triad.until(() => ann.link.end);
    expect(sent.answer()).toBeUndefined();
    await ann.resume(await triad.connect(withKey));
    expect(await ann.repeat(sent).wait()).toMatchObject({ t: 'denied', denial: { code: 'KEY_EXPIRED' } });
    await triad.until(() => ann.link.end, 20);
  },
);

it('closes the connection after it has denied a queued checkout of a removed key', async () => {
  const { triad, ann } = await start();
  await (await triad.client('bob')).hold({ count: 2 });
  await ann.checkout({ waitMs: 60_000 });
  await triad.admin({ verb: 'userRemove', names: ['ann'] });
  await triad.until(() => ann.link.end, 20);
  expect(ann.link.pushed('denied')).toHaveLength(1);
});

it("shows a person's key no other holder, also if a repeated request names that holder", async () => {
  const { triad, ann } = await start();
  await ann.hold();
  await (await triad.client('bob')).hold();
  const sent = ann.sendCheckout();
  await sent.wait();
  const repeated = await ann.ask({ ...checkout, seq: 2, user: 'bob' });
  expect(repeated).toMatchObject({ denial: { code: 'NO_SEATS', holders: [{ user: 'ann' }, { user: '***' }] } });
});

it('keeps the seat of a key that has expired, but not a session that holds nothing', async () => {
  const { triad, ann } = await start();
  const grant = await ann.hold();
  ann.keepAlive();
  await triad.pass(2 * holdMs);
  expect(triad.ledger.grant(grant.id)).toMatchObject({ state: 'active' });
  await ann.checkin(grant);
  await triad.pass(holdMs + 500);
  expect(triad.ledger.session(ann.session)).toBeUndefined();
});

it('keeps a session of a valid key that holds nothing', async () => {
  const { triad } = await start();
  const bob = await triad.client('bob');
  await bob.checkin(await bob.hold());
  bob.keepAlive();
  await triad.pass(2 * holdMs);
  expect(triad.ledger.session(bob.session)).toBeDefined();
});

it('counts the heartbeats of an expired key whose checkout from before is in flight', async () => {
  const { triad, ann } = await start();
  await ann.checkin(await ann.hold());
  const release = triad.log.hold();
  const sent = ann.sendCheckout();
  ann.keepAlive();
  await triad.pass(holdMs + 500);
  release();
  await triad.pass();
  expect(sent.answer()).toMatchObject({ t: 'granted' });
  expect(triad.ledger.grantsOf(ann.session)).toHaveLength(1);
});

it('keeps the seat of an expired key whose queued checkout has not been denied yet', async () => {
  const { triad, ann } = await start();
  const grant = await ann.hold({ count: 2 });
  await ann.checkout({ waitMs: 60_000 });
  triad.log.fail('tick');
  ann.keepAlive();
  await triad.pass(holdMs + 2 * validMs);
  expect(triad.ledger.grant(grant.id)).toMatchObject({ state: 'active' });
});

it("shows a service's key the seats of the user that its request names", async () => {
  const triad = await TestTriad.start({ features, host: {} });
  await triad.admin({ verb: 'userAdd', users: [{ name: 'web', key: personalKey }], isService: true });
  const service = await triad.client('web', { remote: { personalKey } });
  await service.hold({ user: 'ann' });
  await service.hold({ user: 'bob' });
  const denial = { code: 'NO_SEATS', holders: [{ user: '***' }, { user: 'bob' }] };
  expect(await service.checkout({ user: 'bob' })).toMatchObject({ denial });
});
