// A subscriber's servers after a downgrade in mid-period. A real office issues the files, and is gone once they are
// saved. The servers are real too, and run on virtual time.
import { writeFile } from 'node:fs/promises';
import { askAdmin } from '@lic/common/src/remote/requests.ts';
import { silentLogger } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import type { VerbResult } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { changeBy, PulledLicense } from '@lic/server/src/daemon/pulled-license.ts';
import { dueTimeMs } from '@lic/setup/src/by-key/due-time.ts';
import { tryToLoad } from '@lic/setup/src/by-key/load-unattended.ts';
import { Cluster, type ClusterServer, vendor } from '@lic/simulator';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Office, type Order, Sales } from '@lic/vendor';
import { whyNotUnattended } from '@lic/vendor/internal';
import { describe, expect, it, onTestFinished } from 'vitest';

const compare = { name: 'compare', version: '1' };
const products = {
  plain: [compare],
  graceful: [{ ...compare, graceDays: 7, overdraft: 1, borrow: { longestSeconds: 3_600, countMax: 2 } }],
  other: [{ name: 'merge', version: '1' }],
  named: [{ ...compare, graceDays: 7, named: { changesMax: 3, per: 'month' } }],
  suite: [{ name: 'suite', version: '1', suite: [compare] }],
  units: [{ ...compare, count: 100, metered: 'month' }],
};
type Quantities = Partial<Record<keyof typeof products, number>>;

const at = (time: string): number => Date.parse(`2026-${time}:00Z`);

/** A subscriber who has paid from 11 January to 10 February. `first` is the file of these servers. */
async function subscriber(quantities: Quantities, cluster: Cluster) {
  const directory = await TemporaryDirectory.make();
  onTestFinished(() => directory[Symbol.asyncDispose]());
  let nowMs = at('01-11T09:00');
  const office = await Office.create(directory.path, { vendor: 'acme', runtime: { ...runtime, now: () => nowMs } });
  const catalog = Object.fromEntries(Object.entries(products).map(([name, features]) => [name, { features }]));
  await writeFile(
    directory.at('catalog.yaml'),
    JSON.stringify({ vendor: 'acme', bindHosts: false, products: catalog }),
  );
  const issue = async (day: string, order: Partial<Order>): Promise<string> => {
    nowMs = at(`${day}T09:00`);
    return (await office.issue({ customer: 'sub', ...order }, { signer: vendor.privateKeyPem, confirmed: true })).text;
  };
  const period = (from: string, until: string, paid: Quantities): Partial<Order> => ({
    reference: `invoice-${from}`,
    period: { type: 'paid', products: paid, from: `2026-${from}`, until: `2026-${until}`, mayReduce: true },
  });
  await new Sales(office).sell({ customer: 'sub', ...period('01-11', '02-10', quantities) });
  const servers = cluster.named.map(({ address, identity }) => ({ address, key: identity.publicKey }));
  return {
    issue,
    first: await issue('01-11', { requests: [{ licRequest: 1, servers }] }),
    /** Downgrades on 20 January, pays the next month on 10 February, and returns that file. */
    async downgrade(paid: Quantities): Promise<string> {
      await issue('01-20', period('01-20', '02-10', paid));
      return issue('02-10', period('02-11', '03-10', paid));
    },
  };
}

describe('the time at which a file is due', () => {
  function dueMs(inForce: string, pulled: string, now = '02-10T10:00'): number {
    const change = changeBy(pulled, inForce, at(now))!;
    expect(whyNotUnattended(change.before, change.after, at(now))).toBeUndefined();
    return dueTimeMs(change, at(now));
  }

  it.each<[string, Quantities, Quantities, string]>([
    ['at the start of the grace period', { graceful: 20 }, { graceful: 5 }, '02-11T00:00'],
    ['an hour before an expiry without grace', { plain: 20 }, { plain: 5 }, '02-10T23:00'],
    ['for named seats', { named: 20 }, { named: 5 }, '02-11T00:00'],
    ['for a suite', { suite: 20 }, { suite: 5 }, '02-10T23:00'],
    ['for metered units', { units: 20 }, { units: 5 }, '02-10T23:00'],
    ['if only one of two features has grace', { graceful: 20, other: 3 }, { graceful: 5, other: 3 }, '02-10T23:00'],
    ['if a feature without grace is given up', { graceful: 20, other: 3 }, { graceful: 20 }, '02-11T00:00'],
    ['after a change to another product', { plain: 20 }, { other: 5 }, '02-10T23:00'],
  ])('is right %s', async (_name, before, after, due) => {
    const { first, downgrade } = await subscriber(before, await Cluster.make());
    expect(dueMs(first, await downgrade(after))).toBe(at(due));
  });

  it('comes before one feature expires, although another has seats to lose for longer', async () => {
    const { issue, downgrade } = await subscriber({ graceful: 20 }, await Cluster.make());
    const inForce = await issue('01-12', { add: { other: 10 }, for: '1y' });
    await issue('01-13', { reduce: { other: 4 } });
    const pulled = await downgrade({ graceful: 5 });
    expect(dueMs(inForce, pulled)).toBe(at('02-17T23:00'));
    // The servers were off at that time.
    expect(dueMs(inForce, pulled, '02-20T10:00')).toBeLessThan(at('02-20T10:00'));
  });

  it('has come if only the hours before a first paid day are lost', async () => {
    const { issue } = await subscriber({ graceful: 20 }, await Cluster.make());
    const inForce = await issue('01-12', { add: { other: 10 }, start: '2026-02-01', for: '1y' });
    const pulled = await issue('01-13', { add: { other: 2 }, for: '2026-01-31' });
    expect(dueMs(inForce, pulled, '01-13T10:00')).toBe(at('01-13T10:00'));
  });

  it('never comes for a loss of permanent seats, or for a file with nothing to confirm', async () => {
    const { first, issue } = await subscriber({ graceful: 20 }, await Cluster.make());
    const inForce = await issue('01-12', { add: { other: 10 }, for: 'permanent' });
    expect(dueMs(inForce, await issue('01-13', { reduce: { other: 4 } }))).toBe(Infinity);
    expect(dueMs(first, inForce, '01-13T10:00')).toBeGreaterThan(at('02-11T00:00'));
  });
});

/** Servers that have the file `inForce`, and have each saved the file `pulled`. */
function site(cluster: Cluster, inForce: string, pulled: string) {
  const watches = new Map<ClusterServer, PulledLicense>();
  const watch = (server: ClusterServer): void => {
    const known = { address: server.address, name: '', rank: undefined, token: server.adminToken };
    const transports = [cluster.network.transport(server.name)];
    const access = { vendorKey: vendor.publicKey, transports, runtime: server.runtime };
    const ask = async <Request extends AdminRequest>(request: Request) => {
      const { message, result } = await askAdmin([known], access, request);
      return { message, result: result as VerbResult<Request['verb']> };
    };
    const one = new PulledLicense({
      runtime: server.runtime,
      logger: silentLogger,
      path: 'pulled.lic',
      readSaved: async () => pulled,
      readLicense: async () => server.licenseFile ?? '',
      async loadSaved() {
        const outcome = await tryToLoad({ ask, vendorKeys: [vendor.publicKey] }, pulled);
        return 'changed' in outcome ? { kind: 'loaded', ...outcome } : { kind: 'heldBack', ...outcome };
      },
    });
    watches.set(server, one);
    void one.watch();
  };
  for (const server of cluster.servers) server.licenseFile = inForce;
  const running = () => cluster.servers.filter(({ isUp }) => isUp);
  return {
    /** Starts all servers with their clocks at this time, or for the last one `lastAheadMs` later. */
    async start(time: string, lastAheadMs = 0): Promise<void> {
      const wallOffsetMs = at(time) - cluster.world.runtime(`clock at ${time}`).now();
      for (const server of cluster.servers) {
        const aheadMs = server === cluster.servers.at(-1) ? lastAheadMs : 0;
        server.clock = { wallOffsetMs: wallOffsetMs + aheadMs };
      }
      const started = cluster.servers.map((server) => server.start());
      for (const server of cluster.servers) watch(server);
      await cluster.during(Promise.all(started));
      await cluster.leader();
    },
    async skip(ms: number): Promise<void> {
      for (const server of running()) server.runtime.stepWall(ms);
      await cluster.run(20_000);
    },
    seats: async () => (await cluster.status(await cluster.leader())).pools[0]?.count,
    notices: () => running().flatMap((server) => watches.get(server)?.notices.map(({ text }) => text) ?? []),
    async checkOut(): Promise<void> {
      await cluster.during(cluster.client().checkout('compare', { version: '1' }));
    },
  };
}

/** Slow rounds, so that minutes of virtual time cost little. */
const timing = { roundMs: 1_000, electionTimeoutMinMs: 5_000, electionTimeoutMaxMs: 10_000 };

it.each([
  { product: 'graceful', start: '02-10T23:58', due: '2026-02-11 UTC' },
  { product: 'plain', start: '02-10T22:58', due: '2026-02-10 23:00 UTC' },
])(
  'loads the file of a $product product on time, although the leader dies just then',
  async ({ product, start, due }) => {
    const cluster = await Cluster.make({ timing });
    const { first, downgrade } = await subscriber({ [product]: 20 }, cluster);
    const triad = site(cluster, first, await downgrade({ [product]: 5 }));
    await triad.start(start);
    await cluster.run(2 * minuteMs - 1_000 - cluster.world.nowMs);
    expect(await triad.seats()).toBe(20);
    expect(triad.notices()).toEqual(cluster.servers.map(() => expect.stringContaining(`automatically on ${due}`)));

    (await cluster.leader()).kill();
    await cluster.run(2 * minuteMs);
    expect(await triad.seats()).toBe(5);
    expect(triad.notices()).toEqual([]);
    await triad.skip(hourMs - minuteMs);
    await triad.checkOut();
  },
);

it('loads the file when a single server starts again after the expiry, before license time has followed', async () => {
  const cluster = await Cluster.make({ timing, servers: 1 });
  const { first, downgrade } = await subscriber({ plain: 20 }, cluster);
  const single = site(cluster, first, await downgrade({ plain: 5 }));
  await single.start('02-10T20:00');
  await cluster.run(minuteMs);
  expect(await single.seats()).toBe(20);
  cluster.server(1).kill();
  await single.start('02-11T06:00');
  await cluster.run(20_000);
  expect(await single.seats()).toBe(5);
  await cluster.run(11 * minuteMs);
  await single.checkOut();
  expect((await cluster.status(cluster.server(1))).licenseTime).toContain('2026-02-11');
});

it('takes no seats early because one clock is ahead', async () => {
  const cluster = await Cluster.make({ timing });
  const { first, downgrade } = await subscriber({ graceful: 20 }, cluster);
  const triad = site(cluster, first, await downgrade({ graceful: 5 }));
  await triad.start('02-10T12:00', 24 * hourMs);
  await cluster.run(2 * minuteMs);
  expect(await triad.seats()).toBe(20);
});

it('leaves a downgrade with worse terms to an administrator', async () => {
  const cluster = await Cluster.make({ timing, servers: 1 });
  const { first, downgrade } = await subscriber({ graceful: 20 }, cluster);
  const single = site(cluster, first, await downgrade({ plain: 5 }));
  await single.start('02-17T23:30');
  await cluster.run(2 * minuteMs);
  expect(await single.seats()).toBe(20);
  expect(single.notices()).toEqual([expect.stringContaining('needs an administrator')]);
});
