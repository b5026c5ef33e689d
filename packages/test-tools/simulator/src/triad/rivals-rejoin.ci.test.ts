import { simulatedLogStore } from '@lic/consensus/internal/testing';
import type { AdminRequest } from '@lic/protocol';
import { verbResults } from '@lic/protocol/internal/api';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { usageFilesOf } from '../checks/usage-checks.ts';
import { Cluster } from '../cluster/cluster.ts';
import { type ClusterServer, usageDirectory } from '../cluster/cluster-server.ts';
import { adding } from './ended-roles.test.fixture.ts';
import {
  answers,
  openingMs,
  quietMs,
  recover,
  recoveredOnThird,
  rejoin,
  start,
  startStale,
  twoSeats,
} from './rivals.test.fixture.ts';

const answered = { t: 'adminAnswer' };
const refused = (reason: string, code = 'REPAIR_NOT_POSSIBLE') => ({ t: 'error', code, details: { reason } });
const instanceOf = async (cluster: Cluster, rank: number) =>
  (await (await cluster.link(cluster.server(rank), { hello: false })).hello()).instance;

async function ask(cluster: Cluster, rank: number, request: AdminRequest) {
  const server = cluster.server(rank);
  return (await cluster.link(server)).admin(server.adminToken, request);
}

async function expectOneTriad(cluster: Cluster): Promise<void> {
  await cluster.run(quietMs + 5_000);
  for (const server of cluster.servers) {
    expect(await cluster.status(server)).toMatchObject({ degraded: false, open: true, noticeDetails: [] });
    expect(Buffer.from(server.disk.read('owner.rec')).toString()).not.toContain('rejoining');
  }
  expect(Object.values(await answers(cluster))).toEqual(['granted']);
}

/** Only the line to the third server has failed, and it was recovered. `meanwhile` runs before the line is back. */
async function recoveredBehindCutLine(meanwhile = async (_cluster: Cluster): Promise<unknown> => null) {
  const cluster = await Cluster.start(twoSeats);
  await ask(cluster, 1, await adding('early', 'viewer'));
  await cluster.run(2_000);
  cluster.network.partition(['primary', 'secondary-1'], ['secondary-2']);
  await cluster.run(20_000);
  await meanwhile(cluster);
  await recover(cluster, cluster.server(3));
  await cluster.run(openingMs);
  cluster.network.heal();
  await cluster.run(3_000);
  return cluster;
}

async function copiesOf({ disk }: ClusterServer): Promise<readonly string[]> {
  const names = [...(await disk.fileSystem().list('/')), ...(await disk.fileSystem().list(usageDirectory))];
  return names.filter((name) => name.includes('aside-'));
}

async function previewOf(cluster: Cluster, rank: number, other: number) {
  const answer = await rejoin(cluster, rank, other, { dryRun: true });
  expect(answer).toMatchObject(answered);
  return verbResults.rejoin.parse('result' in answer && answer.result);
}

describe('the old servers rejoin the recovered one', () => {
  it('one at a time, and each keeps its log and usage files', async () => {
    const cluster = await recoveredOnThird({}, 'nothing');
    for (const rank of [1, 2]) {
      const server = cluster.server(rank);
      await start(cluster, server);
      await cluster.run(2_000);
      const before = await usageFilesOf(server);
      const answer = await rejoin(cluster, rank, 3);
      await cluster.run(3_000);
      const [log, records] = await copiesOf(server);
      const path = `${usageDirectory}/${records}`;
      expect(answer).toMatchObject({ result: { copies: [log?.replace('store', 'log'), path] } });
      expect(before.size).toBeGreaterThan(0);
      expect(await server.disk.fileSystem().list(path)).toEqual([...before.keys()]);
    }
    await expectOneTriad(cluster);
    const record = [...(await usageFilesOf(cluster.server(3))).values()].join('');
    expect(record.match(/"verb":"rejoin"/g)).toHaveLength(2);
  });

  it('from a second instance that yields, and the second one names the first', async () => {
    const cluster = await recoveredOnThird();
    await startStale(cluster);
    expect(await rejoin(cluster, 1, 3)).toMatchObject(answered);
    await cluster.run(1_000);
    expect(await rejoin(cluster, 2, 1)).toMatchObject(answered);
    await expectOneTriad(cluster);
  });

  it('if it yields, and it grants only once the seats of the other side have ended', async () => {
    const cluster = await recoveredBehindCutLine();
    expect(await answers(cluster)).toEqual({ 1: 'granted', 3: 'OTHER_INSTANCE' });
    const holdMs = cluster.server(1).server.inspect().ledger.longestHoldMs();
    expect(await rejoin(cluster, 1, 3)).toMatchObject({
      result: { nextSteps: expect.arrayContaining([expect.objectContaining({ action: 'confirmGone' })]) },
    });
    expect(await rejoin(cluster, 2, 3)).toMatchObject(answered);
    await cluster.run(holdMs);
    expect(Object.values(await answers(cluster))).not.toContain('granted');
    await expectOneTriad(cluster);
  });
});

it('the recovered server rejoins the two that never stopped', async () => {
  const cluster = await recoveredBehindCutLine();
  expect(await rejoin(cluster, 3, 2)).toMatchObject(answered);
  await expectOneTriad(cluster);
});

it('a server without data is told which of two instances to join', async () => {
  const cluster = await recoveredOnThird();
  await start(cluster, cluster.server(2));
  cluster.server(1).disk.wipe();
  await start(cluster, cluster.server(1));
  await cluster.run(1_000);
  await rejoin(cluster, 1, 3);
  expect(await rejoin(cluster, 2, 3)).toMatchObject(answered);
  await expectOneTriad(cluster);
});

it.each([
  ['lacks', undefined],
  ['has an unreadable', Buffer.from('{"format":1}')],
])('a server that %s record of its triad follows its advice', async (_what, record) => {
  const cluster = await Cluster.start(twoSeats);
  const server = cluster.server(3);
  await cluster.run(500);
  await cluster.during(server.stop());
  if (record === undefined) server.disk.lose('owner.rec');
  else {
    const store = simulatedLogStore(server.disk, { runtime: cluster.world.runtime('editor') });
    await cluster.during(store.open().then(() => store.saveOwner(record).then(() => store.close())));
  }
  await start(cluster, server);
  await cluster.run(1_000);
  expect((await cluster.status(cluster.server(1))).servers[2]?.trouble).toContain('`lic repair SERVER --join OTHER`');
  expect(await rejoin(cluster, 3, 1)).toMatchObject(answered);
  await expectOneTriad(cluster);
});

describe('a server that has set its data aside never returns to its former instance', () => {
  it('wherever it crashes, although it reaches only that instance', async () => {
    const cluster = await recoveredOnThird({}, 'nothing');
    const [first, third] = [cluster.server(1), cluster.server(3)];
    await start(cluster, cluster.server(2));
    const [former, chosen] = [await instanceOf(cluster, 2), await instanceOf(cluster, 3)];
    const fileNames = [...(await usageFilesOf(first)).keys()];
    // A server syncs its usage files only before a snapshot.
    for (const name of fileNames) {
      const file = await first.disk.fileSystem().open(`${usageDirectory}/${name}`, 'update');
      await file.sync().finally(() => file.close());
    }
    const stale = first.disk.clone();
    const outcomes = new Set<unknown>();
    for (let afterMs = 100; !outcomes.has('finished'); afterMs += 1) {
      first.disk.rollback(stale);
      cluster.network.partition(['primary'], ['secondary-1']);
      await start(cluster, first);
      expect(await rejoin(cluster, 1, 3)).toMatchObject(answered);
      cluster.network.heal();
      cluster.network.partition(['primary'], [third.name]);
      await cluster.run(afterMs);
      if (first.state === 'forming') outcomes.add('finished');
      first.kill();
      await start(cluster, first);
      await cluster.run(300);
      const instance = await instanceOf(cluster, 1);
      outcomes.add(instance);
      if (instance === former) {
        expect([...(await usageFilesOf(first)).keys()]).toEqual(fileNames);
        expect(first.server.inspect().consensus?.lastIndex).toBeGreaterThan(0);
      } else {
        const [log, records] = await copiesOf(first);
        expect([instance, first.state, log]).toEqual([chosen, 'forming', expect.stringMatching(/^store-aside-/)]);
        expect(await first.disk.fileSystem().list(`${usageDirectory}/${records}`)).toEqual(fileNames);
      }
      first.kill();
      cluster.network.heal();
    }
    expect(outcomes).toEqual(new Set([former, chosen, 'finished']));
  });

  it('if the chosen instance is cut off before its first entry has arrived', async () => {
    const cluster = await recoveredOnThird();
    const first = cluster.server(1);
    await startStale(cluster);
    await rejoin(cluster, 1, 3);
    await cluster.until('an empty log', () => first.server.inspect().consensus?.lastIndex === 0);
    cluster.network.partition([first.name], ['secondary-2']);
    await cluster.run(10_000);
    expect(first.server.inspect().consensus?.lastIndex).toBe(0);
    expect(await instanceOf(cluster, 1)).toBe(await instanceOf(cluster, 3));
    cluster.network.heal();
    await rejoin(cluster, 2, 3);
    await expectOneTriad(cluster);
  });
});

describe('a rejoin is refused, and changes nothing', () => {
  it('for a server of the same instance, an unknown one, and at another server', async () => {
    const cluster = await Cluster.start(twoSeats);
    for (const other of [1, 2])
      expect(await rejoin(cluster, 1, other)).toMatchObject(refused('SAME_INSTANCE', 'REPAIR_NOT_NEEDED'));
    const unknown = await ask(cluster, 1, { verb: 'rejoin', join: 'oak' });
    expect(unknown).toMatchObject(refused('UNKNOWN_SERVER', 'ADMIN_FAILED'));
    expect(await ask(cluster, 1, { verb: 'rejoin', server: '2', join: '3' })).toMatchObject(refused('NOT_THIS_SERVER'));
    await expectOneTriad(cluster);
  });

  it('on a shared log', async () => {
    const cluster = await Cluster.start({ ...twoSeats, log: 'shared' });
    expect(await rejoin(cluster, 1, 2)).toMatchObject(refused('SHARED_LOG'));
  });

  it('without a leader there, a license file, room for the copy, or an answer', async () => {
    const cluster = await recoveredOnThird();
    const first = cluster.server(1);
    await start(cluster, first);
    expect(await rejoin(cluster, 3, 1)).toMatchObject(refused('NO_LEADER'));

    first.licenseFileError = 'EACCES';
    expect(await rejoin(cluster, 1, 3)).toMatchObject(refused('LICENSE_FILE'));
    first.licenseFileError = undefined;

    first.disk.capacityBytes = first.disk.usedBytes + 20_000;
    expect(await rejoin(cluster, 1, 3)).toMatchObject(refused('STORE_FULL', 'ADMIN_FAILED'));

    // The meetings of a moment ago don't count.
    cluster.server(3).kill();
    expect(await rejoin(cluster, 1, 3)).toMatchObject(refused('NOT_REACHED'));
    expect(await Promise.all(cluster.servers.map(copiesOf))).toEqual([[], [], []]);
  });
});

describe('the preview', () => {
  it('lists what each side has done since the line failed, also before the recovery', async () => {
    const cluster = await recoveredBehindCutLine(async (cut) => {
      await cut.during(cut.client().consume('render', { count: 7 }));
      const session = await cut.session(cut.server(1));
      await session.begin();
      const borrow = { borrow: 'A'.repeat(22), feature: 'compare', count: 1, ends: { inMs: hourMs } };
      const borrowed = await session.link.ask({ t: 'borrow', ...session.nextRequest(), ...borrow });
      expect(borrowed).toMatchObject({ t: 'borrowed' });
      await ask(cut, 1, { verb: 'policyApply', text: 'policy: 1\n' });
      await ask(cut, 1, await adding('late', 'operator'));
      const license = await cut.signLicense({
        features: [...twoSeats.features, { name: 'cad', version: '1.0', count: 1 }],
      });
      expect(await ask(cut, 1, { verb: 'reload', license })).toMatchObject(answered);
    });
    await cluster.during(cluster.client().checkout('compare'));
    const { givenUp, lines } = await previewOf(cluster, 2, 3);
    expect(givenUp).toMatchObject({
      seats: { count: 1, first: [expect.stringContaining('1 of compare 12.0')] },
      borrows: { count: 1 },
      consumed: { first: ['render 1.0: 7'] },
      licenses: { count: 1 },
      policy: { count: 1 },
      administrators: { first: [expect.stringMatching(/^late was given the role operator/)] },
      unknown: [],
    });
    expect(lines?.join('\n')).toMatch(/^Nothing is merged.*lic borrow FEATURE --present.*lic policy apply/s);

    const reverse = await previewOf(cluster, 3, 1);
    expect(reverse.givenUp?.sharedRecords).toBe(givenUp?.sharedRecords);
    expect(reverse.lines).toEqual([
      expect.stringMatching(/^No checkouts, borrowed seats, consumed units or changes were found/),
    ]);
    expect(await Promise.all(cluster.servers.map(copiesOf))).toEqual([[], [], []]);
  });

  it('says what a server without a quorum can not know', async () => {
    const cluster = await recoveredOnThird();
    await start(cluster, cluster.server(1));
    const { givenUp } = await previewOf(cluster, 1, 3);
    expect(givenUp).toMatchObject({
      sharedRecords: expect.any(Number),
      unknown: [expect.stringContaining('no quorum')],
    });
  });
});

describe('the advice', () => {
  const adviceOf = async (cluster: Cluster, rank: number) => {
    const notices = (await cluster.status(cluster.server(rank))).noticeDetails;
    const concerned = ['OTHER_INSTANCE', 'SERVER_LOST', 'LINK_REFUSED', 'NO_QUORUM'];
    return notices.filter(({ code }) => concerned.includes(code)).map(({ advice }) => advice);
  };

  it('for a server that has missed the recovery has the command', async () => {
    const cluster = await recoveredOnThird();
    const advice = /`lic repair primary --join secondary-2`.* was recovered at .* UTC.*`lic repair secondary-1 --join/;
    expect(await adviceOf(cluster, 3)).toEqual([expect.stringMatching(advice), expect.stringMatching(advice)]);
  });

  it('is the same on every server, whichever side yields', async () => {
    const cluster = await recoveredBehindCutLine();
    const all = new Set<string>();
    for (const rank of [1, 2, 3]) for (const advice of await adviceOf(cluster, rank)) all.add(advice);
    expect([...all].map((advice) => advice.match(/To keep .*?:|`.*?`/g))).toEqual([
      [
        'To keep the data of secondary-2:',
        '`lic repair primary --join secondary-2`',
        '`lic repair secondary-1 --join secondary-2`',
        '`lic recover --other-gone`',
        'To keep the data of primary and secondary-1:',
        '`lic repair secondary-2 --join primary`',
      ],
    ]);
  });
});
