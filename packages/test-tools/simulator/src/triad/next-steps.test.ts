// The advice after the loss of a site, on three servers. The first two are in site A, and the third is in site B.

import type { StatusReport } from '@lic/protocol';
import { verbResults } from '@lic/protocol/internal/api';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import { openingMs, recover, recoveredOnThird, rejoin, start, startStale, twoSeats } from './rivals.test.fixture.ts';

const siteA = ['primary', 'secondary-1'];
const statusOn = (cluster: Cluster, rank: number) => cluster.status(cluster.server(rank));
const codesOf = (report: StatusReport) => report.noticeDetails.map(({ code }) => code);
const adviceIn = (report: StatusReport) => [...new Set(report.noticeDetails.map(({ advice }) => advice))];
const stepsOf = ({ nextSteps = [] }: Pick<StatusReport, 'nextSteps'>) =>
  nextSteps.map(({ action, server, command }) => command ?? `${action} ${server}`);

async function previewOf(cluster: Cluster, rank: number, other: number) {
  const answer = await rejoin(cluster, rank, other, { dryRun: true });
  return verbResults.rejoin.parse('result' in answer && answer.result);
}

/** Only the link between the sites has failed, and the third server was recovered. So it yields once the link is back. */
async function recoveredBehindCutLink(
  options: ClusterOptions,
  { before, meanwhile }: Partial<Record<'before' | 'meanwhile', (cluster: Cluster) => Promise<unknown>>> = {},
) {
  const cluster = await Cluster.start(options);
  await before?.(cluster);
  await cluster.run(2_000);
  cluster.network.partition(siteA, ['secondary-2']);
  await cluster.run(3_000);
  await meanwhile?.(cluster);
  await cluster.run(2_000);
  await recover(cluster, cluster.server(3));
  await cluster.run(openingMs);
  cluster.network.heal();
  await cluster.run(3_000);
  return cluster;
}

it('an old server that starts alone gives the same advice as the recovered one', { tags: 'guarantee' }, async () => {
  const cluster = await recoveredOnThird();
  await start(cluster, cluster.server(1));
  await cluster.run(3_000);
  const onOld = await statusOn(cluster, 1);
  expect(adviceIn(onOld)).toEqual([expect.stringContaining('only after primary has rejoined')]);
  expect(adviceIn(await statusOn(cluster, 3))).toEqual(adviceIn(onOld));
  expect(stepsOf(onOld)).toEqual([
    'lic repair primary --join secondary-2',
    'start secondary-1',
    'lic repair secondary-1 --join secondary-2',
  ]);

  // It remembers the recovery when the recovered server falls silent.
  cluster.server(3).kill();
  await cluster.run(6_000);
  expect(stepsOf(await statusOn(cluster, 1))).toEqual(['start secondary-2']);
  // That step's way out, if the recovered server is lost.
  cluster.server(1).kill();
  await start(cluster, cluster.server(1));
  expect(stepsOf(await statusOn(cluster, 1))).toEqual(['start secondary-1', 'start secondary-2']);
});

it('a recovery is not ascribed to the server that leads afterwards', { tags: 'slow' }, async () => {
  const cluster = await recoveredOnThird();
  await start(cluster, cluster.server(2));
  await rejoin(cluster, 2, 3);
  await cluster.until('a transfer of leadership', () => cluster.server(2).state === 'in-control', 120_000);
  await cluster.run(1_000);
  const report = await statusOn(cluster, 2);
  expect(adviceIn(report).join(' ')).toMatch(/was recovered at .* UTC\./);
  expect(stepsOf(report)).toEqual(['start primary', 'lic repair primary --join secondary-1']);
});

it('the end of the yielding is announced, with the confirmation as the last resort', { tags: 'slow' }, async () => {
  const cluster = await recoveredBehindCutLink(twoSeats);
  const announced = /permanently lost, run `lic recover --other-gone` on secondary-2.* its own reclaim timeout/;
  for (const rank of [1, 3]) expect(adviceIn(await statusOn(cluster, rank)).join(' ')).toMatch(announced);
  expect(codesOf(await statusOn(cluster, 3))).not.toContain('CHECKOUTS_CLOSED');
  expect((await previewOf(cluster, 1, 3)).nextSteps?.at(-1)?.text).toMatch(announced);
});

it('the status counts the features that have opened after a recovery', { tags: 'slow' }, async () => {
  const slow = { name: 'simulate', version: '1.0', count: 1, leaseSeconds: 600 };
  const cluster = await recoveredOnThird({ features: [twoSeats.features[0], slow] });
  const report = await statusOn(cluster, 3);
  expect(report).toMatchObject({ open: false, openFeatures: 1 });
  expect(report.pools.filter(({ open }) => open).map(({ feature }) => feature)).toEqual(['compare']);

  // The old servers yield, and their wait is not that of the recovered server.
  await startStale(cluster);
  await cluster.run(3_000);
  const closed = (await statusOn(cluster, 3)).noticeDetails.find(({ code }) => code === 'CHECKOUTS_CLOSED');
  expect(closed?.advice).toMatch(/^No action is needed/);
});

it('both ends of a failed link name it, if the third server reaches them', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start(twoSeats);
  await cluster.run(1_000);
  cluster.network.partition(['primary'], ['secondary-1']);
  await cluster.run(10_000);
  expect(adviceIn(await statusOn(cluster, 1))).toEqual([
    expect.stringMatching(/^Restore the link between primary and secondary-1:/),
  ]);
  expect(adviceIn(await statusOn(cluster, 2))).toEqual([
    expect.stringMatching(/^Restore the link between secondary-1 and primary:/),
  ]);
});

it.each(['reset', 'silence'] as const)(
  'a dead server is never taken for a failed link (%s)',
  { tags: 'slow' },
  async (seenAs) => {
    const cluster = await Cluster.start(twoSeats);
    await cluster.run(1_000);
    cluster.server(2).kill({ seenAs });
    for (let look = 0; look < 20; look++) {
      expect(stepsOf(await statusOn(cluster, 1))).not.toContain('reconnect secondary-1');
      await cluster.run(150);
    }
    expect(stepsOf(await statusOn(cluster, 1))).toEqual(['start secondary-1']);
  },
);

describe('the preview of a rejoin', { tags: 'slow' }, () => {
  it('lists a borrow that only its side knows to be returned, with the command that frees the seat', async () => {
    const borrow = 'A'.repeat(22);
    const cluster = await recoveredBehindCutLink(twoSeats, {
      async before(whole) {
        const session = await whole.session(whole.server(1));
        await session.begin();
        const terms = { borrow, feature: 'compare', count: 1, ends: { inMs: hourMs } };
        await session.link.ask({ t: 'borrow', ...session.nextRequest(), ...terms });
      },
      async meanwhile(cut) {
        const server = cut.server(1);
        const [grant] = (await cut.status(server)).grants;
        await (await cut.link(server)).admin(server.adminToken, { verb: 'return', borrow: grant?.id ?? '' });
      },
    });
    const [counted] = (await statusOn(cluster, 3)).grants;
    const { givenUp, lines } = await previewOf(cluster, 1, 3);
    expect(lines).toContain('Returned borrows (1):');
    expect(givenUp?.returned?.first).toEqual([expect.stringContaining(`compare 12.0: \`lic return ${counted?.id}\``)]);
  });

  it('has the units that only its side has consumed recorded once', async () => {
    const cluster = await recoveredBehindCutLink(twoSeats, {
      meanwhile: (cut) => cut.during(cut.client().consume('render', { count: 20 })),
    });
    const first = await previewOf(cluster, 1, 3);
    await rejoin(cluster, 1, 3);
    await cluster.run(3_000);
    const second = await previewOf(cluster, 2, 3);
    expect(second.lines?.join('\n')).not.toContain('record the consumption again');
    expect(first.lines?.join('\n')).toMatch(/record the consumption again.* record them only once/);
    expect([first, second].map(({ givenUp }) => givenUp)).toMatchObject([
      { consumed: { first: ['render 1.0: 20'] }, listedBefore: 'possibly' },
      { consumed: { first: ['render 1.0: 20'] }, listedBefore: 'yes' },
    ]);
  });
});

describe('two rejoins in opposite directions', () => {
  /** Sends a rejoin without letting time pass. Returns a function that waits for its answer. */
  async function sendRejoin(cluster: Cluster, rank: number, other: number) {
    const server = cluster.server(rank);
    const link = await cluster.link(server);
    const id = await link.sendAdmin(server.adminToken, { verb: 'rejoin', join: cluster.server(other).name });
    return () => link.answer(id);
  }

  it('are not both accepted', { tags: 'guarantee' }, async () => {
    const cluster = await recoveredBehindCutLink(twoSeats);
    const leaveA = await sendRejoin(cluster, 1, 3);
    const leaveB = await sendRejoin(cluster, 3, 1);
    expect([await leaveA(), await leaveB()].map(({ t }) => t)).toContain('error');
    await cluster.run(5_000);
    expect(cluster.leaders()).not.toEqual([]);
  });

  it.each([
    [1, 2],
    [2, 1],
  ])('are refused while server %d is leaving, even if server %d is named', { tags: 'slow' }, async (leaving, named) => {
    const cluster = await recoveredBehindCutLink(twoSeats);
    // The leaving server searches in vain, and a second search outlasts that of the third server.
    cluster.network.partition([cluster.server(leaving).name], ['secondary-2']);
    await sendRejoin(cluster, leaving, 3);
    const leaveB = await sendRejoin(cluster, 3, named);
    await cluster.run(2_000);
    const leaveA = await sendRejoin(cluster, leaving, 3);
    expect(await leaveB()).toMatchObject({ code: 'REPAIR_NOT_POSSIBLE', details: { reason: 'OTHER_LEAVING' } });
    expect(await leaveA()).toMatchObject({ details: { reason: 'NOT_REACHED' } });
    expect(await rejoin(cluster, 3, named)).toMatchObject({ t: 'adminAnswer' });
  });
});
