import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Gateway } from '../gateway/gateway.ts';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { settingsOf } from '../options.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { type Outcome, startEtcdProxy } from '../testing/etcd-proxy.ts';
import { TestServers } from '../testing/test-servers.ts';

const code = (expected: string) => expect.objectContaining({ code: expected });
const base64 = (value: string) => Buffer.from(value).toString('base64');
const numbers = (count: number) => Array.from({ length: count }, (_, at) => `${at + 1}`);

describeEtcd('an etcd that fails', () => {
  let cluster: LocalCluster;
  let admin: Gateway;
  beforeAll(async () => {
    cluster = await startLocalCluster({ runtime, args: ['--quota-backend-bytes', `${16 * 1024 * 1024}`] });
    admin = new Gateway(settingsOf({ endpoints: cluster.endpoints }), runtime, silentLogger);
  });
  afterAll(async () => {
    admin.close();
    await cluster.stop();
  });

  /** Makes etcd forget everything but the newest value of each key. */
  async function compact(): Promise<void> {
    const { header } = await admin.call<{ header: { revision: string } }>('/v3/kv/range', { key: base64('x') });
    await admin.call('/v3/kv/compaction', { revision: header.revision, physical: true });
  }

  it.each([
    ['and its watch goes on', false],
    ['and its watch hangs', true],
  ])('by losing answers: each write of a server is stored once, %s', async (_, isDeaf) => {
    await using proxy = await startEtcdProxy(cluster.endpoints[0]!);
    const namespace = `lost-answers-${isDeaf}`;
    let appends = 0;
    proxy.decide = (path, body) => {
      if (path === '/v3/watch' && isDeaf) return 'hang';
      const isAppend = body.includes('request_put') && body.includes(base64(`${namespace}/log/`).slice(0, 24));
      appends += isAppend ? 1 : 0;
      return isAppend && appends % 2 === 0 ? 'loseAnswer' : 'pass';
    };
    await using triad = await new TestServers({ endpoints: [proxy.endpoint], namespace }).start('a');
    const leader = await triad.decided();
    const results: string[] = [];
    for (const text of numbers(20)) results.push((await leader.consensus.propose(Buffer.from(text))).result);
    expect(results).toEqual(numbers(20));
    expect(leader.machine.list).toEqual(numbers(20));
    expect(leader.events).toHaveLength(1);
    expect(appends).toBeGreaterThan(20);
  });

  it('by not answering an offer of leadership: the transfer happens all the same', async () => {
    await using proxy = await startEtcdProxy(cluster.endpoints[0]!);
    const options = { endpoints: [proxy.endpoint], namespace: 'offered', limits: { attemptMs: 2_000 } };
    await using triad = await new TestServers(options).start('a');
    const leader = await triad.decided();
    await triad.start('b');
    await triad.propose('before');
    let offers = 0;
    proxy.decide = (_, body) => {
      if (!body.includes(base64('offered/control/transfer'))) return 'pass';
      offers += 1;
      return offers === 1 ? 'swallowAnswer' : 'pass';
    };
    await leader.consensus.transferControl('b');
    expect((await triad.decided()).id).toBe('b');
  });

  it('by compacting: a late server reads a snapshot and the log after it, and the log stays short', async () => {
    const options = {
      endpoints: cluster.endpoints,
      namespace: 'late',
      limits: { snapshotEntries: 50, keepEntries: 10 },
    };
    await using triad = await new TestServers(options).start('a', 'b');
    const logLength = async () => {
      const range = { key: base64('late/log/'), range_end: base64('late/log0'), count_only: true };
      return Number((await admin.call<{ count?: string }>('/v3/kv/range', range)).count ?? 0);
    };
    const texts = numbers(400).map((text) => text.padEnd(40, '.'));
    for (const text of texts) await triad.propose(text);
    await until('the log is cut', async () => (await logLength()) < 200);
    await compact();
    await triad.start('c');
    await triad.propose('last');
    await triad.agreeOn('last');
    expect(triad.all.map(({ machine }) => machine.restores)).toEqual([0, 0, 1]);
    expect(triad.all[2]!.machine.list).toEqual([...texts, 'last']);
  });

  it('between the snapshot and the log after it: a starting server says that it lacks entries', async () => {
    await using proxy = await startEtcdProxy(cluster.endpoints[0]!);
    const options = { namespace: 'half-read', limits: { snapshotEntries: 5, keepEntries: 0 } };
    await using triad = await new TestServers({ ...options, endpoints: cluster.endpoints }).start('a');
    for (const text of numbers(12)) await triad.propose(text);
    const range = { key: base64('half-read/log/'), range_end: base64('half-read/log0'), count_only: true };
    await until(
      'the log is cut',
      async () => Number((await admin.call<{ count?: string }>('/v3/kv/range', range)).count) < 12,
    );
    await using late = new TestServers({ ...options, endpoints: [proxy.endpoint] });
    proxy.decide = () => (late.all[0]?.machine.restores === 1 ? 'hang' : 'pass');
    const { consensus, machine } = (await late.start('b')).all[0]!;
    await until('the snapshot is restored', () => consensus.status().appliedIndex > 0);
    expect(consensus.unappliedCommands?.()).toBeNull();

    proxy.decide = () => 'pass';
    proxy.cut();
    await until('the log is read', () => consensus.unappliedCommands?.()?.length === 0);
    expect(machine.list).toEqual(numbers(12));
    consensus.suspend('for the test');
    await triad.propose('unapplied');
    await until('it has the command', () => consensus.unappliedCommands?.()?.length === 1);
    expect(consensus.unappliedCommands?.()?.map((bytes) => Buffer.from(bytes).toString())).toEqual(['unapplied']);
  });

  it('by compacting the start of a watch: the server reads the current keys, and misses nothing', async () => {
    await using proxy = await startEtcdProxy(cluster.endpoints[0]!);
    const namespace = 'forgotten';
    await using triad = await new TestServers({ endpoints: cluster.endpoints, namespace }).start('a');
    await triad.propose('before');
    let watches = 0;
    proxy.decide = async (path): Promise<Outcome> => {
      if (path !== '/v3/watch') return 'pass';
      watches += 1;
      if (watches > 1) return 'pass';
      // Between the server's read and its watch, the log grows and etcd compacts those revisions.
      for (const text of numbers(5)) await triad.propose(text);
      await compact();
      return 'pass';
    };
    await using late = await new TestServers({ endpoints: [proxy.endpoint], namespace }).start('b');
    await until('it has all', () => late.all[0]!.machine.list.length === 6);
    await triad.propose('after');
    await until('it follows', () => late.all[0]!.machine.list.at(-1) === 'after');
    expect(watches).toBeGreaterThan(1);
  });

  it('by losing the log: servers notice, and stop participating', async () => {
    await using triad = await new TestServers({ endpoints: cluster.endpoints, namespace: 'gone' }).start('a', 'b');
    await triad.propose('before');
    await triad.agreeOn('before');
    await admin.call('/v3/kv/deleterange', { key: base64('gone/log/'), range_end: base64('gone/log0') });
    const leader = await triad.decided();
    await expect(leader.consensus.propose(Buffer.from('x'))).rejects.toEqual(code('UNKNOWN'));
    const seen = () => triad.all.map(({ consensus }) => consensus.status());
    await until('both are fenced', () => seen().every(({ state }) => state === 'fenced'), { seen });
    expect(seen()[0]!.trouble).toMatch(/not the one that this server has followed up to entry 2:.*lic recover/);
  });

  it.each([
    ['snapshot', /snapshot at entry \d+ in etcd can't be restored: its SHA-256 is/],
    ['batch', /batch that starts at entry \d+ in etcd can't be read: checksum mismatch/],
  ])('by damaging a %s: a server that must read it is fenced and says so; the others continue', async (what, why) => {
    const namespace = `damaged-${what}`;
    const limits = { snapshotEntries: 5, keepEntries: 0 };
    await using triad = await new TestServers({ endpoints: cluster.endpoints, namespace, limits }).start('a');
    for (const text of numbers(20)) await triad.propose(text);
    const directory = what === 'batch' ? 'log' : 'snapshots';
    const range = { key: base64(`${namespace}/${directory}/`), range_end: base64(`${namespace}/${directory}0`) };
    const find = () => admin.call<{ kvs?: { key: string; value: string }[] }>('/v3/kv/range', range);
    await until('it is there', async () => (await find()).kvs !== undefined);
    for (const { key, value } of (await find()).kvs!) {
      const bytes = Buffer.from(value, 'base64');
      bytes[bytes.length - 1]! ^= 1;
      await admin.call('/v3/kv/put', { key, value: bytes.toString('base64') });
    }
    await triad.start('b');
    const late = triad.all[1]!.consensus;
    await until('it is fenced', () => late.status().state === 'fenced', { seen: () => late.status() });
    expect(late.status().trouble).toMatch(why);
    await triad.propose('more');
  });

  it('by losing its quorum: nothing commits, status says so, and service resumes when it is back', async () => {
    await using triad = await new TestServers({ endpoints: cluster.endpoints, namespace: 'quorum' }).start('a', 'b');
    await triad.propose('before');
    const leader = await triad.decided();
    const [first, second] = cluster.members;
    await Promise.all([first!.kill(), second!.kill()]);
    const doubtful = leader.consensus.propose(Buffer.from('doubtful'));
    await expect(doubtful).rejects.toEqual(code('UNKNOWN'));
    const states = () => triad.all.map(({ consensus }) => consensus.status().state);
    await until('all are isolated', () => states().every((state) => state === 'isolated'), { seen: states });
    await expect(leader.consensus.propose(Buffer.from('x'))).rejects.toEqual(code('NO_QUORUM'));
    expect(leader.consensus.status().trouble).toMatch(/etcd is not responding at http/);
    for (const member of [first!, second!]) member.start();
    await triad.propose('after');
    await triad.agreeOn('after');
    expect(leader.machine.list.filter((text) => text === 'doubtful').length).toBeLessThanOrEqual(1);
    expect(triad.all.every(({ consensus }) => consensus.status().trouble === null)).toBe(true);
    await Promise.all([first!, second!].map((member) => member.healthy(20_000)));
  });

  it('by running out of space: status says so, and service resumes once space is freed', async () => {
    await using triad = await new TestServers({ endpoints: cluster.endpoints, namespace: 'space' }).start('a', 'b');
    await triad.propose('before');
    for (let isFull = false; !isFull; ) {
      const waste = { key: base64('waste'), value: Buffer.alloc(1024 * 1024).toString('base64') };
      isFull = await admin.call('/v3/kv/put', waste).then(
        () => false,
        () => true,
      );
    }
    const leader = triad.all.find(({ consensus }) => consensus.status().state === 'in-control');
    await leader?.consensus.propose(Buffer.from('x')).catch(() => {});
    const seen = () => triad.all.map(({ consensus }) => consensus.status());
    await until('all are isolated', () => seen().every(({ state }) => state === 'isolated'), { seen });
    expect(seen()[0]!.trouble).toMatch(/database space exceeded/);
    await compact();
    for (const member of cluster.members) {
      const one = new Gateway(settingsOf({ endpoints: [member.endpoint] }), runtime, silentLogger);
      await one.call('/v3/maintenance/defragment', {}, { attemptMs: 2_000 });
      one.close();
    }
    const { alarms } = await admin.call<{ alarms: object[] }>('/v3/maintenance/alarm', { action: 'GET' });
    for (const alarm of alarms) await admin.call('/v3/maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
    await triad.propose('after');
    await triad.agreeOn('after');
    expect(seen().map(({ trouble }) => trouble)).toEqual([null, null]);
  });
});
