import { ed25519Scheme } from '@lic/core';
import type { AdminRequest } from '@lic/protocol';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { usageFilesOf } from '../checks/usage-checks.ts';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import { type KeyPair, keyPair } from '../cluster/cluster-license.ts';
import type { ScriptedLink } from '../cluster/scripted-link.ts';
import { ScriptedSession } from '../cluster/scripted-session.ts';
import { writeUsageFiles } from './rivals.test.fixture.ts';

const closed = { denial: { code: 'NOT_OPEN_YET' } };
const features = [
  { name: 'compare', version: '12.0', count: 20, leaseSeconds: 10, borrow: { longestSeconds: 86_400, countMax: 3 } },
];

/** A triad with copies of its disks. `rollBack` stops all servers and restores the copies. */
async function copied(options: ClusterOptions = {}) {
  const cluster = await Cluster.start({ features, ...options });
  await cluster.run(2_000);
  const copies = cluster.servers.map((server) => ({ server, copy: server.disk.clone() }));
  const rollBack = (): void => {
    for (const { server, copy } of copies) {
      server.kill();
      server.disk.rollback(copy);
    }
  };
  return { cluster, rollBack };
}

/** The texts of the `ROLLED_BACK` notices after a short wait. */
async function noticed(cluster: Cluster): Promise<string> {
  await cluster.run(4_000);
  const notices = (await cluster.status(await cluster.leader())).noticeDetails;
  return notices.flatMap(({ code, text }) => (code === 'ROLLED_BACK' ? [text] : [])).join();
}

async function admin(cluster: Cluster, request: AdminRequest) {
  const server = cluster.server(2);
  return (await cluster.link(server)).admin(server.adminToken, request);
}

async function receiptOfCheckout(cluster: Cluster): Promise<string> {
  const answer = await (await cluster.session(await cluster.leader())).checkout();
  if (answer.t !== 'granted' || answer.receipt === undefined) throw new Error('no grant with a receipt');
  return answer.receipt;
}

async function show(cluster: Cluster, receipt: string): Promise<void> {
  for (const server of cluster.servers) await cluster.link(server, { hello: { receipt } });
}

/** The servers' own recoveries are all in the usage record. */
async function recoveries(cluster: Cluster): Promise<number> {
  await cluster.run(1_000);
  const record = [...(await usageFilesOf(await cluster.leader())).values()].join('');
  return record.split('"kind":"recovered"').length - 1;
}

/** Puts the usage files that the servers have now back after `rollBack`, as if only `log` had been replaced. */
async function rollBackLogs(cluster: Cluster, rollBack: () => void, keeping = cluster.servers): Promise<void> {
  await cluster.run(500);
  const files = await usageFilesOf(cluster.server(1));
  rollBack();
  for (const server of keeping) await writeUsageFiles(server, files);
}

/** Starts the servers, and returns the answer to a checkout that is sent as soon as a leader serves. */
async function firstCheckout(cluster: Cluster) {
  await cluster.during(Promise.all(cluster.servers.map((server) => server.start())));
  const links: ScriptedLink[] = [];
  for (const server of cluster.servers) links.push(await cluster.link(server));
  const leads = ({ received }: ScriptedLink): boolean =>
    received.some((message) => message.t !== 'error' && 'state' in message && message.state === 'in-control');
  await cluster.until('a leader', () => links.some(leads));
  for (;;) {
    const answer = await new ScriptedSession(links.find(leads)!).checkout();
    if (answer.t !== 'error' || answer.code !== 'NOT_READY') return answer;
  }
}

async function restartAll(cluster: Cluster): Promise<void> {
  for (const server of cluster.servers) server.kill();
  await cluster.startAll();
}

describe('older copies of all three data directories', () => {
  it('are noticed by a client that holds a later seat, until an administrator accepts the loss', {
    tags: 'guarantee',
  }, async () => {
    const { cluster, rollBack } = await copied({ settings: { leaseMs: 10_000 } });
    const [client, store] = [cluster.client(), borrowStore()];
    await cluster.during(client.checkout('compare'));
    await cluster.during(client.borrow('compare', { store, for: hourMs }));
    rollBack();
    await cluster.startAll();
    expect(await noticed(cluster)).toContain('A client has a signed receipt');
    expect(await (await cluster.session(await cluster.leader())).checkout()).toMatchObject(closed);
    await cluster.during(client.close());
    await restartAll(cluster);
    expect(await noticed(cluster)).toContain('A client has a signed receipt');

    expect(await admin(cluster, { verb: 'rollbackAccept' })).toMatchObject({ t: 'adminAnswer' });
    const leader = await cluster.leader();
    expect(await (await cluster.session(leader)).checkout()).toMatchObject({ denial: { code: 'NOT_OPEN_YET' } });
    await cluster.during(cluster.client().presentBorrow(store));
    expect(await cluster.status(leader)).toMatchObject({ degraded: false, pools: [{ inUse: 1 }] });
    expect(await noticed(cluster)).toBe('');
    await cluster.until('checkouts to open', () => leader.server.inspect().ledger.summary().isOpen);
  });

  it('are noticed after the log has grown past the receipt, which is ignored once the loss is accepted', {
    tags: 'slow',
  }, async () => {
    const { cluster, rollBack } = await copied();
    const receipt = await receiptOfCheckout(cluster);
    rollBack();
    await cluster.run(2 * hourMs);
    await cluster.startAll();
    expect(await noticed(cluster)).toBe('');
    for (let times = 0; times < 5; times++) await receiptOfCheckout(cluster);
    await show(cluster, receipt);
    expect(await noticed(cluster)).not.toBe('');

    expect(await admin(cluster, { verb: 'rollbackAccept' })).toMatchObject({ t: 'adminAnswer' });
    await restartAll(cluster);
    await show(cluster, receipt);
    expect(await noticed(cluster)).toBe('');
  });

  it('stay noticed when the wrong time of their start is undone', { tags: 'slow' }, async () => {
    const { cluster, rollBack } = await copied();
    const receipt = await receiptOfCheckout(cluster);
    rollBack();
    for (const server of cluster.servers) server.clock = { wallOffsetMs: 9 * hourMs };
    await cluster.startAll();
    await show(cluster, receipt);
    expect(await noticed(cluster)).not.toBe('');
    for (const { runtime } of cluster.servers) runtime.stepWall(-9 * hourMs);
    const { ledger } = (await cluster.leader()).server.inspect();
    await cluster.until('the undo', () => ledger.summary().timeSteps.resets === 1);
    expect(await noticed(cluster)).not.toBe('');
    await admin(cluster, { verb: 'rollbackAccept' });
    expect([await noticed(cluster), await recoveries(cluster)]).toEqual(['', 2]);
  });

  it('take back a borrow that was lost in a wrong time, after that was reset', { tags: 'slow' }, async () => {
    const { cluster, rollBack } = await copied({ servers: 1 });
    const [server, store] = [cluster.server(1), borrowStore()];
    const ask = async (request: AdminRequest) => (await cluster.link(server)).admin(server.adminToken, request);
    server.clock = { wallOffsetMs: 2 * hourMs };
    await restartAll(cluster);
    const client = cluster.client();
    await cluster.during(client.borrow('compare', { store, for: hourMs }));
    await cluster.during(client.close());
    rollBack();
    await cluster.startAll();
    await ask({ verb: 'timeAccept' });
    await ask({ verb: 'rollbackAccept' });
    server.runtime.stepWall(-2 * hourMs);
    expect(await ask({ verb: 'timeReset', yes: true })).toMatchObject({ result: { changed: true } });
    await cluster.during(cluster.client().presentBorrow(store));
    expect(await cluster.status(server)).toMatchObject({ pools: [{ inUse: 1 }] });
  });

  it('are noticed if only a standby is shown the receipt, as by a client that it relays', {
    tags: 'slow',
  }, async () => {
    const { cluster, rollBack } = await copied();
    const receipt = await receiptOfCheckout(cluster);
    rollBack();
    await cluster.startAll();
    expect(await cluster.leader()).not.toBe(cluster.server(3));
    await cluster.link(cluster.server(3), { hello: { receipt } });
    expect(await noticed(cluster)).toContain('A client has a signed receipt');
  });

  it.each([
    ['all servers', [1, 2, 3]],
    ['the standbys', [2, 3]],
  ])('close checkouts before the first one if %s have newer usage files', { tags: 'guarantee' }, async (_, ranks) => {
    const { cluster, rollBack } = await copied();
    await receiptOfCheckout(cluster);
    await rollBackLogs(
      cluster,
      rollBack,
      ranks.map((rank) => cluster.server(rank)),
    );
    expect(await firstCheckout(cluster)).toMatchObject(closed);
    expect(await noticed(cluster)).toContain('The usage files contained usage record');
    await restartAll(cluster);
    expect(await recoveries(cluster)).toBe(1);
  });

  it.each([
    ['has caught up', 0, 0],
    ['is still weeks behind', 50 * 24 * hourMs, 0],
    ['and the clocks were rolled back too', hourMs / 2, -hourMs],
  ])(
    'close checkouts once, whichever receipts are replayed, if license time %s',
    { tags: 'slow' },
    async (_, ageMs, clockMs) => {
      const { cluster, rollBack } = await copied();
      for (const server of cluster.servers) server.kill();
      await cluster.run(ageMs);
      await cluster.startAll();
      await admin(cluster, { verb: 'timeAccept' });
      const receipts = [];
      for (let times = 0; times < 4; times++) {
        await cluster.run(1_000);
        receipts.push(await receiptOfCheckout(cluster));
      }
      rollBack();
      for (const server of cluster.servers) server.clock = { wallOffsetMs: clockMs };
      await cluster.startAll();
      for (const receipt of receipts) {
        await show(cluster, receipt);
        expect(await recoveries(cluster)).toBe(1);
        // Each server gets its turn as the leader, and forgets what it has only in memory.
        const leader = await cluster.leader();
        leader.kill();
        await cluster.leader();
        await cluster.during(leader.start());
      }
    },
  );
});

it("a single server's older log closes checkouts before the first one", { tags: 'slow' }, async () => {
  const { cluster, rollBack } = await copied({ servers: 1 });
  await receiptOfCheckout(cluster);
  await rollBackLogs(cluster, rollBack);
  expect(await firstCheckout(cluster)).toMatchObject(closed);
});

describe('a triad that has lost nothing', () => {
  it('reports nothing after a power cut, nor at a server that is behind', { tags: 'slow' }, async () => {
    const { cluster } = await copied();
    const behind = cluster.server(3);
    behind.kill();
    const receipt = await receiptOfCheckout(cluster);
    await receiptOfCheckout(cluster);
    for (const rank of [1, 2]) cluster.server(rank).kill();
    await cluster.during(behind.start());
    await cluster.link(behind, { hello: { receipt } });
    await cluster.run(2_000);
    await cluster.startAll();
    await show(cluster, receipt);
    expect([await noticed(cluster), await recoveries(cluster)]).toEqual(['', 0]);
  });

  it('ignores receipts that its servers have not signed for it', {
    tags: 'slow',
  }, async () => {
    const { cluster } = await copied();
    const real = await receiptOfCheckout(cluster);
    const { instance } = await (await cluster.link(cluster.server(1), { hello: false })).hello();
    const mark = real.replace(/^\d+/, '999').split(' ').slice(0, 3).join(' ');
    const signed = async ({ privateKeyPem, publicKey }: KeyPair, triad = instance): Promise<string> => {
      const signature = await ed25519Scheme.sign(privateKeyPem, Buffer.from(`lic-receipt-1\n${triad} ${mark}`));
      return `${mark} ${publicKey} ${Buffer.from(signature).toString('base64url')}`;
    };
    const { identity } = cluster.server(1).named;
    const claims = [
      '',
      'nonsense',
      real.replace(/^\d+/, '999'),
      await signed(await keyPair(91)),
      await signed(identity, 'other'),
    ];
    for (const claim of claims) await show(cluster, claim);
    expect([await noticed(cluster), await recoveries(cluster)]).toEqual(['', 0]);
    await show(cluster, await signed(identity));
    expect(await noticed(cluster)).toContain('record 999');
  });
});

it('a seat of the copies resumes after the recovery, although a failover and further requests followed', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start({ features });
  const client = cluster.client({ host: 'desk' });
  const [kept, returned] = await cluster.during(Promise.all([client.checkout('compare'), client.checkout('compare')]));
  const copies = cluster.servers.map((server) => ({ server, copy: server.disk.clone() }));
  (await cluster.leader()).kill();
  await cluster.during(returned.checkin());
  const later = await cluster.during(client.checkout('compare'));
  cluster.network.partition(
    ['desk'],
    cluster.servers.map(({ name }) => name),
  );
  for (const { server, copy } of copies) {
    if (server.isUp) server.kill();
    server.disk.rollback(copy);
  }
  await cluster.startAll();
  expect(await admin(cluster, { verb: 'rollbackAccept' })).toMatchObject({ t: 'adminAnswer' });
  cluster.network.heal();
  await cluster.run(15_000);
  expect([kept.state, later.state]).toEqual(['holding', 'ended']);
  expect((await cluster.status(await cluster.leader())).grants).toMatchObject([{ id: kept.id }]);
  await cluster.during(kept.checkin());
  expect((await cluster.status(await cluster.leader())).grants).toEqual([]);
});
