// The advice for a rejoin, after faults that hit just one request or one link. The third server is recovered.
import { verbResults } from '@lic/protocol/internal/api';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import {
  recover,
  recoveredOnThird,
  rejoin,
  restoredThrice,
  start,
  startStale,
  twoSeats,
} from './rivals.test.fixture.ts';

const siteA = ['primary', 'secondary-1'];

async function stepsOn(cluster: Cluster, rank: number) {
  const { nextSteps = [] } = await cluster.status(cluster.server(rank));
  return nextSteps.map(({ action, server, other, command }) => command ?? `${action} ${server} ${other}`);
}

describe('a failed link between two instances', { tags: 'slow' }, () => {
  it('is bypassed if another server of the instance can be joined', async () => {
    const cluster = await recoveredOnThird({ failback: 'sticky' });
    await start(cluster, cluster.server(1));
    await rejoin(cluster, 1, 3);
    await cluster.run(2_000);
    cluster.network.partition(['primary'], ['secondary-1']);
    await start(cluster, cluster.server(2));
    await cluster.run(6_000);
    for (const rank of [1, 2, 3])
      expect((await stepsOn(cluster, rank)).at(-1)).toBe('lic repair secondary-1 --join secondary-2');
    expect(await rejoin(cluster, 2, 3)).toMatchObject({ t: 'adminAnswer' });
  });

  it('is named by a third instance, which has learnt of it from an offer', async () => {
    const cluster = await restoredThrice(await Cluster.start(twoSeats));
    cluster.network.partition(['primary'], ['secondary-2']);
    await cluster.run(6_000);
    const { nextSteps = [] } = await cluster.status(cluster.server(2));
    const first = nextSteps.find(({ keeps }) => keeps?.includes('secondary-2'));
    expect(first).toMatchObject({ action: 'reconnect', server: 'secondary-2', other: 'primary' });
  });

  it('is restored first if the rejoin needs it', async () => {
    const cluster = await recoveredOnThird({ failback: 'sticky' });
    await startStale(cluster);
    const leader = cluster.server(1).state === 'in-control' ? cluster.server(1) : cluster.server(2);
    const standby = cluster.server(3 - leader.rank);
    cluster.network.partition([standby.name], ['secondary-2']);
    await cluster.run(6_000);
    const steps = await stepsOn(cluster, leader.rank);
    const rejoinAt = steps.indexOf(`lic repair ${standby.name} --join secondary-2`);
    expect(steps[rejoinAt - 1]).toBe(`reconnect secondary-2 ${standby.name}`);
  });
});

it.each([1, 40])(
  'the preview omits %i consumptions that both instances have counted',
  { tags: 'slow' },
  async (requests) => {
    const cluster = await Cluster.start({ ...twoSeats, failback: 'sticky' });
    const third = cluster.server(3);
    const admin = await cluster.link(cluster.server(1));
    await admin.admin(cluster.server(1).adminToken, { verb: 'transfer', to: third.name });
    await cluster.until('the transfer', () => third.state === 'in-control');
    const client = cluster.client();
    const clients = [client, ...Array.from({ length: requests - 1 }, () => cluster.client())];
    const consumeOneEach = () => cluster.during(Promise.all(clients.map((one) => one.consume('render'))));
    await consumeOneEach();
    await cluster.run(1_500);
    // The leader appends the requests, and the clients repeat them at the other site.
    cluster.network.partition(siteA, [third.name]);
    await consumeOneEach();
    await cluster.during(client.consume('render', { count: 5 }));
    await cluster.during(client.consume('render'));
    await cluster.run(2_000);
    await recover(cluster, third);
    await cluster.run(2_000);
    cluster.network.heal();
    await cluster.run(2_000);
    const { pools } = await cluster.status(third);
    expect(pools.find(({ feature }) => feature === 'render')?.inUse).toBe(2 * requests);

    const consumedOnlyOn = async (rank: number, other: number) => {
      const answer = await rejoin(cluster, rank, other, { dryRun: true });
      return verbResults.rejoin.parse('result' in answer && answer.result).givenUp?.consumed.first;
    };
    expect(await consumedOnlyOn(1, 3)).toEqual(['render 1.0: 6']);
    expect(await consumedOnlyOn(3, 1)).toEqual([]);
  },
);
