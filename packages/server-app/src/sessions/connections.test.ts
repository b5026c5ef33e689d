import { describe, expect, it } from 'vitest';
import { TestClient } from './testing/test-client.ts';
import { holdMs, TestTriad } from './testing/test-triad.ts';

const wrongSecret = 'A'.repeat(43);

/** A triad in which ann holds one of three seats. */
async function withHolder() {
  const triad = await TestTriad.start({ features: [{ name: 'cad', count: 3 }] });
  const ann = await triad.client();
  const first = ann.sendCheckout();
  await first.wait();
  const grants = () => triad.ledger.grantsOf(ann.session);
  return { triad, ann, first, grants };
}

describe('a session has one connection', () => {
  it.each([
    ['the old connection', 'old', 1, 'SUPERSEDED'],
    ['the old connection under the new epoch', 'old', 2, 'RESUME'],
    ['the new connection under the old epoch', 'new', 1, 'SUPERSEDED'],
    ['the new connection under a later epoch', 'new', 3, 'RESUME'],
  ] as const)('after a resume, it refuses %s', async (_what, which, epoch, code) => {
    const { triad, ann, grants } = await withHolder();
    const links = { old: ann.link, new: await triad.connect() };
    await ann.resume(links.new);
    ann.link = links[which];
    expect(await ann.sendHeartbeat({ epoch }).wait()).toMatchObject({ t: 'heartbeatRefused', code });
    const checkout = ann.sendCheckout({ epoch });
    expect(await checkout.wait()).toMatchObject({ t: 'error', code });
    await triad.pass();
    expect(grants()).toHaveLength(1);
    ann.link = links.new;
    expect(await ann.repeat(checkout).wait()).toMatchObject({ t: 'granted', epoch: 2 });
  });

  it('takes no request from a connection that has not resumed, even if it looks like a first one', async () => {
    const { triad, ann, grants } = await withHolder();
    const { opening } = ann;
    ann.link = await triad.connect();
    const answers = [
      await ann.checkout({ seq: 2 }),
      await ann.checkout({ seq: 2, epoch: 0, opening }),
      await ann.checkout({ seq: 1, epoch: 1, opening }),
      await ann.checkout({ seq: 1, epoch: 0, opening: undefined }),
      await ann.ask({ t: 'goodbye', seq: 1, epoch: 0 }),
    ];
    const codes = ['RESUME', 'SUPERSEDED', 'RESUME', 'SUPERSEDED', 'SUPERSEDED'];
    expect(answers).toMatchObject(codes.map((code) => ({ code })));
    expect(grants()).toHaveLength(1);
  });

  it('moves to the connection that repeats its first request, without another seat', async () => {
    const { triad, ann, first, grants } = await withHolder();
    const old = ann.link;
    ann.link = await triad.connect();
    expect(await ann.repeat(first).wait()).toMatchObject({ t: 'granted', epoch: 2 });
    expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatAnswer' });
    ann.link = old;
    expect(await ann.sendHeartbeat({ epoch: 1 }).wait()).toMatchObject({ code: 'SUPERSEDED' });
    expect(grants()).toHaveLength(1);
  });

  it('stays with its connection if another one does not know the secret, or sends an overtaken copy', async () => {
    const { triad, ann, first } = await withHolder();
    await ann.repeat(first).wait();
    const other = await triad.connect();
    const { session, opening } = ann;
    const checkout = { t: 'checkout', session, seq: 1, awaited: 1, epoch: 0, feature: 'cad', count: 1 } as const;
    const refused = [
      other.send({ t: 'resume', id: 1, session, secret: wrongSecret, epoch: 2, request: session, attempt: 1 }),
      other.send({ ...checkout, id: 2, attempt: 3, opening: { ...opening, secret: wrongSecret } }),
      other.send({ ...checkout, id: 3, attempt: 1, opening }),
    ];
    for (const sent of refused) expect(await sent.wait()).toMatchObject({ t: 'error' });
    expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatAnswer', epoch: 2 });
  });

  it('is told why it has ended, on any connection', async () => {
    const { triad, ann } = await withHolder();
    await triad.pass(holdMs + 1_000);
    const ended = { t: 'error', code: 'ENDED', reason: 'reclaimed' };
    expect(await ann.heartbeat()).toMatchObject({ t: 'heartbeatRefused', code: 'ENDED' });
    expect(await ann.checkout()).toMatchObject(ended);
    expect(await ann.resume(await triad.connect())).toMatchObject(ended);
  });
});

describe('the limit of sessions for each address', () => {
  const start = () =>
    TestTriad.start({ features: [{ name: 'cad', count: 5 }], server: { clientLimits: { sessionsPerAddress: 1 } } });

  it('postpones only new sessions of that address, until one has ended', async () => {
    const triad = await start();
    const ann = await triad.client('ann', { host: 'farm' });
    const first = ann.sendCheckout();
    await first.wait();
    const bob = await triad.client('bob', { host: 'farm' });
    const postponed = bob.sendCheckout();
    expect(await postponed.wait()).toMatchObject({ t: 'error', code: 'BUSY', retryable: true });
    expect(await ann.repeat(first).wait()).toMatchObject({ t: 'granted' });
    await ann.hold();
    await (await triad.client('eve')).hold();
    expect(triad.ledger.session(bob.session)).toBeUndefined();
    await ann.ask({ t: 'goodbye' });
    expect(await bob.repeat(postponed).wait()).toMatchObject({ t: 'granted' });
  });

  it('does not count a denied first request', async () => {
    const triad = await start();
    const denied = await triad.client();
    expect(await denied.checkout({ feature: 'other' })).toMatchObject({ t: 'denied', epoch: 0 });
    await (await triad.client()).hold();
  });

  it('lets a session that has ended learn why', async () => {
    const triad = await start();
    const ann = await triad.client();
    await ann.hold();
    await triad.pass(holdMs + 1_000);
    await (await triad.client()).hold();
    expect(await ann.checkout()).toMatchObject({ code: 'ENDED' });
  });
});

describe('with `reclaim: disconnect`', () => {
  const features = [
    { name: 'cad', count: 1, reclaim: 'disconnect' as const },
    { name: 'viewer', count: 5 },
  ];
  const ends = [
    ['close', ['viewer']],
    ['cut', ['viewer', 'cad']],
  ] as const;

  /** Ann holds `viewer`, which keeps her session. */
  async function start() {
    const triad = await TestTriad.start({ features });
    const ann = await triad.client();
    await ann.hold({ feature: 'viewer' });
    const held = () => triad.ledger.grantsOf(ann.session).map(({ feature }) => feature);
    /** Ends ann's connection before the commands that `send` causes are committed. */
    const endDuring = async (end: 'close' | 'cut', send: () => unknown) => {
      const release = triad.log.hold();
      await send();
      await triad.pass();
      ann.link[end]();
      await triad.pass();
      release();
      await triad.pass();
    };
    return { triad, ann, held, endDuring };
  }

  it.each(ends)('a %s during the checkout leaves %j', async (end, left) => {
    const { ann, held, endDuring } = await start();
    await endDuring(end, () => ann.sendCheckout());
    expect(held()).toEqual(left);
  });

  it.each(ends)('a %s during a resume leaves %j', async (end, left) => {
    const { triad, ann, held, endDuring } = await start();
    await ann.hold();
    ann.link.cut();
    await endDuring(end, async () => ann.sendResume(await triad.connect()));
    expect(held()).toEqual(left);
  });

  it.each(ends)('a %s during the grant from the queue leaves %j', async (end, left) => {
    const { triad, ann, held, endDuring } = await start();
    const bob = await triad.client('bob');
    await bob.hold();
    await ann.checkout({ waitMs: 60_000 });
    const release = triad.log.hold();
    bob.send({ t: 'goodbye' });
    await triad.pass();
    release();
    await endDuring(end, () => {});
    expect(held()).toEqual(left);
  });

  it('frees the seats of each session of the connection, but not of one that has moved on', async () => {
    const triad = await TestTriad.start({ features: [{ name: 'cad', count: 3, reclaim: 'disconnect' }] });
    const link = await triad.connect();
    const clients = ['ann', 'bob', 'eve'].map((user) => new TestClient(link, triad.runtime, { user, host: 'desk' }));
    for (const client of clients) await client.hold();
    await clients[1]?.resume(await triad.connect());
    link.close();
    await triad.pass();
    expect(clients.map(({ session }) => triad.ledger.grantsOf(session).length)).toEqual([0, 1, 0]);
  });
});
