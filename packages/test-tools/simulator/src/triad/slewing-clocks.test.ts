import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { focusedSchedule } from '../planted/focus.ts';
import { runSchedule } from '../seeds/seeds.ts';

/** The rate at which chrony may slew a clock while correcting it: `maxslewrate`, 83 333 ppm. */
const slewMax = 1 / 12;
/** The default of a server's configuration. */
const driftDefault = 0.2;

const seeds = 5;
const seconds = 10;

/**
 * One seat, held by a cut-off client with a slow clock. Another client waits for it at servers with fast clocks.
 * Returns whether both hold it.
 */
async function isOversold(drift: number): Promise<boolean> {
  const feature = { name: 'compare', version: '12.0', count: 1, leaseSeconds: 60 };
  const cluster = await Cluster.make({ features: [feature], settings: { drift } });
  for (const server of cluster.servers) server.clock = { drift: slewMax };
  await cluster.startAll();
  const slow = cluster.client({ host: 'slow', clock: { drift: -slewMax } });
  const first = await cluster.during(slow.checkout('compare'));
  cluster.network.partition(
    ['slow'],
    cluster.servers.map(({ name }) => name),
  );
  const next = cluster.client().checkout('compare', { wait: 200_000 });
  const second = await cluster.during(next, 200_000);
  return first.holds && second.holds;
}

it('a seat is not reassigned while held by a client whose clock is slewed as slow as chrony allows', {
  tags: 'slow',
}, async () => {
  expect(await isOversold(driftDefault)).toBe(false);
  // The clocks of this test diverge by more than a drift bound of 1 % allows.
  expect(await isOversold(0.01)).toBe(true);
});

if (process.env.LIC_LONG === '1')
  it('all invariants hold with that much drift, under other faults too', { timeout: 300_000 }, async () => {
    const settings = {
      leaseMs: 2_000,
      drift: driftDefault,
      marginMs: 50,
      allowShortLeases: true,
      borrowMarginMs: 1_000,
    };
    const faults = ['drift', 'drift', 'cutClient', 'clientPause', 'isolate', 'crash'] as const;
    for (let seed = 1; seed <= seeds; seed++) {
      const schedule = focusedSchedule(seed, seconds, { faults, actions: [], plan: { settings, travellers: 0 } });
      expect((await runSchedule(schedule)).violation, `seed ${seed}`).toBeUndefined();
    }
  });
