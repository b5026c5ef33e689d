import { checkUsage, type UsageLine } from '@lic/core';
import { verbResults } from '@lic/protocol/internal/api';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { usageFilesOf } from '../checks/usage-checks.ts';
import { Cluster } from '../cluster/cluster.ts';
import { vendor } from '../cluster/cluster-license.ts';
import { type ClusterServer, usageDirectory } from '../cluster/cluster-server.ts';

const recordOf = async (server: ClusterServer): Promise<string> => [...(await usageFilesOf(server)).values()].join('');
const linesOf = (text: string): readonly UsageLine[] =>
  text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as UsageLine);
const records = (server: ClusterServer): number => server.server.inspect().ledger.usage().records;

/** Some checkouts and checkins, each granted. */
async function work(cluster: Cluster, times: number): Promise<void> {
  const client = cluster.client();
  for (let time = 0; time < times; time++) {
    const grant = await cluster.during(client.checkout('compare'));
    await cluster.during(grant.checkin());
  }
  await cluster.during(client.close());
}

/** Waits until all servers have the whole record, and returns it. */
async function whole(cluster: Cluster): Promise<string> {
  for (let left = 200; left > 0; left--) {
    await cluster.run(250);
    const texts = await Promise.all(cluster.servers.map(recordOf));
    const count = Math.max(...cluster.servers.map(records));
    if (texts.every((text) => text === texts[0]) && linesOf(texts[0]!).length === count) return texts[0]!;
  }
  throw new Error('the servers never had the same record');
}

async function verdictOn(text: string) {
  const texts = text.split('\n').slice(0, -1);
  return checkUsage([{ source: 'record', line: 1, texts }], { vendorKey: vendor.publicKey });
}

/** Small, so that the log is compacted soon. */
const raft = { snapshotEntries: 20, keepEntries: 5 };

describe('the usage record of a triad', () => {
  it('is signed by the leader once something was added, and only then', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    await cluster.leader();
    await work(cluster, 3);
    await cluster.until('a signature', () => cluster.server(1).server.inspect().ledger.usage().unsigned === 0);
    const count = records(cluster.server(1));
    await cluster.run(60_000);
    expect(records(cluster.server(1))).toBe(count);
    const verdict = await verdictOn(await whole(cluster));
    expect(verdict).toMatchObject({ broken: null, signed: { record: count - 1 } });
  });

  it('is signed although no server runs for a whole period between signatures', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ servers: 1, signAfterMs: 120_000 });
    const server = cluster.server(1);
    await cluster.run(70_000);
    server.kill();
    await cluster.startAll();
    await cluster.run(70_000);
    expect((await verdictOn(await recordOf(server))).signed).not.toBeNull();
  });

  it('is fetched from the others by a server whose disk was emptied, the same files byte for byte', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ raft });
    await cluster.leader();
    await work(cluster, 15);
    const emptied = cluster.server(3);
    const before = await usageFilesOf(emptied);
    emptied.kill();
    emptied.disk.wipe();
    await work(cluster, 10);
    await cluster.during(emptied.start());
    await whole(cluster);
    const after = await usageFilesOf(emptied);
    expect([...after.keys()]).toEqual([...before.keys()]);
    expect(after).toEqual(await usageFilesOf(cluster.server(1)));
  });

  it('keeps fetched records through a power cut, because the others may be lost by then', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ raft });
    await work(cluster, 15);
    const emptied = cluster.server(3);
    emptied.kill();
    emptied.disk.wipe();
    await cluster.during(emptied.start());
    const record = await whole(cluster);
    for (const server of cluster.servers) server.kill({ lose: 'all-unsynced' });
    await cluster.during(emptied.start());
    // Its log replays the later records, but begins after this one.
    expect(linesOf(await recordOf(emptied))[0]).toEqual(linesOf(record)[0]);
  });

  it('has each grant and its end once, whichever server dies', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ raft });
    for (let times = 0; times < 2; times++) {
      const leader = await cluster.leader();
      await work(cluster, 10);
      leader.kill();
      await work(cluster, 10);
      await cluster.during(leader.start());
    }
    const text = await whole(cluster);
    expect(await verdictOn(text)).toMatchObject({ broken: null });
    const of = (kind: string) =>
      linesOf(text).flatMap((line) => (line.kind === kind && 'grant' in line ? line.grant : []));
    expect(of('granted')).toHaveLength(40);
    expect(of('ended')).toEqual(of('granted'));
  });

  it('continues after a gap that no server can fill, without blocking the leader', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ raft });
    await cluster.leader();
    await work(cluster, 30);
    await whole(cluster);
    for (const server of cluster.servers) {
      server.kill();
      const names = (await usageFilesOf(server)).keys();
      for (const name of names) await server.disk.fileSystem().remove(`${usageDirectory}/${name}`);
    }
    await cluster.during(Promise.all(cluster.servers.map((server) => server.start())));
    const { term } = await cluster.status(await cluster.leader());
    for (let times = 0; times < 15; times++) {
      await work(cluster, 3);
      await cluster.run(1_000);
    }
    expect(await cluster.status(await cluster.leader())).toMatchObject({ term });
    // By then the servers have stopped asking each other.
    await cluster.run(15_000);
    for (const server of cluster.servers)
      expect(linesOf(await recordOf(server)).at(-1)).toMatchObject({ n: records(server) });
  });

  it('blocks log compaction and reports it while it cannot be written; seats are still granted', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ servers: 1, raft });
    const server = await cluster.leader();
    await work(cluster, 5);
    await whole(cluster);
    const { snapshotIndex } = server.disk;
    const isOfRecord = ({ kind, name }: { readonly kind: string; readonly name: string }) =>
      kind === 'write' && name.endsWith('.jsonl');
    server.disk.faults.inject({ meets: isOfRecord, code: 'ENOSPC', times: Number.POSITIVE_INFINITY });
    await work(cluster, 30);
    expect((await cluster.status(server)).notices.join()).toContain("The usage record can't be written");
    expect(server.disk.snapshotIndex).toBe(snapshotIndex);
    // No other server has the lines that wait in its memory.
    server.kill();
    await cluster.during(server.start());
    expect(await verdictOn(await whole(cluster))).toMatchObject({ broken: null });
  });

  it('is written by a single server before it compacts its log', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ servers: 1, raft });
    const server = await cluster.leader();
    for (let times = 0; times < 2; times++) {
      await work(cluster, 15);
      server.kill();
      await cluster.during(server.start());
      await cluster.leader();
    }
    expect(await verdictOn(await whole(cluster))).toMatchObject({ broken: null });
  });

  it('stays on the servers where their log is shared', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ log: 'shared' });
    const leader = await cluster.leader();
    await work(cluster, 10);
    leader.kill();
    await work(cluster, 10);
    await cluster.during(leader.start());
    expect(await verdictOn(await whole(cluster))).toMatchObject({ broken: null });
  });

  it.each(['own', 'shared'] as const)(
    'is signed up to its end for an export and for a backup, through a standby and under load (%s log)',
    { tags: 'guarantee' },
    async (log) => {
      const cluster = await Cluster.start({ log, features: [{ name: 'compare', version: '1.0', count: 10 }] });
      const leader = await cluster.leader();
      const standby = cluster.servers.find((server) => server !== leader)!;
      let isBusy = true;
      const load = Array.from({ length: 6 }, async () => {
        const client = cluster.client();
        while (isBusy) await (await client.checkout('compare')).checkin();
      });
      const before = records(leader);
      await cluster.until('load', () => records(leader) > before + 20);
      const link = await cluster.link(standby);
      const ends: number[] = [];
      for (const verb of ['usageSign', 'backup'] as const) {
        const answer = await link.admin(standby.adminToken, { verb });
        const result = answer.t === 'adminAnswer' ? answer.result : {};
        ends.push(verbResults.usageSign.parse(result['head'] ?? result).records);
      }
      isBusy = false;
      await cluster.during(Promise.all(load));
      const lines = (await whole(cluster)).split(/(?<=\n)/);
      expect(lines.length).toBeGreaterThan(Math.max(...ends));
      for (const end of ends) expect(await verdictOn(lines.slice(0, end).join(''))).toMatchObject({ valid: true });
    },
  );

  it('can be read page by page from any server with its token', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    await cluster.leader();
    await work(cluster, 5);
    const text = await whole(cluster);
    for (const server of cluster.servers) {
      const link = await cluster.link(server);
      const answer = await link.admin(server.adminToken, { verb: 'usage', from: 3 });
      expect(answer).toMatchObject({
        t: 'adminAnswer',
        result: { first: 1, records: records(server), lines: text.split('\n').slice(2, -1) },
      });
      link.close();
    }
  });
});

/** Changes the byte that `choose` picks in the only file of a server's record. Returns the file's new text. */
async function damage(server: ClusterServer, choose: (text: string) => number, mask = 1): Promise<string> {
  const [[name, text] = ['', '']] = await usageFilesOf(server);
  const at = choose(text);
  const file = await server.disk.fileSystem().open(`${usageDirectory}/${name}`, 'update');
  await file.write(Uint8Array.of(text.charCodeAt(at) ^ mask), 0, 1, at);
  await file.sync();
  await file.close();
  return recordOf(server);
}

const asideOf = (server: ClusterServer) => usageFilesOf(server, (name) => name.startsWith('aside-'));
const noticesAt = async (cluster: Cluster, server: ClusterServer) =>
  (await cluster.status(server)).noticeDetails.map(({ code }) => code);

describe('a damaged usage file', () => {
  it('is copied and reported at the start, and resynced, whichever byte it is', { tags: 'guarantee' }, async () => {
    const cluster = await Cluster.start({ raft });
    await work(cluster, 12);
    await cluster.run(2_000);
    const text = await whole(cluster);
    const server = cluster.server(3);
    const damaged = new Set<string>();
    await fc.assert(
      fc.asyncProperty(fc.nat(text.length - 1), fc.integer({ min: 1, max: 255 }), async (at, mask) => {
        await cluster.during(server.stop());
        damaged.add(await damage(server, () => at, mask));
        await cluster.during(server.start());
        expect(await whole(cluster)).toBe(text);
        expect(new Set((await asideOf(server)).values())).toEqual(damaged);
      }),
      { seed: 1, numRuns: 10, examples: [[text.length - 1, 1]], endOnFailure: true },
    );
    expect(await noticesAt(cluster, cluster.server(1))).toContain('USAGE_SET_ASIDE');
    for (const name of (await asideOf(server)).keys())
      await server.disk.fileSystem().remove(`${usageDirectory}/${name}`);
    await cluster.run(15_000);
    expect(await noticesAt(cluster, cluster.server(1))).toEqual([]);
  });

  it('of a single server is kept whole, and the gap is reported after later starts, too', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ servers: 1, raft });
    const server = await cluster.leader();
    await work(cluster, 30);
    await whole(cluster);
    await cluster.during(server.stop());
    const damaged = await damage(server, (text) => text.indexOf('{"n":19,') + 30);
    for (let starts = 0; starts < 2; starts++) {
      await cluster.startAll();
      await cluster.run(1_000);
      expect(await noticesAt(cluster, server)).toEqual(['USAGE_SET_ASIDE', 'USAGE_LOST']);
      expect([...(await asideOf(server)).values()]).toEqual([damaged]);
      expect(await recordOf(server)).toContain('{"n":18,');
      await cluster.during(server.stop());
    }
  });

  it('on both other servers costs a resynced server the damaged record alone', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ raft });
    await work(cluster, 30);
    await cluster.run(2_000);
    const text = await whole(cluster);
    for (const rank of [1, 2]) await damage(cluster.server(rank), () => text.indexOf('{"n":19,') + 30);
    const emptied = cluster.server(3);
    emptied.kill();
    emptied.disk.wipe();
    await cluster.during(emptied.start());
    await cluster.run(20_000);
    expect(linesOf(await recordOf(emptied))).toEqual(linesOf(text).filter(({ n }) => n !== 19));
    expect(await noticesAt(cluster, emptied)).toEqual(['USAGE_LOST']);
  });
});

it('refuses a statement of a new instance until the record has the recovery that explains it', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start();
  const survivor = await cluster.leader();
  for (const server of cluster.servers) if (server !== survivor) server.kill();
  await cluster.run(15_000);
  await (await cluster.link(survivor)).admin(survivor.adminToken, { verb: 'recover' });
  await cluster.until('it leads', () => survivor.server.inspect().consensus?.state === 'in-control');
  const endStall = survivor.disk.stall();
  const link = await cluster.link(survivor);
  const ask = () => link.admin(survivor.adminToken, { verb: 'statement', month: '2026-01' });
  expect(await ask()).toMatchObject({
    message: expect.stringContaining('None of the servers is ready to serve clients yet'),
  });
  endStall();
  await cluster.run(1_000);
  // The request now gets as far as the reader, which simulated servers lack.
  expect(await ask()).toMatchObject({ details: { reason: 'NO_USAGE_RECORD' } });
});
