import type { AdminRequest, Notice } from '@lic/protocol';
import type { SeededRandom } from '@lic/testkit';
import { expect } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

/** Two servers come back from older copies of their disks, and the third from its current disk. */
export interface Story {
  readonly seed: number;
  /** The rank of the server that keeps its disk. */
  readonly good: number;
  /** The ranks in the order of their starts, and the pause before each later start. */
  readonly order: readonly number[];
  readonly pausesMs: readonly [number, number];
  /** Elections between the copy and the end, and among the two restored servers, which use the same terms again. */
  readonly elections: { readonly before: number; readonly after: number };
  /** Checkouts in each history. With a snapshot every five entries, the fork is soon compacted. */
  readonly checkouts: { readonly before: number; readonly after: number };
  readonly snapshotEntries: number;
  /** `kill` keeps the page cache, and `powerCut` loses it. */
  readonly end: 'kill' | 'powerCut';
  /** The history that the administrator keeps if there are two. */
  readonly keep: 'good' | 'restored';
}

export const orders = [
  [1, 2, 3],
  [1, 3, 2],
  [2, 1, 3],
  [2, 3, 1],
  [3, 1, 2],
  [3, 2, 1],
] as const;

/** Two servers stop waiting for the third after 10 s. */
export const lateMs = 14_000;

/** Generates a story. */
export function storyOf(seed: number, random: SeededRandom): Story {
  const pause = (): number => random.pick([0, 0, 20, 400, 3_000, 9_900, 10_300, lateMs]);
  const few = (): number => random.pick([0, 0, 1, 3]);
  const some = (): number => random.pick([0, 1, 4, 15]);
  return {
    seed,
    good: random.between(1, 3),
    order: random.pick(orders),
    pausesMs: [pause(), pause()],
    elections: { before: few(), after: few() },
    checkouts: { before: some(), after: some() },
    snapshotEntries: random.pick([5, 16_384]),
    end: random.pick(['kill', 'powerCut'] as const),
    keep: random.pick(['good', 'restored'] as const),
  };
}

const features = [
  { name: 'compare', version: '12.0', count: 20, leaseSeconds: 10 },
  { name: 'laptop', version: '1.0', count: 2, leaseSeconds: 10, borrow: { longestSeconds: 86_400, countMax: 2 } },
];

/** A triad in which both seats of a pool were borrowed after two of its disks were copied. */
export class TwoRollbacks {
  readonly cluster: Cluster;
  readonly good: ClusterServer;
  readonly restored: readonly ClusterServer[];
  readonly #copies: ReadonlyMap<ClusterServer, ClusterServer['disk']>;

  private constructor(cluster: Cluster, good: number) {
    this.cluster = cluster;
    this.good = cluster.server(good);
    this.restored = cluster.servers.filter(({ rank }) => rank !== good);
    this.#copies = new Map(this.restored.map((server) => [server, server.disk.clone()]));
  }

  /** Copies the two disks. */
  static async start(
    { seed, good, snapshotEntries }: Pick<Story, 'seed' | 'good' | 'snapshotEntries'>,
    options: ClusterOptions = {},
  ) {
    const raft = { snapshotEntries, keepEntries: 0 };
    const cluster = await Cluster.start({ seed, features, raft, failback: 'sticky', ...options });
    await cluster.run(1_500);
    return new TwoRollbacks(cluster, good);
  }

  /** Makes elections among the running servers, and then checkouts. */
  async work(elections: number, checkouts: number): Promise<void> {
    const { cluster } = this;
    for (let done = 0; done < elections; done++) {
      const leader = await cluster.leader();
      const to = cluster.servers.find((server) => server.isUp && server !== leader)?.name ?? '';
      await cluster.run(500);
      expect(await this.admin({ verb: 'transfer', to })).toMatchObject({ t: 'adminAnswer' });
    }
    for (let done = 0; done < checkouts; done++) await (await cluster.session(await cluster.leader())).checkout();
  }

  /** Borrows both seats with one command, and returns once the good server has applied it, before the client knows. */
  async borrowBoth(): Promise<void> {
    const client = this.cluster.client({ host: 'laptop' });
    client.borrow('laptop', { store: borrowStore(), for: 3_600_000, count: 2 }).catch(() => {});
    await this.cluster.until('the borrow', () => this.borrowed(this.good) === 2);
    // A simulated write takes this long. A real one is done before the command is applied.
    await this.cluster.run(0.2);
    // Otherwise the client would repeat its request, or show its receipt.
    this.cluster.network.partition(
      ['laptop'],
      this.cluster.servers.map(({ name }) => name),
    );
  }

  /** Kills the two servers, and restores the copies of their disks. */
  rollBack(): void {
    for (const [server, copy] of this.#copies) {
      server.kill();
      server.disk.rollback(copy);
    }
  }

  /** The borrowed seats in a server's ledger. */
  borrowed(server: ClusterServer): number {
    const pools = server.server.inspect().ledger.pools();
    return pools.find(({ feature }) => feature === 'laptop')?.inUse ?? 0;
  }

  /** Sends a request with the token of the leader, or of the good server if there is none. */
  async admin(request: AdminRequest) {
    const server = this.cluster.leaders()[0] ?? this.good;
    return (await this.cluster.link(server)).admin(server.adminToken, request);
  }

  /** The critical notices. */
  async critical(): Promise<readonly Notice[]> {
    const report = await this.cluster.status(this.cluster.leaders()[0] ?? this.good);
    return report.noticeDetails.filter(({ severity }) => severity === 'critical');
  }

  /** Waits until all three servers vote and have the same state, with this many borrowed seats. */
  async expectInSync(borrowed: number): Promise<void> {
    const { cluster } = this;
    const isIn = ({ state }: ClusterServer): boolean => state === 'standby' || state === 'in-control';
    await cluster.until('all servers to vote', () => cluster.servers.every(isIn));
    await cluster.run(2_000);
    expect(await cluster.status(await cluster.leader())).toMatchObject({ degraded: false });
    expect(cluster.servers.map((server) => this.borrowed(server))).toEqual([borrowed, borrowed, borrowed]);
  }

  /** Whether the server's disk has a second store. */
  hasCopy({ disk }: ClusterServer): boolean {
    return disk.copies === 1;
  }
}

/**
 * Plays a story and checks the rules of M3. Returns whether the triad continued from the good server automatically, or
 * an administrator had to choose.
 */
export async function play(story: Story, started?: TwoRollbacks): Promise<'continued' | 'chosen'> {
  const triad = started ?? (await TwoRollbacks.start(story));
  const { cluster, good, restored } = triad;
  await triad.work(story.elections.before, story.checkouts.before);
  await triad.borrowBoth();
  // A power cut may take the newest commit index with it, which the next sync makes durable.
  if (story.end === 'powerCut') await triad.work(0, 2);
  good.kill({ lose: story.end === 'kill' ? 'nothing' : 'all-unsynced' });
  triad.rollBack();

  let hasRunWithout = false;
  for (const [at, rank] of story.order.entries()) {
    await cluster.run(story.pausesMs[at - 1] ?? 0);
    if (rank === story.good && cluster.leaders().length > 0) {
      hasRunWithout = true;
      await triad.work(story.elections.after, story.checkouts.after);
    }
    await cluster.during(cluster.server(rank).start());
  }
  const isTooLate = story.order[2] === story.good && story.pausesMs[1] > 9_000;
  const isWrongLeader = (): boolean => cluster.leaders().some((leader) => triad.borrowed(leader) < 2);
  // If the good server is up in time, no server ever grants without the borrow.
  const hadWrongLeader = await cluster.world.run({ forMs: 6_000, until: isWrongLeader });
  if (!isTooLate) expect({ hasRunWithout, hadWrongLeader }).toEqual({ hasRunWithout: false, hadWrongLeader: false });
  await cluster.run(6_000);

  const notices = await triad.critical();
  if (notices.length === 0) {
    await triad.expectInSync(2);
    return 'continued';
  }
  expect(isTooLate).toBe(true);
  expect(notices).toMatchObject([{ code: 'TWO_HISTORIES' }]);
  // Neither side gives up its entries, also after a restart.
  for (const server of cluster.servers) server.kill({ lose: server === good ? 'all-unsynced' : 'nothing' });
  await cluster.startAll();
  await cluster.run(15_000);
  expect(await triad.critical()).toMatchObject([{ code: 'TWO_HISTORIES' }]);
  expect(good.state).toBe('fenced');

  const verb = story.keep === 'good' ? 'recover' : 'repair';
  expect(await triad.admin({ verb, server: good.name })).toMatchObject({ t: 'adminAnswer' });
  await cluster.run(1_000);
  await triad.expectInSync(story.keep === 'good' ? 2 : 0);
  if (story.keep === 'good') expect(await triad.critical()).toEqual([]);
  for (const loser of story.keep === 'good' ? restored : [good]) expect(triad.hasCopy(loser)).toBe(true);
  return 'chosen';
}
