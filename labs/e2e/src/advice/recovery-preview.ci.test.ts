// What `lic recover` and `lic form` say before and after they begin a new instance.
import { Cluster } from '@lic/simulator';
import { expect, it } from 'vitest';
import { ClusterTerminal } from './cluster-terminal.ts';

const features = [
  { name: 'compare', version: '12.0', count: 3, leaseSeconds: 60 },
  { name: 'merge', version: '12.0', count: 3, leaseSeconds: 86_400 },
];
const stayStopped = 'Warning: primary and secondary-1 must be stopped, and must remain stopped until they rejoin.';

async function withLostSite(): Promise<Cluster> {
  const cluster = await Cluster.start({ features });
  await cluster.run(2_000);
  for (const rank of [1, 2]) cluster.server(rank).kill();
  await cluster.run(5_000);
  return cluster;
}

it('names the silent servers, the license and the opening times, and changes nothing', async () => {
  const cluster = await withLostSite();
  await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(3));
  const { code, stdout, stderr } = await terminal.lic('recover', '--json');
  expect(code).toBe(2);
  expect(stderr).toMatch(/^License on secondary-2:\n {2}\S+, issued \d{4}-\d\d-\d\d$/m);
  expect(stderr).toContain('  in 62 s: compare\n  in 24 h 15 min: all other features\n');
  expect(stderr).toContain(stayStopped);
  expect(stderr).toContain('  2. On primary, run `lic repair primary --join secondary-2`');
  expect(stderr).toContain('  4. On secondary-1, run `lic repair secondary-1 --join secondary-2`');
  expect(stderr).not.toContain('twice');
  expect(JSON.parse(stdout)).toMatchObject({
    code: 'NOT_CONFIRMED',
    server: 'secondary-2',
    consequences: expect.arrayContaining([expect.stringContaining('Data held only by the other servers will be lost')]),
    licenses: [{ id: expect.any(String), issuedAt: expect.any(String) }],
    opening: { earlier: [{ inMs: expect.any(Number), features: ['compare'] }], othersInMs: expect.any(Number) },
    warning: expect.arrayContaining([stayStopped]),
  });
  await terminal.untilStatus(/^No quorum/);
});

it('has the warning in the JSON of --yes, for a server that is named by its rank', async () => {
  const cluster = await withLostSite();
  await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(3));
  const { code, stdout, stderr } = await terminal.lic('recover', '3', '--yes', '--json');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(JSON.parse(stdout)).toMatchObject({
    ok: true,
    server: 'secondary-2',
    damage: null,
    warning: expect.arrayContaining([stayStopped, expect.stringContaining('lic repair primary --join secondary-2')]),
    nextSteps: [
      { action: 'start' },
      { action: 'rejoin', server: 'primary' },
      { action: 'start' },
      { action: 'rejoin' },
    ],
  });
});

it('warns without a token that the survivor accepts', async () => {
  const cluster = await withLostSite();
  await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(1), [cluster.server(3)]);
  const { code, stderr } = await terminal.lic('recover');
  expect(code).toBe(2);
  expect(stderr).toContain(
    "The time until checkouts resume can't be estimated, because a token that secondary-2 accepts is required.",
  );
  expect(stderr).toContain(stayStopped);
});

it('says that the silent servers still run, if only the line to them is cut', async () => {
  const cluster = await Cluster.start();
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  cluster.network.partition(['secondary-2'], ['primary', 'secondary-1']);
  await cluster.run(5_000);
  const { stderr } = await terminal.lic('recover', 'secondary-2');
  expect(stderr).toContain('Still running: primary and secondary-1 responded to this command');
  expect(await terminal.lic('recover', 'secondary-2', '--yes')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("running and have data, but secondary-2 can't reach them: primary, secondary-1"),
  });
});

it('does not tell anybody to stop a server while there is a quorum', async () => {
  const cluster = await Cluster.start();
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  cluster.server(2).kill();
  await terminal.untilStatus(/^Degraded/);
  const { stderr } = await terminal.lic('recover', 'primary');
  expect(stderr).toContain('primary has a quorum, so the recovery would be rejected.');
  expect(stderr).not.toContain('Warning');

  const rollback = await terminal.lic('recover', '--rolled-back');
  expect(rollback.stderr).toContain('Time from the recovery until checkouts resume:');
  expect(rollback.stderr).toContain('Warning: no response from secondary-1, which may have newer data.');
  expect(rollback.stderr).not.toMatch(/stopped|twice/);
});

it('speaks of no other servers if the license has only one', async () => {
  const cluster = await Cluster.start({ servers: 1 });
  await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(1));
  const { stderr } = await terminal.lic('recover');
  expect(stderr).toMatch(/^primary would continue from its log:/);
  expect(stderr).not.toMatch(/other server|Warning/);
});

it('lets the servers of a shared log run', async () => {
  const cluster = await Cluster.start({ log: 'shared' });
  const leader = await cluster.leader();
  await using terminal = await ClusterTerminal.withToken(cluster, leader);
  cluster.servers.find((server) => server !== leader)?.kill();
  await cluster.run(5_000);
  const { stderr } = await terminal.lic('recover', leader.name);
  expect(stderr).toContain(`${leader.name} would continue from the shared log:`);
  expect(stderr).toContain('Time from the recovery until checkouts resume:');
  expect(stderr).not.toMatch(/--join|Warning|refused/);
});

it('shows no opening times from a ledger that is newer than the restored shared log', async () => {
  const cluster = await Cluster.start({ log: 'shared' });
  await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(1));
  const restore = cluster.service.backUp();
  await (await cluster.session(await cluster.leader())).hold();
  await cluster.run(500);
  restore();
  await cluster.until('all to be fenced', () => cluster.servers.every(({ state }) => state === 'fenced'));
  const { stderr } = await terminal.lic('recover', 'primary');
  expect(stderr).toContain(
    "The time until checkouts resume can't be estimated, because primary has not applied its log yet.",
  );
});

it('lic form warns of the absent server', async () => {
  const cluster = await Cluster.make();
  for (const rank of [2, 3]) await cluster.during(cluster.server(rank).start());
  await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(3));
  await terminal.untilStatus(/^Forming: /);
  const { code, stderr } = await terminal.lic('form');
  expect(code).toBe(0);
  expect(stderr).toContain('Warning: primary must be stopped, and must remain stopped until it rejoins.');
  expect(stderr).toContain('lic repair primary --join secondary-1');
});
