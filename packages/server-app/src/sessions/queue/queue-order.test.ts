import { describe, expect, it } from 'vitest';
import type { TestClient } from '../testing/test-client.ts';
import { TestTriad, type TriadOptions } from '../testing/test-triad.ts';

const waitMs = 60_000;
/** How long a new leader waits for the head of a queue, with some time to spare. */
const headMs = 1_100;
const features = [
  { name: 'cad', count: 1 },
  { name: 'cam', count: 1 },
];

/** Ann has the only seat of `cad`, and Bob and then Cy wait for it. */
async function queued(options: TriadOptions = {}) {
  const triad = await TestTriad.start({ features, ...options });
  await triad.pass(headMs);
  const [ann, bob, cy] = [await triad.client('ann'), await triad.client('bob'), await triad.client('cy')];
  const grant = await ann.hold();
  for (const client of [bob, cy]) await client.checkout({ waitMs });
  /** Those who hold a seat, once the messages in flight have arrived. */
  const holders = async (...others: TestClient[]): Promise<string[]> => {
    await triad.pass();
    const clients = [ann, bob, cy, ...others];
    return clients
      .filter(({ session }) => triad.ledger.grantsOf(session).length > 0)
      .map(({ opening }) => opening.user);
  };
  return { triad, ann, bob, cy, grant, holders };
}

describe('a freed seat', () => {
  it('goes to the queued checkouts in their order, with one command each', { tags: 'slow' }, async () => {
    const { triad, ann, bob, grant, holders } = await queued();
    await ann.checkin(grant);
    const granted = await bob.link.next('granted');
    expect(await holders()).toEqual(['bob']);
    await bob.checkin(granted.grant);
    expect(await holders()).toEqual(['cy']);
    expect(triad.log.proposals('assign')).toHaveLength(2);
  });

  it('is assigned once, also if other commands are applied meanwhile', async () => {
    const { triad, ann, grant, holders } = await queued();
    const di = await triad.client('di');
    ann.send({ t: 'checkin', grant: grant.id });
    di.sendCheckout({ feature: 'cam' });
    expect(await holders()).toEqual(['bob']);
    expect(triad.log.proposals('assign')).toHaveLength(1);
  });

  it('passes over a client without a connection, which keeps its position', { tags: 'slow' }, async () => {
    const { triad, ann, bob, cy, grant, holders } = await queued();
    await ann.checkout({ waitMs });
    bob.link.cut();
    await ann.checkin(grant);
    const granted = await cy.link.next('granted');
    await bob.resume(await triad.connect());
    await cy.checkin(granted.grant);
    expect(await holders()).toEqual(['bob']);
  });

  it('reaches a client that resumes while it is being assigned', async () => {
    const { triad, ann, bob, grant, holders } = await queued();
    const link = await triad.connect();
    ann.send({ t: 'checkin', grant: grant.id });
    bob.sendResume(link);
    expect(await holders()).toEqual(['bob']);
  });

  it('stays free for a larger checkout, while a later one is served from another pool', async () => {
    const triad = await TestTriad.start({
      features: [
        { name: 'cad', count: 2 },
        { name: 'cad', count: 1, version: '2.0' },
      ],
    });
    const [ann, bob, cy] = [await triad.client('ann'), await triad.client('bob'), await triad.client('cy')];
    const version = '1.0';
    const grants = [await ann.hold({ version }), await ann.hold({ version: '2.0' }), await ann.hold({ version })];
    await bob.checkout({ version, count: 2, waitMs });
    await cy.checkout({ version, waitMs });
    for (const grant of grants) {
      await ann.checkin(grant);
      await triad.pass();
    }
    expect([bob, cy].map(({ link }) => link.pushed('granted').length)).toEqual([1, 1]);
  });

  it('is assigned again after a failure', { tags: 'slow' }, async () => {
    const { triad, ann, grant, holders } = await queued();
    const stopFailing = triad.log.fail('assign');
    await ann.checkin(grant);
    await triad.pass(250);
    expect(triad.log.proposals('assign').length).toBeLessThan(5);
    stopFailing();
    await triad.pass(100);
    expect(await holders()).toEqual(['bob']);
  });

  it('is not assigned by the retry of a term that has ended', { tags: 'slow' }, async () => {
    const { triad, ann, grant, holders } = await queued();
    const stopFailing = triad.log.fail('assign');
    await ann.checkin(grant);
    triad.endTerm();
    stopFailing();
    await triad.serving();
    await triad.pass(headMs);
    expect(triad.log.proposals('assign')).toHaveLength(1);
    expect(await holders()).toEqual([]);
  });

  it('is not assigned to a client that has not verified the signer of the license', { tags: 'slow' }, async () => {
    const { triad, bob, holders } = await queued();
    await triad.reload({ features: [{ name: 'cad', count: 2 }], signer: 'second' });
    expect(await holders()).toEqual(['ann']);
    await bob.resume(await triad.connect());
    expect(await holders()).toEqual(['ann', 'bob']);
  });
});

describe('a new checkout', () => {
  /** The seat is free, and those who wait have lost their connections. */
  async function abandoned() {
    const parts = await queued();
    for (const { link } of [parts.bob, parts.cy]) link.cut();
    await parts.ann.checkin(parts.grant);
    return { ...parts, di: await parts.triad.client('di') };
  }

  it('does not overtake a connected client that waits', async () => {
    const { triad, ann, grant, holders } = await queued();
    const di = await triad.client('di');
    ann.send({ t: 'checkin', grant: grant.id });
    expect(await di.checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
    expect(await holders(di)).toEqual(['bob']);
  });

  it('gets the seat if nobody who waits is connected, whoever enters another queue', async () => {
    const { ann, di } = await abandoned();
    ann.sendCheckout({ feature: 'cam', waitMs });
    expect(await di.checkout()).toMatchObject({ t: 'granted' });
  });

  it('gets the seat once several checkouts that might have been queued are answered', { tags: 'slow' }, async () => {
    const { triad, ann, di } = await abandoned();
    for (const count of [2, 3]) ann.sendCheckout({ count, waitMs });
    await triad.pass();
    expect(await di.checkout()).toMatchObject({ t: 'granted' });
  });

  it('does not overtake a client whose resume is in flight', { tags: 'slow' }, async () => {
    const { triad, bob, di, holders } = await abandoned();
    bob.sendResume(await triad.connect());
    di.sendCheckout();
    expect(await holders(di)).toEqual(['bob']);
  });

  it('does not overtake a resume in flight, after an earlier checkout has been answered', async () => {
    const { triad, ann, bob, di, holders } = await abandoned();
    const answer = triad.log.hold('results');
    const denied = ann.sendCheckout({ count: 2, waitMs });
    await triad.pass();
    const link = await triad.connect();
    const commit = triad.log.hold('commits');
    bob.sendResume(link);
    await triad.pass();
    answer();
    await denied.wait();
    di.sendCheckout();
    await triad.pass();
    commit();
    expect(await holders(di)).toEqual(['bob']);
  });

  it('does not overtake one that is queued together with it', async () => {
    const triad = await TestTriad.start();
    await triad.pass(headMs);
    const [ann, bob, cy] = [await triad.client('ann'), await triad.client('bob'), await triad.client('cy')];
    const grant = await ann.hold();
    bob.sendCheckout({ waitMs });
    ann.send({ t: 'checkin', grant: grant.id });
    expect(await cy.checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
  });
});

describe('a new leader', () => {
  async function freedInNewTerm() {
    const parts = await queued();
    const { triad, ann, grant } = parts;
    triad.endTerm();
    await triad.serving();
    await ann.resume();
    await ann.checkin(grant);
    return parts;
  }

  it('serves the head of a queue as soon as it has resumed, whoever resumes first', { tags: 'slow' }, async () => {
    const { bob, cy, holders } = await freedInNewTerm();
    await cy.resume();
    expect(await holders()).toEqual([]);
    await bob.resume();
    expect(await holders()).toEqual(['bob']);
  });

  it('passes over a head that has not resumed within a second', { tags: 'slow' }, async () => {
    const { triad, cy, holders } = await freedInNewTerm();
    await cy.resume();
    await triad.pass(headMs);
    expect(await holders()).toEqual(['cy']);
  });

  it('lets no new checkout overtake the queue during that second', { tags: 'slow' }, async () => {
    const { triad } = await freedInNewTerm();
    expect(await (await triad.client('di')).checkout()).toMatchObject({ denial: { code: 'NO_SEATS' } });
    await triad.pass(headMs);
    await (await triad.client('di')).hold();
  });
});

it('serves a queued checkout for which the rules of a new ledger version have a seat', { tags: 'slow' }, async () => {
  // Until version 14, each of these reservations keeps the only seat from the other.
  const ledgerVersions = { min: 1, max: 13 };
  const triad = await TestTriad.start({
    features: [{ name: 'cad', count: 2 }],
    policy: { features: { cad: { reserve: ['ann', 'bob'].map((user) => ({ user, count: 1 })) } } },
    server: { ledgerVersions },
  });
  await triad.reload({ features: [{ name: 'cad', count: 1 }] });
  const ann = await triad.client();
  expect(await ann.checkout({ waitMs })).toMatchObject({ t: 'queued' });
  ann.keepAlive();
  await triad.pass(headMs);
  ledgerVersions.max = 14;
  await ann.link.next('granted');
});
