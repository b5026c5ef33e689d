// @module-tag long
import { whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { expect, it } from 'vitest';
import { BusyCluster } from './busy-cluster.ts';
import { usersPerTeam } from './hosted-team.ts';

/** Labels are random, so one process gets all of this many customers in one of half a million runs. */
const teamsMax = 20;

it('seats and queues outlast a process, the primary and a balancer', { timeout: 240_000 }, async ({ skip }) => {
  skip(whyNoHostingCluster !== undefined, whyNoHostingCluster);
  await using busy = await BusyCluster.start();
  const { processes, balancers } = busy.cluster;
  const [process, survivor] = processes;
  if (process === undefined || survivor === undefined) throw new Error('A process is missing.');

  let wakeUps = [0, 0];
  while (busy.teams.length < 3 || (wakeUps.includes(0) && busy.teams.length < teamsMax)) {
    await busy.addTeam();
    wakeUps = await busy.metric('lic_hosting_wake_ups_total');
  }
  // Both processes have customers, and both balancers have sent all users of a customer to the same one.
  expect(wakeUps).not.toContain(0);
  expect(wakeUps.reduce((sum, count) => sum + count)).toBe(busy.teams.length);
  expect(await busy.metric('lic_hosting_sessions')).toEqual(wakeUps.map((count) => count * usersPerTeam));
  await busy.expectOwnAddresses();
  await busy.expectService();

  await process.child.stop('SIGKILL');
  await busy.expectService();
  expect(await survivor.metric('lic_hosting_sessions')).toBe(busy.teams.length * usersPerTeam);

  await busy.losePrimary();
  expect(await survivor.health()).toEqual({ ok: true, problems: [] });

  // Users who reconnect may all have chosen the same balancer.
  const loads = await Promise.all(balancers.map(async (one) => (await one.backends())[1]?.connections));
  const inUse = balancers.find((_, index) => loads[index] !== 0);
  if (inUse === undefined) throw new Error('No balancer has a connection.');
  await inUse.kill();
  await busy.expectService();

  await busy.expectWholeRecords();
});
