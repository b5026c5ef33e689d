import { expect, it } from 'vitest';
import { degradedBy, inSync, isReady, triad, verdict } from './in-sync.test.fixture.ts';

it('a firewall that drops new connections degrades the triad within a minute, and leaves the server ready', async () => {
  const cluster = await triad();
  const open = cluster.network.dropDials('secondary-1');
  await cluster.run(60_000);
  expect(await verdict(cluster)).toEqual(degradedBy(/^ADDRESS_UNREACHABLE secondary-1: .* time out/));
  expect(await isReady(cluster, cluster.server(2))).toBe(true);
  open();
  await cluster.run(10_000);
  expect(await verdict(cluster)).toEqual(inSync);
});

it('a path between the standbys that loses large messages degrades the triad, and leaves them ready', async () => {
  const cluster = await triad();
  const repair = cluster.network.dropLargeFrames('secondary-2', 'secondary-1', 1_448);
  await cluster.run(60_000);
  expect(await verdict(cluster)).toEqual(
    degradedBy(/^LARGE_MESSAGES_LOST secondary-1: Large messages .* secondary-2 are being dropped/),
  );
  expect(await isReady(cluster, cluster.server(3))).toBe(true);
  repair();
  await cluster.run(10_000);
  expect(await verdict(cluster)).toEqual(inSync);
});

it('all advice names the MTU if the messages of the report itself are lost', async () => {
  const cluster = await triad();
  for (const from of cluster.servers)
    for (const to of cluster.servers) cluster.network.dropLargeFrames(from.name, to.name, 600);
  await cluster.run(35_000);
  const leader = await cluster.leader();
  const { noticeDetails = [] } = await cluster.status(cluster.server((leader.rank % 3) + 1));
  expect(noticeDetails.map(({ code }) => code)).toEqual(expect.arrayContaining(['NO_QUORUM', 'SERVER_LOST']));
  expect(noticeDetails.filter(({ advice }) => !advice.includes('MTU'))).toEqual([]);
});
