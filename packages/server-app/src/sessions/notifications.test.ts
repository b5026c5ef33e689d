import { describe, expect, it } from 'vitest';
import { TestTriad, type TriadOptions } from './testing/test-triad.ts';

const features = [
  { name: 'cad', count: 1 },
  { name: 'viewer', count: 5 },
];

/** Ann holds the only seat of `cad`, and bob has a session. The leader no longer waits for absent clients. */
async function start(options?: TriadOptions, bobHasRole = false) {
  const triad = await TestTriad.start({ features, ...options });
  await triad.pass(1_000);
  const ann = await triad.client();
  const grant = await ann.hold();
  const bob = await triad.client('bob', { remote: { hasRole: bobHasRole } });
  await bob.hold({ feature: 'viewer' });
  return { triad, ann, grant, bob };
}

describe('a queued checkout', () => {
  it('gets a freed seat unasked, and any other checkout gets only its answer', async () => {
    const { triad, ann, grant, bob } = await start();
    expect(await bob.checkout({ waitMs: 3_000 })).toMatchObject({
      t: 'queued',
      seq: 2,
      epoch: 1,
      place: { feature: 'cad', count: 1, checkoutSeq: 2, position: 1 },
    });
    await bob.hold({ feature: 'viewer' });
    await ann.checkin(grant);
    await triad.pass();
    const { licenseHash } = triad.ledger.summary();
    expect(bob.link.pushed('granted')).toMatchObject([{ seq: 2, epoch: 1, grant: { feature: 'cad' }, licenseHash }]);
  });

  it.each([
    [false, false, '***'],
    [true, false, 'ann'],
    [false, true, 'ann'],
  ])('and a denied one name the holder (public names: %s, role: %s) as %s', async (areNamesPublic, hasRole, user) => {
    const { bob } = await start({ server: { areNamesPublic } }, hasRole);
    expect(await bob.checkout()).toMatchObject({ denial: { code: 'NO_SEATS', holders: [{ user }] } });
    await bob.checkout({ waitMs: 500 });
    expect(await bob.link.next('denied')).toMatchObject({
      seq: 3,
      epoch: 1,
      denial: { code: 'WAIT_OVER', holders: [{ user }] },
    });
  });

  it('and a denied one show clients their own seats', async () => {
    const { triad, ann } = await start();
    const own = { denial: { holders: [{ user: 'ann', host: 'ann-pc' }] } };
    expect(await ann.checkout()).toMatchObject(own);
    expect(await (await triad.client('ann')).checkout()).toMatchObject(own);
    await ann.checkout({ waitMs: 500 });
    expect(await ann.link.next('denied')).toMatchObject(own);
  });

  it('that is canceled is not denied', async () => {
    const { triad, bob } = await start();
    await bob.checkout({ waitMs: 500 });
    expect(await bob.ask({ t: 'cancel', checkoutSeq: 2 })).toMatchObject({ t: 'done' });
    await triad.pass(1_000);
    expect(bob.link.pushed('denied')).toEqual([]);
  });

  it('whose client is away gets a freed seat after the resume, ahead of a later checkout', async () => {
    const { triad, ann, grant, bob } = await start();
    await bob.checkout({ waitMs: 3_000 });
    bob.link.cut();
    await ann.checkin(grant);
    const [link, eve] = [await triad.connect(), await triad.client('eve')];
    const release = triad.log.hold();
    const resume = bob.sendResume(link);
    await triad.pass();
    const later = eve.sendCheckout();
    await triad.pass();
    release();
    await triad.pass();
    expect(resume.answer()).toMatchObject({ t: 'resumed', queue: [{ position: 1 }] });
    expect(later.answer()).toMatchObject({ t: 'denied' });
    expect(link.pushed('granted')).toMatchObject([{ seq: 2, epoch: 2 }]);
  });

  it('whose client is away keeps no free seat from others', async () => {
    const { triad, ann, grant, bob } = await start();
    await bob.checkout({ waitMs: 3_000 });
    await bob.resume();
    bob.link.cut();
    await ann.checkin(grant);
    await (await triad.client('eve')).hold();
  });
});

describe('an answer that lists a queue entry which has ended meanwhile', () => {
  const outdated = { t: 'error', code: 'BUSY', details: { reason: 'OUTDATED' } };

  it('is withheld from a checkout, whose repeat gets the grant', async () => {
    const { triad, ann, grant, bob } = await start();
    const release = triad.log.hold('results');
    const checkout = bob.sendCheckout({ waitMs: 3_000 });
    await triad.pass();
    ann.send({ t: 'checkin', grant: grant.id });
    await triad.pass();
    release();
    expect(await checkout.wait()).toMatchObject(outdated);
    expect(await bob.repeat(checkout).wait()).toMatchObject({ t: 'granted' });
    expect(bob.link.received.filter(({ t }) => t === 'queued')).toEqual([]);
  });

  it('is withheld from a resume, whose repeat lists what is left', async () => {
    const { triad, bob } = await start();
    await bob.checkout({ waitMs: 500 });
    await bob.checkout({ waitMs: 3_000 });
    bob.link.cut();
    const link = await triad.connect();
    const release = triad.log.hold('results');
    const resume = bob.sendResume(link);
    await triad.pass(1_000);
    release();
    expect(await resume.wait()).toMatchObject(outdated);
    expect(await bob.repeat(resume).wait()).toMatchObject({ t: 'resumed', queue: [{ checkoutSeq: 3 }] });
    expect(link.received.filter(({ t }) => t === 'resumed')).toHaveLength(1);
  });
});

describe('the end of a grant', () => {
  it('by a revocation is announced, and repeated with each heartbeat until it is acknowledged', async () => {
    const { triad, ann, grant, bob } = await start();
    await triad.admin({ verb: 'revoke', grants: [grant.id], reason: 'maintenance' });
    const grants = [{ grant: grant.id, reason: 'revoked', note: 'maintenance' }];
    expect(await ann.heartbeat()).toMatchObject({ ending: grants });
    expect(ann.link.pushed('ending')).toEqual([{ t: 'ending', grants }]);
    expect(await ann.resume()).toMatchObject({ grants: [{ id: grant.id, state: 'ending' }] });
    expect(await bob.checkout()).toMatchObject({ t: 'denied' });
    await ann.ask({ t: 'acknowledge', grants: [grant.id] });
    expect(await ann.heartbeat()).toMatchObject({ ending: [] });
    expect(ann.link.pushed('ended')).toEqual([]);
    await bob.hold();
  });

  it('by the expiry of its license is announced, and listed by the next resume', async () => {
    const { ann, grant } = await start({
      features: [{ name: 'cad', count: 1, expiresAt: '2026-01-01T00:00:03Z' }, features[1]!],
    });
    const grants = [{ grant: grant.id, reason: 'expired' }];
    expect(await ann.link.next('ended')).toEqual({ t: 'ended', grants });
    expect(await ann.resume()).toMatchObject({ grants: [], ended: grants });
  });

  it('by its own client is not announced', async () => {
    const { triad, ann, grant, bob } = await start();
    await ann.checkin(grant);
    await bob.ask({ t: 'goodbye' });
    await triad.pass();
    expect([...ann.link.pushed('ended'), ...bob.link.pushed('ended')]).toEqual([]);
  });
});
