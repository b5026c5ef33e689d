import { openBorrow } from '@lic/client';
import { signBorrowToken, verifyBorrowToken } from '@lic/core/internal';
import type { BorrowMessage } from '@lic/protocol/internal';
import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster } from '../cluster/cluster.ts';
import { keyPair, nameServers, signFor, vendor } from '../cluster/cluster-license.ts';
import { base64url, type ScriptedLink } from '../cluster/scripted-link.ts';

const features = [
  { name: 'compare', version: '12.0', count: 3, leaseSeconds: 10, borrow: { longestSeconds: 7200, countMax: 2 } },
];

/** A borrow as the first request of a session of its own. */
function borrowOn(link: ScriptedLink, changes: Partial<BorrowMessage> = {}): BorrowMessage {
  const id = () => base64url(link.runtime.random(16));
  return {
    t: 'borrow',
    id: link.nextId(),
    session: id(),
    seq: 1,
    awaited: 1,
    attempt: 1,
    epoch: 0,
    opening: { secret: base64url(link.runtime.random(32)), user: 'ann', host: 'laptop' },
    borrow: id(),
    feature: 'compare',
    count: 1,
    ends: { inMs: hourMs },
    ...changes,
  };
}

/** A borrow token from another triad of the same vendor. */
async function tokenOfOthers(): Promise<string> {
  const others = await Promise.all(
    (await nameServers(3)).map(async (server) => ({ ...server, identity: await keyPair(100 + server.rank) })),
  );
  const { publicKey: server, privateKeyPem } = others[0]!.identity;
  const borrow = { borrow: 'o'.repeat(22), feature: 'compare', version: '12.0', count: 2, user: 'eve', host: 'desk' };
  const licenses = [await signFor(others, { id: 'license-of-others', features })];
  const untilMs = Date.UTC(2100, 0, 1);
  return signBorrowToken({ ...borrow, sinceMs: 0, untilMs, instance: 'others', licenses, server }, privateKeyPem);
}

describe('a borrow', () => {
  it('is the same on every repeat at any server, with a proof from the server that signs the token', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ features });
    const leader = await cluster.leader();
    const link = await cluster.link(leader);
    const message = borrowOn(link);
    const first = await link.ask(message);
    if (first.t !== 'borrowed') throw new Error(JSON.stringify(first));
    const { untilMs, sinceMs } = first.borrow;
    expect(untilMs - sinceMs).toBe(hourMs);
    // The answer is lost with its server. The next leader answers the repeat, and signs again.
    leader.kill();
    const next = await cluster.leader();
    const later = await cluster.link(next);
    const again = await later.ask({ ...message, id: later.nextId(), attempt: 2 });
    if (again.t !== 'borrowed') throw new Error(JSON.stringify(again));
    expect(again.borrow).toEqual(first.borrow);
    const [before, after] = await Promise.all(
      [first.token, again.token].map((text) =>
        verifyBorrowToken(text, { vendorPublicKey: vendor.publicKey, host: 'laptop' }),
      ),
    );
    expect([before?.server, after?.server]).toEqual([leader.key, next.key]);
    expect({ ...before, server: '', signature: '' }).toEqual({ ...after, server: '', signature: '' });
    const { grants, pools } = await cluster.status(next);
    expect(grants).toMatchObject([
      { id: first.borrow.id, state: 'borrowed', user: 'ann', host: 'laptop', until: new Date(untilMs).toISOString() },
    ]);
    expect(pools[0]).toMatchObject({ inUse: 1, free: 2 });
  });

  it('is refused by a standby, and deferred while some servers may not support borrows', async () => {
    const cluster = await Cluster.make();
    for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: 2 };
    const leader = await cluster.startAll();
    const standby = cluster.servers.find((server) => server !== leader)!;
    const asked = async (server: typeof leader) => {
      const link = await cluster.link(server);
      return link.ask(borrowOn(link));
    };
    expect(await asked(standby)).toMatchObject({ t: 'error', code: 'NOT_IN_CONTROL' });
    const notYet = { t: 'error', code: 'NOT_READY', retryable: true };
    expect(await asked(leader)).toMatchObject(notYet);
    const link = await cluster.link(leader);
    const borrow = base64url(link.runtime.random(16));
    expect(await link.ask({ t: 'return', id: link.nextId(), borrow })).toMatchObject(notYet);
    expect(await link.ask({ t: 'present', id: link.nextId(), token: '{}' })).toMatchObject(notYet);
  });

  it('can be returned at any leader, by anyone with its id, or by an administrator', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features });
    const leader = await cluster.leader();
    const link = await cluster.link(leader);
    const [own, gone] = [borrowOn(link), borrowOn(link)];
    await link.ask(own);
    const lent = await link.ask(gone);
    if (lent.t !== 'borrowed') throw new Error(JSON.stringify(lent));
    leader.kill();
    const next = await cluster.leader();
    const later = await cluster.link(next);
    const giveBack = () => later.ask({ t: 'return', id: later.nextId(), borrow: own.borrow });
    expect(await giveBack()).toMatchObject({ t: 'returned' });
    expect(await giveBack()).toMatchObject({ t: 'returned' });
    const standby = cluster.servers.find((server) => server.isUp && server !== next)!;
    const other = await cluster.link(standby);
    expect(await other.ask({ t: 'return', id: other.nextId(), borrow: own.borrow })).toMatchObject({
      t: 'error',
      code: 'NOT_IN_CONTROL',
    });
    const byAdmin = (borrow: string) => other.admin(standby.adminToken, { verb: 'return', borrow });
    expect(await byAdmin('b999')).toMatchObject({ t: 'error', details: { reason: 'UNKNOWN_BORROW' } });
    expect(await byAdmin(lent.borrow.id)).toMatchObject({ t: 'adminAnswer', result: { user: 'ann', host: 'laptop' } });
    expect((await cluster.status(next)).pools[0]).toMatchObject({ inUse: 0 });
  });

  it("shares its user's only seat, and outlasts the checkout and the leader", { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features: [{ ...features[0]!, count: 1, sharedBy: ['user', 'host'] }] });
    const ann = cluster.client({ user: 'ann', host: 'laptop' });
    const grant = await cluster.during(ann.checkout('compare'));
    await cluster.during(ann.borrow('compare', { store: borrowStore(), for: hourMs }));
    (await cluster.leader()).kill();
    const { pools, grants } = await cluster.status(await cluster.leader());
    expect(pools).toMatchObject([{ inUse: 1, borrowed: 1 }]);
    expect(grants.map(({ share }) => share)).toEqual([grant.id, grant.id]);
    await expect(cluster.during(ann.borrow('compare', { store: borrowStore(), for: hourMs }))).rejects.toMatchObject({
      code: 'NO_SEATS',
      message: expect.stringContaining('The seat of your existing checkout is already borrowed'),
    });
    await cluster.during(grant.checkin());
    const bob = cluster.client({ user: 'bob', host: 'desk' });
    await expect(cluster.during(bob.checkout('compare'))).rejects.toMatchObject({ code: 'NO_SEATS' });
    expect((await cluster.during(ann.checkout('compare'))).holds).toBe(true);
  });

  it('lasts as long as requested right after a lone survivor has restarted', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features });
    await cluster.run(1_000);
    const survivor = cluster.server(3);
    for (const rank of [1, 2]) cluster.server(rank).kill();
    await cluster.run(15_000);
    const operator = await cluster.link(survivor);
    expect(await operator.admin(survivor.adminToken, { verb: 'recover' })).toMatchObject({ t: 'adminAnswer' });
    await cluster.leader();
    const isOpen = (): boolean => survivor.server.inspect().ledger.summary().isOpen;
    await cluster.until('the recovery in the log', () => !isOpen());
    await cluster.until('checkouts to open', isOpen, 200_000);
    survivor.kill();
    await cluster.run(30 * minuteMs);
    await cluster.during(survivor.start());
    // The only voter leads immediately, so its first command must already have the time of its own clock.
    const link = await cluster.link(await cluster.leader());
    const askedMs = survivor.runtime.now();
    const answer = await link.ask(borrowOn(link));
    if (answer.t !== 'borrowed') throw new Error(JSON.stringify(answer));
    expect(answer.borrow.untilMs - askedMs).toBeGreaterThanOrEqual(hourMs);
  });

  it('that a recovery lost is counted again once its token is shown', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ features });
    const store = borrowStore();
    const client = cluster.client({ user: 'ann', host: 'laptop' });
    await cluster.run(1_000);
    const survivor = cluster.server(3);
    survivor.kill();
    // The surviving server does not have the borrow.
    await cluster.during(client.borrow('compare', { store, for: hourMs, count: 2 }));
    await cluster.during(client.close());
    for (const rank of [1, 2]) {
      cluster.server(rank).kill();
      cluster.server(rank).disk.wipe();
    }
    await cluster.during(survivor.start());
    await cluster.run(15_000);
    const link = await cluster.link(survivor);
    expect(await link.admin(survivor.adminToken, { verb: 'recover' })).toMatchObject({ t: 'adminAnswer' });
    await cluster.leader();
    const inUse = async () => (await cluster.status(survivor)).pools[0]?.inUse;
    expect(await inUse()).toBe(0);
    const refused = await cluster.link(survivor);
    expect(await refused.ask({ t: 'present', id: refused.nextId(), token: '{}' })).toMatchObject({
      t: 'error',
      code: 'BORROW_REFUSED',
      details: { reason: 'BORROW_INVALID' },
    });
    // Borrows from other triads of the same vendor are not accepted.
    expect(await refused.ask({ t: 'present', id: refused.nextId(), token: await tokenOfOthers() })).toMatchObject({
      t: 'error',
      code: 'BORROW_REFUSED',
      details: { reason: 'BORROW_OTHER_TRIAD' },
    });
    expect(await inUse()).toBe(0);
    const later = cluster.client({ user: 'ann', host: 'laptop' });
    const shown = { t: 'present' as const, token: (JSON.parse(store.text ?? '{}') as { token: string }).token };
    await cluster.during(later.presentBorrow(store));
    await cluster.during(later.presentBorrow(store));
    expect(await inUse()).toBe(2);
    const open = await openBorrow({
      store,
      vendorKey: vendor.publicKey,
      host: 'laptop',
      runtime: cluster.world.runtime('off line'),
    });
    expect(open.holds).toBe(true);
    await cluster.during(later.returnBorrow(store));
    expect([open.holds, await inUse(), store.text]).toEqual([false, 0, undefined]);
    // A delayed copy of the presented borrow.
    expect(await refused.ask({ ...shown, id: refused.nextId() })).toMatchObject({
      code: 'BORROW_REFUSED',
      details: { reason: 'BORROW_RETURNED' },
    });
    expect(await inUse()).toBe(0);
    // The borrow is from before the recovery, but has been returned, so its copy must not count either.
    const copy = borrowStore();
    const second = cluster.client({ user: 'bob', host: 'desk' });
    await cluster.until('checkouts to open', () => survivor.server.inspect().ledger.summary().isOpen, 200_000);
    await cluster.during(second.borrow('compare', { store: copy, for: hourMs }));
    const { text } = copy;
    await cluster.during(second.returnBorrow(copy));
    copy.text = text;
    await expect(cluster.during(second.presentBorrow(copy))).rejects.toMatchObject({
      code: 'REFUSED',
      details: { code: 'BORROW_REFUSED', reason: 'BORROW_NOT_LOST' },
    });
  });
});
