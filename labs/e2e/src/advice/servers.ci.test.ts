// The advice for lost data, duplicate identities and wrong clocks, and the commands of docs/run/failures.md.
import { Cluster, type ClusterServer, usageDirectory, usageFilesOf } from '@lic/simulator';
import { describe, expect, it } from 'vitest';
import { ClusterTerminal } from './cluster-terminal.ts';
import { follow, notChosen, printedNotices } from './follow.ts';

const features = [{ name: 'compare', version: '12.0', count: 3, leaseSeconds: 3_600 }];

/** Adds entries to every log. */
async function work(cluster: Cluster): Promise<void> {
  const session = await cluster.session(await cluster.leader());
  for (let times = 0; times < 10; times++) await session.checkin((await session.hold()).id);
  await cluster.run(500);
}

async function restart(cluster: Cluster, server: ClusterServer, meanwhile: () => unknown): Promise<void> {
  server.kill();
  await meanwhile();
  await cluster.during(server.start({ isNew: false }));
}

describe('a damaged log', () => {
  async function damaged(cluster: Cluster, rank: number): Promise<void> {
    await work(cluster);
    await restart(cluster, cluster.server(rank), () => expect(cluster.server(rank).disk.damage()).toBeDefined());
  }

  it('is resynced', async () => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await damaged(cluster, 3);
    await follow(terminal, 'SERVER_TROUBLE', { 'lic repair secondary-2': { shows: 'is being resynced' } });
    await terminal.untilStatus(/^In sync/);
  });

  it('is resynced only after a missing server has been started', async () => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await damaged(cluster, 3);
    cluster.server(2).kill();
    await terminal.untilStatus(/When primary and secondary-1 are up and in sync, run `lic repair/);
    const before = () => cluster.startAll().then(() => cluster.run(2_000));
    await follow(terminal, 'SERVER_TROUBLE', {
      'lic repair secondary-2': { before },
      'lic recover primary': notChosen,
    });
  });

  it('is left behind by a recovery if the missing server is lost', async () => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(1));
    await damaged(cluster, 3);
    cluster.server(2).kill();
    await terminal.untilStatus(/If the unreachable server is permanently lost/);
    await follow(terminal, 'SERVER_TROUBLE', {
      'lic repair secondary-2': notChosen,
      'lic recover primary': { asksFirst: true },
    });
    await terminal.untilStatus(/1\. On secondary-2, run `lic repair secondary-2 --join primary`/);
  });

  it('of the only server is recovered', async () => {
    const cluster = await Cluster.start({ servers: 1 });
    await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(1));
    await damaged(cluster, 1);
    await follow(terminal, 'SERVER_TROUBLE', { 'lic recover primary': { asksFirst: true } });
    await terminal.untilStatus(/^In sync/);
  });
});

it('a failed disk is reopened', async () => {
  const cluster = await Cluster.start();
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  cluster.server(2).disk.failNext('STORE_FAILED');
  await work(cluster);
  await follow(terminal, 'SERVER_TROUBLE', { 'lic repair secondary-1': { shows: 'is reopening' } });
  await terminal.untilStatus(/^In sync/);
});

it('an older copy of one data directory is resynced', async () => {
  const cluster = await Cluster.start();
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  const { disk } = cluster.server(2);
  const older = disk.clone();
  await work(cluster);
  await restart(cluster, cluster.server(2), () => disk.rollback(older));
  await follow(terminal, 'SERVER_TROUBLE', { 'lic repair secondary-1': {} });
  await terminal.untilStatus(/^In sync/);
});

it.each([0, 7, 40])('older copies of all data directories are accepted after %i days', async (days) => {
  const cluster = await Cluster.start({ features: [{ name: 'compare', version: '12.0', count: 3, leaseSeconds: 10 }] });
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  const copies = cluster.servers.map((server) => ({ server, copy: server.disk.clone() }));
  await cluster.during(cluster.client().checkout('compare'));
  for (const { server, copy } of copies) {
    server.kill();
    server.disk.rollback(copy);
    server.clock = { wallOffsetMs: days * 86_400_000 };
  }
  await cluster.startAll();
  await terminal.untilStatus(/\(ROLLED_BACK\)/);
  expect(await terminal.lic('status')).toMatchObject({ code: 1, stdout: expect.stringMatching(/^Rolled back: /) });
  if (days > 35)
    await follow(terminal, 'TIME_STEP_REFUSED', { 'lic time': { shows: 'ahead of it' }, 'lic time accept': {} });
  await follow(terminal, 'ROLLED_BACK', { 'lic recover --rolled-back': { asksFirst: true } });
});

it('clocks that were stepped are accepted, and license time is reset once they are corrected', async () => {
  const cluster = await Cluster.start({ features });
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  await work(cluster);
  for (const { runtime } of cluster.servers) runtime.stepWall(7 * 86_400_000);
  await follow(terminal, 'TIME_LEAP', { 'lic time': { shows: 'ahead of it' }, 'lic time accept': {} });
  for (const { runtime } of cluster.servers) runtime.stepWall(-7 * 86_400_000);
  await follow(terminal, 'TIME_BEHIND', {
    'lic time': { shows: '7 days behind it' },
    'lic time reset': { asksFirst: true },
  });
  await terminal.untilStatus(/^In sync/);
});

describe('older copies of two data directories', () => {
  /** Stops `primary` and `secondary-1`, and restores copies of their disks that lack the latest entries. */
  async function rollBackTwo(cluster: Cluster): Promise<() => Promise<unknown>> {
    const copies = [1, 2].map((rank) => ({ server: cluster.server(rank), copy: cluster.server(rank).disk.clone() }));
    await work(cluster);
    for (const { server, copy } of copies) {
      server.kill();
      server.disk.rollback(copy);
    }
    return () => cluster.during(Promise.all(copies.map(({ server }) => server.start())));
  }

  /** Months later the two run on their own, before `secondary-2` returns with the latest entries. */
  async function makeTwoHistories(cluster: Cluster, meanwhile: typeof work = work): Promise<void> {
    const startBoth = await rollBackTwo(cluster);
    cluster.server(3).kill({ lose: 'nothing' });
    for (const server of cluster.servers) server.clock = { wallOffsetMs: 70 * 86_400_000 };
    await startBoth();
    await meanwhile(cluster);
    await cluster.during(cluster.server(3).start());
  }

  /** Snapshots come soon, and have no history, like those of servers before 0.5.0. */
  const withoutHistory: Parameters<typeof Cluster.start>[0] = {
    failback: 'sticky',
    raft: { snapshotEntries: 8, keepEntries: 0 },
    wrapConsensus: (factory) => (context) => {
      const { history: _, ...contents } = context.contents;
      return factory({ ...context, contents });
    },
  };

  async function untilLeader(cluster: Cluster): Promise<void> {
    await cluster.leader();
  }

  async function expectFailure(terminal: ClusterTerminal, code: string): Promise<void> {
    await terminal.untilStatus(new RegExp(`\\(${code}\\)`));
    expect(await terminal.lic('status')).toMatchObject({ code: 1, stdout: expect.stringMatching(/^Two histories: /) });
    expect(await terminal.lic('status', '--json')).toMatchObject({ code: 1 });
  }

  it('give way to a third server that never stopped', async () => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await (await rollBackTwo(cluster))();
    await terminal.untilStatus(/Run `lic recover secondary-2`\. \(SERVER_TROUBLE\)/);
    await follow(terminal, 'NO_QUORUM', { 'lic recover secondary-2': { asksFirst: true } });
    await terminal.untilStatus(/^In sync/);
  });

  it('give way to the history of a third server that comes late', async () => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await makeTwoHistories(cluster);
    await expectFailure(terminal, 'TWO_HISTORIES');
    await follow(terminal, 'TWO_HISTORIES', {
      'lic recover secondary-2': { asksFirst: true },
      'lic time': notChosen,
      'lic time accept': notChosen,
      'lic repair secondary-2': notChosen,
      'lic recover --rolled-back': notChosen,
    });
    await terminal.untilStatus(/^In sync/);
  });

  it('keep their history against a third server that comes late', async () => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await makeTwoHistories(cluster);
    await follow(terminal, 'TWO_HISTORIES', {
      'lic recover secondary-2': notChosen,
      'lic time': { shows: 'ahead of it' },
      'lic time accept': {},
      'lic repair secondary-2': {},
      'lic recover --rolled-back': { asksFirst: true },
    });
    await terminal.untilStatus(/^In sync/);
  });

  it('without a history give way to a third server that does not follow them', async () => {
    const cluster = await Cluster.start(withoutHistory);
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await makeTwoHistories(cluster, untilLeader);
    await expectFailure(terminal, 'NOT_FOLLOWING');
    await follow(terminal, 'NOT_FOLLOWING', {
      'lic recover secondary-2': { asksFirst: true, shows: 'log-aside-' },
      'lic time': notChosen,
      'lic time accept': notChosen,
      'lic repair secondary-2': notChosen,
      'lic recover --rolled-back': notChosen,
    });
    await terminal.untilStatus(/^In sync/);
  });

  it('without a history are kept against a third server that does not follow them', async () => {
    const cluster = await Cluster.start(withoutHistory);
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    await makeTwoHistories(cluster, untilLeader);
    await follow(terminal, 'NOT_FOLLOWING', {
      'lic recover secondary-2': notChosen,
      'lic time': { shows: 'ahead of it' },
      'lic time accept': {},
      'lic repair secondary-2': { shows: 'log-aside-' },
      'lic recover --rolled-back': { asksFirst: true },
    });
    await terminal.untilStatus(/^In sync/);
    expect(await terminal.lic('status')).toMatchObject({ code: 0 });
  });
});

it('two servers form without the third', async () => {
  const cluster = await Cluster.make();
  for (const rank of [2, 3]) await cluster.during(cluster.server(rank).start());
  await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(3));
  await terminal.untilStatus(/^Forming: Waiting for primary\. .*To form the triad without it, run `lic form`\.\n\n/);
  await follow(terminal, 'SERVER_TROUBLE', { 'lic form': { shows: 'The triad has formed' } });
  await terminal.untilStatus(/^Degraded/);
});

describe('two lost disks', () => {
  /** Only `secondary-2` keeps its data. The servers of these ranks run again, with empty disks. */
  async function loseTwoDisks(cluster: Cluster, restarted: readonly number[]): Promise<void> {
    await work(cluster);
    for (const server of cluster.servers) server.kill();
    for (const rank of [1, 2]) cluster.server(rank).disk.wipe();
    for (const rank of [3, ...restarted]) await cluster.during(cluster.server(rank).start({ isNew: false }));
    await cluster.run(15_000);
  }

  it.each([[[]], [[1]], [[1, 2]]])('need no name in lic recover --yes (empty servers: %j)', async (restarted) => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(3));
    await loseTwoDisks(cluster, restarted);
    const recovered = await terminal.lic('recover', '--yes');
    expect(recovered).toMatchObject({ code: 0, stdout: expect.stringContaining('secondary-2 continues alone') });
    await cluster.startAll();
    await terminal.untilStatus(/^In sync/);
  });

  it('are told apart from servers that are down', async () => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(3), cluster.servers);
    await loseTwoDisks(cluster, [1]);
    expect(await printedNotices(terminal, 'NO_QUORUM')).toEqual([expect.not.stringContaining('lic recover')]);
    await cluster.during(cluster.server(2).start({ isNew: false }));
    await follow(terminal, 'NO_QUORUM', { 'lic recover secondary-2': { asksFirst: true } });
    await terminal.untilStatus(/^In sync/);
  });

  it('need a name if another server has a damaged log, which may have later entries', async () => {
    const cluster = await Cluster.start();
    await using terminal = await ClusterTerminal.withToken(cluster, cluster.server(3));
    await work(cluster);
    await restart(cluster, cluster.server(1), () => cluster.server(1).disk.damage());
    await restart(cluster, cluster.server(2), () => cluster.server(2).disk.wipe());
    await cluster.run(15_000);
    const refused = { code: 2, stderr: expect.stringContaining('Specify the server to recover') };
    expect(await terminal.lic('recover', '--yes')).toMatchObject(refused);
    // After the recovery the damaged server belongs to the former instance.
    await using onDamaged = await ClusterTerminal.withToken(cluster, cluster.server(1));
    await follow(terminal, 'SERVER_TROUBLE', {
      'lic recover secondary-2': { asksFirst: true, after: () => cluster.run(1_000) },
      'lic repair primary --join secondary-2': { on: onDamaged, asksFirst: true },
    });
    await terminal.untilStatus(/^In sync/);
  });
});

describe('two processes with one identity', () => {
  /** `secondary-2` and a copy of it, each of which reaches one other server. */
  async function duplicate(cluster: Cluster): Promise<ClusterServer> {
    const [first, second, third] = [cluster.server(1), cluster.server(2), cluster.server(3)];
    const copy = cluster.add({ ...third.named, name: 'copy', address: 'mem://copy:7411' }, third.licenseFile ?? '');
    copy.disk.rollback(third.disk.clone());
    cluster.network.partition([third.name], [second.name]);
    cluster.network.partition([copy.name], [first.name]);
    await cluster.run(2_000);
    await cluster.during(copy.start());
    await cluster.until('both to stop voting', () => third.state === 'fenced' && copy.state === 'fenced');
    return copy;
  }

  function removeCopy(cluster: Cluster, copy: ClusterServer): void {
    copy.kill();
    cluster.network.heal();
  }

  it('become one', async () => {
    const cluster = await Cluster.start({ features, failback: 'sticky' });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const copy = await duplicate(cluster);
    await follow(terminal, 'IDENTITY_IN_USE', {
      'lic recover secondary-2 --keep': { after: () => removeCopy(cluster, copy) },
    });
    await terminal.untilStatus(/^In sync/);
  });

  it.each(['without', 'with'])('need no name in lic recover --keep, %s a boot id', async (how) => {
    const cluster = await Cluster.start({ features, failback: 'sticky' });
    await using terminal = await ClusterTerminal.ofAdministrator(cluster);
    const copy = await duplicate(cluster);
    const logged = cluster.server(1).logger.lines.find(({ message }) => message.includes('Neither votes'));
    const bootId = how === 'with' ? `=${logged?.fields?.['here']}` : '';
    const kept = await terminal.lic('recover', `--keep${bootId}`);
    expect(kept).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('you chose for secondary-2 will keep running'),
    });
    removeCopy(cluster, copy);
    await terminal.untilStatus(/^In sync/);
  });
});

it('a wrong clock is shown, and set', async () => {
  const cluster = await Cluster.start();
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  const { runtime } = cluster.server(2);
  runtime.stepWall(120_000);
  await follow(terminal, 'CLOCK_OFF', {
    'lic time': { shows: /secondary-1 +\+1\d{5} ms +yes/, after: () => runtime.stepWall(-120_000) },
  });
});

it('usage records that were set aside are verified, and moved away', async () => {
  const cluster = await Cluster.start();
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  const server = cluster.server(3);
  await work(cluster);
  await cluster.during(server.stop());
  const [name] = (await usageFilesOf(server)).keys();
  const file = await server.disk.fileSystem().open(`${usageDirectory}/${name}`, 'update');
  await file.write(Buffer.from('#'), 0, 1, 20);
  await file.sync();
  await file.close();
  await cluster.during(server.start());
  const after = async (): Promise<void> => {
    for (const aside of (await usageFilesOf(server, (one) => one.startsWith('aside-'))).keys())
      await server.disk.fileSystem().remove(`${usageDirectory}/${aside}`);
  };
  await follow(terminal, 'USAGE_SET_ASIDE', { 'lic report verify': { shows: 'The usage record is valid', after } });
});
