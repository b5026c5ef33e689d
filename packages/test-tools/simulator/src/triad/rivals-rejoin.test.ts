import { describe, expect, it } from 'vitest';
import type { Cluster } from '../cluster/cluster.ts';
import { answers, quietMs, recoveredOnThird, rejoin, start, startStale } from './rivals.test.fixture.ts';

async function expectOneTriad(cluster: Cluster): Promise<void> {
  await cluster.run(quietMs + 2_000);
  for (const server of cluster.servers)
    expect(await cluster.status(server)).toMatchObject({ degraded: false, open: true, noticeDetails: [] });
  expect(Object.values(await answers(cluster))).toEqual(['granted']);
}

describe('the old servers rejoin the recovered one', { tags: 'slow' }, () => {
  it('one at a time', async () => {
    const cluster = await recoveredOnThird();
    for (const rank of [1, 2]) {
      await start(cluster, cluster.server(rank));
      expect(await rejoin(cluster, rank, 3)).toMatchObject({ t: 'adminAnswer' });
      await cluster.run(3_000);
    }
    await expectOneTriad(cluster);
  });

  it('from a second instance that yields', async () => {
    const cluster = await recoveredOnThird();
    await startStale(cluster);
    await cluster.run(2_000);
    expect(await rejoin(cluster, 1, 3)).toMatchObject({ t: 'adminAnswer' });
    await cluster.run(3_000);
    expect(await rejoin(cluster, 2, 1)).toMatchObject({ t: 'adminAnswer' });
    await expectOneTriad(cluster);
  });
});
