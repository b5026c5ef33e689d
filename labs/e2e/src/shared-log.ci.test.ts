import { type Client, createClient, isDenialError } from '@lic/client';
import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { type LocalCluster, startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { errorCode } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep, until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { describe, expect, it } from 'vitest';
import { GrantWatch } from './grant-watch.ts';
import { expectOneHistory } from './one-history.ts';

const clientCount = 12;
/** Longer than a failover takes on a busy machine. */
const leaseMs = 15_000;
/** The pause between two requests of the {@link Intruder}, ms. */
const pauseMs = 250;

/** Keeps asking for a seat while all are held, and counts the answers. It must never get one. */
class Intruder {
  readonly #client: Client;
  readonly answers = new Map<string, number>();
  #isOver = false;
  readonly #asking: Promise<void>;

  constructor(client: Client) {
    this.#client = client;
    this.#asking = this.#ask();
  }

  async #ask(): Promise<void> {
    while (!this.#isOver) {
      const answer = await this.#client.checkout('compare').then(
        () => 'granted',
        (error: unknown) => (isDenialError(error) ? error.code : errorCode(error)),
      );
      this.answers.set(answer, (this.answers.get(answer) ?? 0) + 1);
      await sleep(pauseMs);
    }
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#asking;
  }
}

const missing = whyNoLocalCluster();
const title = `license servers on an etcd cluster${missing === undefined ? '' : ` (${missing})`}`;

describe.skipIf(missing !== undefined)(title, () => {
  const client = (triad: TriadUnderTest, user: string, servers = triad.addresses('tcp')): Client =>
    createClient({ servers, transports: [tcp()], vendorKey: triad.vendorKey, identity: { user, host: 'test' } });
  const inControl = (triad: TriadUnderTest, but?: number): Promise<number> =>
    until('a server is in control', async () => {
      const { quorum, inControl: rank } = await triad.status();
      return quorum && rank !== null && rank !== but ? rank : undefined;
    });
  const start = (cluster: LocalCluster): Promise<TriadUnderTest> =>
    TriadUnderTest.start(
      [{ name: 'compare', version: '12.0', count: clientCount, leaseSeconds: leaseMs / 1_000 }],
      [
        `consensus={kind: etcd, endpoints: [${cluster.endpoints.join(', ')}]}`,
        'allowShortLeases=true',
        'failback=sticky',
        // A paused leader is replaced after an election timeout.
        'profile=lan',
        'snapshotEntries=50',
      ],
    );

  it('neither duplicate nor lose a seat or a usage record, whichever server dies or pauses', {
    tags: 'long',
  }, async () => {
    await using cluster = await startLocalCluster({ runtime });
    await using triad = await start(cluster);
    const clients = Array.from({ length: clientCount }, (_, at) => client(triad, `user-${at}`));
    const watch = new GrantWatch();
    await Promise.all(clients.map(async (one) => watch.add(await one.checkout('compare'))));
    const intruder = new Intruder(client(triad, 'intruder'));

    // etcd loses its leader.
    const leader = await cluster.leader();
    await leader.kill();
    await until('etcd has another', () => cluster.leader());
    await inControl(triad);
    leader.start();
    await leader.healthy(20_000);

    // The license servers' leader dies.
    let rank = await inControl(triad);
    await watch.resumeAfter(() => triad.killServer(rank));
    triad.startServer(rank);

    // Both at once.
    rank = await inControl(triad, rank);
    const other = await cluster.leader();
    await watch.resumeAfter(async () => {
      triad.killServer(rank);
      await other.kill();
    });
    triad.startServer(rank);
    other.start();
    await other.healthy(20_000);

    // The leader is paused for longer than any lease, and resumes as a stale leader.
    rank = await inControl(triad, rank);
    await watch.resumeAfter(() => triad.pauseServer(rank));
    await sleep(1.5 * leaseMs);
    triad.resumeServer(rank);

    await triad.healthyLeader();
    await triad.agreed();
    await intruder.stop();
    expect(watch.losses).toEqual([]);
    expect([...intruder.answers.keys()]).toEqual(['NO_SEATS']);
    const { pools, notices } = await triad.status();
    // The pause has stalled links, which is reported for a minute.
    const others = notices.filter((notice) => !notice.includes('A link with'));
    expect([pools[0]?.inUse, others]).toEqual([clientCount, []]);
    await Promise.all(clients.map((one) => one.close()));
    await expectOneHistory(triad);
  });

  it('grant nothing after etcd has lost the log, until an operator runs a recovery', {
    tags: 'long',
    timeout: 120_000,
  }, async () => {
    await using cluster = await startLocalCluster({ runtime, members: 1 });
    await using triad = await start(cluster);
    const holder = client(triad, 'holder');
    const grant = await holder.checkout('compare', { count: clientCount });
    const ended = new Promise((resolve) => grant.on('ended', resolve));
    // Waits for all servers, since one alone can serve. A server that started after the deletion would form a new
    // triad.
    await triad.until('all servers take part', ({ degraded }) => !degraded);
    await deleteAll(cluster.endpoints[0]!, 'lic/');
    await triad.until('all servers are fenced', ({ servers }) => servers.every(({ state }) => state === 'fenced'));

    const admin = (...args: string[]) => runLic([...args, '--json', '--dir', triad.triadPath]);
    expect(await admin('recover', 'secondary-1', '--yes')).toMatchObject({ code: 0 });
    expect(await inControl(triad)).toBe(2);
    const other = client(triad, 'other');
    await expect(other.checkout('compare')).rejects.toMatchObject({ code: 'NOT_OPEN_YET' });
    expect(await ended).toMatchObject({ code: 'recovered' });
    for (const name of ['primary', 'secondary-2']) expect(await admin('repair', name)).toMatchObject({ code: 0 });
    await triad.until('all servers take part', ({ degraded }) => !degraded);
    await Promise.all([holder.close(), other.close()]);
  });
});

/** Deletes all keys with that prefix, as `etcdctl del --prefix` does. */
async function deleteAll(endpoint: string, prefix: string): Promise<void> {
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  const body = JSON.stringify({ key: base64(prefix), range_end: base64(end) });
  const answer = await fetch(`${endpoint}/v3/kv/deleterange`, { method: 'POST', body });
  expect(answer.status).toBe(200);
}
