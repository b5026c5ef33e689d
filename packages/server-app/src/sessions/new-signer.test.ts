// Guarantee C2 Verified licenses, for the seats that the ledger grants from the queue.
import { describe, expect, it } from 'vitest';
import { borrow, consume } from './testing/seat-requests.ts';
import { TestTriad } from './testing/test-triad.ts';

const outdated = { t: 'error', code: 'BUSY', details: { reason: 'OUTDATED' } };

/**
 * Ann holds the only seat, and two programs of bob wait for it. They share seats, so the ledger serves `second` together
 * with `first`. Then a license of `signer` is loaded, and all but `second` verify it on a new connection.
 */
async function afterReload(signer: 'first' | 'second') {
  const features = [
    { name: 'cad', count: 1, sharedBy: ['user' as const] },
    { name: 'viewer', count: 5 },
  ];
  const triad = await TestTriad.start({ features });
  const [ann, first, second] = [await triad.client(), await triad.client('bob'), await triad.client('bob')];
  const grant = await ann.hold();
  await first.checkout({ waitMs: 60_000 });
  const checkout = second.sendCheckout({ waitMs: 60_000 });
  await checkout.wait();
  await triad.reload({ signer });
  for (const client of [ann, first]) await client.resume(await triad.connect());
  /** Frees ann's seat, and holds the commit that assigns it. */
  const beginAssigning = async () => {
    const release = triad.log.hold();
    ann.send({ t: 'checkin', grant: grant.id });
    await triad.pass();
    release();
    const releaseAssignment = triad.log.hold();
    await triad.pass();
    return releaseAssignment;
  };
  const states = () => [first, second].map(({ session }) => triad.ledger.grantsOf(session)[0]?.state);
  return { triad, ann, grant, first, second, checkout, beginAssigning, states };
}

it.each([
  ['first', 'connected', 'active'],
  ['first', 'away', 'active'],
  ['second', 'connected', 'ending'],
  ['second', 'away', 'ending'],
] as const)('under the %s signer, the grant of an unaware client that is %s is %s', async (signer, where, state) => {
  const { triad, ann, grant, first, second, states } = await afterReload(signer);
  if (where === 'away') second.link.cut();
  await ann.checkin(grant);
  await triad.pass();
  expect(states()).toEqual(['active', state]);
  expect(first.link.pushed('granted')).toHaveLength(1);
  const isTold = signer === 'first' && where === 'connected';
  expect(second.link.pushed('granted')).toHaveLength(isTold ? 1 : 0);
  expect(second.link.end === undefined).toBe(isTold);
});

it('keeps the grant of a client that had verified the signer, but lost its connection during the assignment', async () => {
  const { triad, first, beginAssigning, states } = await afterReload('second');
  const release = await beginAssigning();
  first.link.cut();
  await triad.pass();
  release();
  await triad.pass();
  expect(states()).toEqual(['active', 'ending']);
});

it.each(['resume', 'repeated checkout'])('hands no grant that is being taken back to a %s', async (how) => {
  const { triad, second, checkout, beginAssigning } = await afterReload('second');
  second.link.cut();
  second.link = await triad.connect();
  const release = await beginAssigning();
  const sent = how === 'resume' ? second.sendResume() : second.repeat(checkout);
  await triad.pass();
  release();
  expect(await sent.wait()).toMatchObject(outdated);
  await triad.pass();
  const removed = how === 'resume' ? { grants: [{ state: 'ending' }] } : { code: 'ENDED', reason: 'removed' };
  expect(await second.repeat(sent).wait()).toMatchObject(removed);
});

it('serves other clients while a grant is being taken back', async () => {
  const { triad, ann, grant, first, second } = await afterReload('second');
  second.link.cut();
  await ann.checkin(grant);
  await triad.pass();
  expect(await first.resume()).toMatchObject({ t: 'resumed', grants: [{ state: 'active' }] });
  expect(await ann.checkin(await ann.hold({ feature: 'viewer' }))).toMatchObject({ t: 'done' });
});

it('repeats a revocation that has failed, and withholds the grant meanwhile', async () => {
  const { triad, ann, grant, second } = await afterReload('second');
  second.link.cut();
  const stopFailing = triad.log.fail('revoke');
  await ann.checkin(grant);
  await triad.pass();
  const sent = second.sendResume(await triad.connect());
  expect(await sent.wait()).toMatchObject(outdated);
  stopFailing();
  await triad.pass(1_000);
  expect(await second.repeat(sent).wait()).toMatchObject({ t: 'resumed', grants: [{ state: 'ending' }] });
});

describe('a shared grant of a client that has verified the new signer', () => {
  /** The ledger has served `second`, but the decision to keep its grant can't be committed yet. */
  async function undecided() {
    const parts = await afterReload('second');
    const { triad, ann, grant, second } = parts;
    await second.resume(await triad.connect());
    const stopFailing = triad.log.fail('revoke');
    await ann.checkin(grant);
    await triad.pass();
    return { ...parts, stopFailing };
  }

  it('reaches the client only once the log says that it stays', async () => {
    const { triad, second, stopFailing, states } = await undecided();
    expect(await second.sendResume().wait()).toMatchObject(outdated);
    expect(second.link.pushed('granted')).toEqual([]);
    stopFailing();
    await triad.pass(1_000);
    expect(states()).toEqual(['active', 'active']);
    expect(second.link.pushed('granted')).toHaveLength(1);
  });

  it('is listed in a resume afterwards', async () => {
    const { triad, second, stopFailing } = await undecided();
    stopFailing();
    await triad.pass(1_000);
    expect(await second.resume()).toMatchObject({ t: 'resumed', grants: [{ state: 'active' }] });
  });

  it('makes the client reconnect if it is revoked before that', async () => {
    const { triad, second, stopFailing } = await undecided();
    const [grant] = triad.ledger.grantsOf(second.session);
    stopFailing();
    await triad.admin({ verb: 'revoke', grants: [grant!.id], reason: 'not needed' });
    await triad.pass(1_000);
    expect(second.link.pushed('granted')).toEqual([]);
    expect(second.link.end).toBeDefined();
  });

  it('is taken back by the next leader if that was never committed', async () => {
    const { triad, stopFailing, states } = await undecided();
    triad.endTerm();
    stopFailing();
    await triad.serving();
    await triad.pass(1_000);
    expect(states()).toEqual(['active', 'ending']);
    expect(triad.log.proposals('revoke').filter(({ grants }) => grants.length === 0)).toHaveLength(1);
  });
});

it('names the active license in each answer that gives seats or units', async () => {
  const features = [
    { name: 'cad', count: 2, borrow: { longestSeconds: 3_600, countMax: 1 } },
    { name: 'pages', count: 10, metered: 'once' as const },
  ];
  const triad = await TestTriad.start({ features });
  const ann = await triad.client();
  await triad.reload({});
  const { licenseHash } = triad.ledger.summary();
  expect([
    await ann.checkout(),
    await ann.resume(),
    await ann.ask({ ...consume, count: 3 }),
    await ann.ask(borrow),
  ]).toMatchObject([
    { t: 'granted', licenseHash },
    { t: 'resumed', licenseHash },
    { t: 'consumed', licenseHash, consumption: { count: 3 } },
    { t: 'borrowed', licenseHash, token: expect.any(String) },
  ]);
});
