// Guarantee M5 Recovery: a recovery commits the requests that a leader had logged while it was cut off.
import type { Client } from '@lic/client';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster } from '../cluster/cluster.ts';
import { ledgerOf } from '../site-loss/stage.ts';

const borrow = { longestSeconds: 86_400, countMax: 1 };
const features = [
  { name: 'compare', version: '12.0', count: 1, leaseSeconds: 60, borrow },
  { name: 'merge', version: '12.0', count: 1, leaseSeconds: 60 },
  { name: 'view', version: '12.0', count: 1, leaseSeconds: 60 },
];

function checkout(client: Client, cutOff: () => void) {
  cutOff();
  return client.checkout('compare');
}

function checkoutTwo(client: Client, cutOff: () => void) {
  cutOff();
  return client.checkoutAll([{ feature: 'view' }, { feature: 'compare' }]);
}

/** A borrow asks for the servers' time first, and saves its request just before it sends it. */
function borrowSeat(client: Client, cutOff: () => void) {
  return client.borrow('compare', { store: { ...borrowStore(), save: async () => cutOff() }, for: hourMs });
}

it.for([
  ['the first checkout of a session', false, checkout],
  ['a later checkout', true, checkout],
  ['a checkout of two features', true, checkoutTwo],
  ['a borrow', true, borrowSeat],
] as const)(
  '%s does not get the seat that the lost servers have granted',
  { tags: 'slow' },
  async ([, holdsMerge, ask]) => {
    const cluster = await Cluster.start({ features });
    const survivor = await cluster.leader();
    const lost = cluster.servers.filter((server) => server !== survivor);
    const lostNames = lost.map(({ name }) => name);
    const ann = cluster.client({ host: 'ann' });
    await cluster.during(ann.status());
    const merge = holdsMerge ? await cluster.during(ann.checkout('merge')) : undefined;
    const cutOff = () => cluster.network.partition([survivor.name, 'ann'], [...lostNames, 'bob']);
    const outcome = ask(ann, cutOff).then(
      () => 'granted',
      () => 'failed',
    );
    await cluster.run(5_000);
    const held = await cluster.during(cluster.client({ host: 'bob' }).checkout('compare'));
    for (const server of lost) server.kill();
    await (await cluster.link(survivor)).admin(survivor.adminToken, { verb: 'recover' });

    expect(await cluster.during(outcome)).toBe('failed');
    expect(held.holds).toBe(true);
    await cluster.run(120_000);
    expect(merge?.holds ?? true).toBe(true);
    expect([...ledgerOf(survivor).grants()].filter(({ feature }) => feature === 'compare')).toEqual([]);
  },
);

it('a lost seat is not resumed after the lost servers have given it away', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start({ features });
  const survivor = await cluster.leader();
  const lost = cluster.servers.filter((server) => server !== survivor);
  const lapsed = await cluster.during(cluster.client({ host: 'ann' }).checkout('compare'));
  cluster.network.partition([survivor.name, 'ann'], [...lost.map(({ name }) => name), 'bob']);
  await cluster.run(100_000);
  const held = await cluster.during(cluster.client({ host: 'bob' }).checkout('compare'));
  for (const server of lost) server.kill();
  await (await cluster.link(survivor)).admin(survivor.adminToken, { verb: 'recover' });
  await cluster.run(20_000);

  expect([lapsed.state, held.holds]).toEqual(['ended', true]);
  expect([...ledgerOf(survivor).grants()]).toEqual([]);
});
