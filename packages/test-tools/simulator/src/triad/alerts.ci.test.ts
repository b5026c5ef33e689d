import { encodeCommand } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import type { Alert, AlertChannel, AlertOptions } from '@lic/server-app';
import { expect, it } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';

const compare = { name: 'compare', version: '12.0', count: 1, leaseSeconds: 3_600 };
const ending = { features: [{ ...compare, expiresAt: '2026-01-20' }] };
/** An alert is sent within this time, ms. */
const settleMs = 7_000;

/**
 * A triad whose servers share one receiver. `newAlerts` advances time, and returns the alerts received since its last call.
 */
async function alerting(
  options: ClusterOptions = {},
  changes: Partial<AlertOptions> = {},
  senders = [1, 2, 3],
  kind: Pick<AlertChannel, 'keeps'> = {},
) {
  const cluster = await Cluster.make({ features: [compare], failbackAfterMs: 2_000, ...options });
  const receiver = { alerts: [] as Alert[], attempts: 0, isDown: false, answerMs: 10, pausesMs: [] as number[] };
  for (const server of cluster.servers.filter(({ rank }) => senders.includes(rank))) {
    const send: AlertChannel['send'] = async (alert, signal) => {
      receiver.attempts++;
      if (receiver.isDown) throw new Error('down');
      const retryAfterMs = receiver.pausesMs.shift();
      if (retryAfterMs !== undefined) throw new LicError('REFUSED', 'busy', { details: { retryAfterMs } });
      receiver.alerts.push(alert);
      await new Promise<void>((resolve, reject) => {
        server.runtime.setTimer(receiver.answerMs, resolve);
        signal.addEventListener('abort', () => reject(new Error('aborted')));
      });
    };
    const channels = [{ id: 'hook', name: 'hook', severity: 'warning', send, ...kind } as const];
    const limits = { poolFullMs: 3_600_000, denials: { count: 3, withinMs: 15_000 } };
    server.alerts = () => ({ channels, afterMs: 3_000, ignore: [], ...limits, ...changes });
  }
  await cluster.startAll();
  let told = 0;
  const newAlerts = async (forMs = settleMs): Promise<readonly string[]> => {
    await cluster.run(forMs);
    const fresh = receiver.alerts.slice(told);
    told = receiver.alerts.length;
    return fresh
      .map(({ sender, code, server, state }) => `${sender}: ${code}${server ? ` ${server}` : ''} ${state}`)
      .sort();
  };
  const transfer = async () =>
    (await cluster.link(cluster.server(1))).admin(cluster.server(1).adminToken, { verb: 'transfer' });
  return { cluster, receiver, newAlerts, transfer };
}

it.each(['own', 'shared'] as const)(
  'sends an alert once through a failover and a loss of power (%s log)',
  async (log) => {
    const { cluster, receiver, newAlerts } = await alerting({ ...ending, log });
    expect(await newAlerts()).toEqual(['primary: FEATURE_ENDING firing']);
    cluster.server(1).kill();
    expect(await newAlerts()).toEqual(['secondary-1: SERVER_LOST primary firing']);
    expect((await cluster.status(cluster.server(3))).control).toMatchObject({ reason: 'failover', from: 'primary' });
    for (const rank of [2, 3]) cluster.server(rank).kill();
    await cluster.startAll();
    expect(await newAlerts(2 * settleMs)).toEqual(['primary: SERVER_LOST primary resolved']);
    expect(receiver.alerts[2]?.id).toBe(receiver.alerts[1]?.id);
  },
);

it('sends no alert for a quick restart, and lets a server without a quorum send its own', async () => {
  const { cluster, newAlerts } = await alerting();
  await cluster.during(cluster.server(1).stop());
  expect((await cluster.status(await cluster.leader())).control).toMatchObject({ reason: 'stop', from: 'primary' });
  await cluster.startAll();
  expect(await newAlerts()).toEqual([]);
  expect((await cluster.status(cluster.server(3))).control).toMatchObject({ reason: 'failback' });
  cluster.network.partition(['secondary-2'], ['primary', 'secondary-1']);
  expect(await newAlerts(2 * settleMs)).toEqual([
    'primary: SERVER_LOST secondary-2 firing',
    'secondary-2: NO_QUORUM firing',
  ]);
  cluster.network.heal();
  expect(await newAlerts(2 * settleMs)).toEqual([
    'primary: NO_QUORUM resolved',
    'primary: SERVER_LOST secondary-2 resolved',
  ]);
});

it('retries a failing receiver with backoff, reports it, and leaves the alert to the next leader', async () => {
  const { cluster, receiver, newAlerts, transfer } = await alerting(ending, { ignore: ['ALERTS_FAILING'] });
  const codes = async () => (await cluster.status(cluster.server(2))).noticeDetails.map(({ code }) => code);
  receiver.isDown = true;
  await cluster.run(30_000);
  expect(receiver.attempts).toBe(5);
  expect(await codes()).toContain('ALERTS_FAILING');
  await transfer();
  receiver.isDown = false;
  expect(await newAlerts()).toEqual(['secondary-1: FEATURE_ENDING firing']);
  expect(await codes()).toEqual(['FEATURE_ENDING']);
});

it('sends nothing during the pause that a receiver asks for, and waits out a short pause in a test', async () => {
  const { cluster, receiver, newAlerts } = await alerting(ending, { ignore: ['ALERTS_FAILING'] });
  receiver.pausesMs.push(12_000);
  await cluster.until('an attempt', () => receiver.attempts > 0);
  expect(await newAlerts(11_500)).toEqual([]);
  expect(await newAlerts(2_000)).toEqual(['primary: FEATURE_ENDING firing']);
  receiver.pausesMs.push(0, 2_000, 60_000);
  const link = await cluster.link(cluster.server(1));
  const answer = await link.admin(cluster.server(1).adminToken, { verb: 'alertsTest' });
  expect(answer).toMatchObject({ result: { failed: 1 } });
  expect(await newAlerts(0)).toHaveLength(2);
});

it('repeats an alert every minute for a receiver that would forget it, even without a quorum', async () => {
  const ignore = ['SERVER_LOST', 'NO_QUORUM'];
  const { cluster, receiver, newAlerts } = await alerting(ending, { ignore }, [1, 2, 3], { keeps: 'while-repeated' });
  expect(await newAlerts()).toEqual(['primary: FEATURE_ENDING firing']);
  for (const rank of [1, 2]) cluster.server(rank).kill();
  expect(await newAlerts(50_000)).toEqual(['secondary-2: FEATURE_ENDING firing']);
  expect(await newAlerts(20_000)).toEqual(['secondary-2: FEATURE_ENDING firing']);
  expect(new Set(receiver.alerts.map(({ id }) => id)).size).toBe(1);
  const leftMs = Date.parse(receiver.alerts[2]?.expires ?? '') - cluster.server(3).runtime.now();
  expect(leftMs).toBeGreaterThan(9 * 60_000);
});

it('repeats an alert after a change of leader only if it was unanswered, under the same id', async () => {
  const { cluster, receiver, newAlerts, transfer } = await alerting(ending);
  receiver.answerMs = 3_600_000;
  await cluster.until('an attempt', () => receiver.attempts > 0);
  receiver.answerMs = 10;
  await transfer();
  expect(await newAlerts(25_000)).toEqual(['primary: FEATURE_ENDING firing']);
  expect(await newAlerts()).toEqual(['secondary-1: FEATURE_ENDING firing']);
  expect(receiver.alerts[1]?.id).toBe(receiver.alerts[0]?.id);
});

it('sends each stage of an expiry without resolving any, through a standby if only those have receivers', async () => {
  const { newAlerts } = await alerting({ features: [{ ...compare, expiresAt: '2026-01-01T00:00:10Z' }] }, {}, [2, 3]);
  expect(await newAlerts(20_000)).toEqual(['secondary-1: FEATURE_ENDED firing', 'secondary-1: FEATURE_ENDING firing']);
});

it('alerts on clock skew, a differing state, and a full disk', async () => {
  const { cluster, newAlerts } = await alerting({ features: [{ ...compare, count: 9 }] });
  const session = await cluster.session(cluster.server(1));
  const third = cluster.server(3);
  cluster.server(2).runtime.stepWall(120_000);
  expect(await newAlerts()).toEqual(['primary: CLOCK_OFF secondary-1 firing']);
  const { ledger } = third.server.inspect();
  ledger.apply(0, encodeCommand({ kind: 'drain', server: third.key, on: true, at: ledger.summary().licenseTimeMs }));
  await session.hold();
  expect(await newAlerts(3 * settleMs)).toContain('primary: STATE_REFILLED secondary-2 firing');
  third.disk.faults.inject({ meets: ({ kind }) => kind === 'write', code: 'ENOSPC', times: Infinity });
  await session.hold();
  expect(await newAlerts()).toContain('primary: DISK_FULL secondary-2 firing');
});

it('alerts on a pool that stays full and on many denials, and a restart does not resolve them', async () => {
  const { cluster, receiver, newAlerts } = await alerting({}, { poolFullMs: 10_000 });
  const grant = await cluster.during(cluster.client().checkout('compare'));
  const deny = () => expect(cluster.during(cluster.client().checkout('compare'))).rejects.toThrow();
  for (let count = 0; count < 3; count++) await deny();
  expect(await newAlerts()).toEqual([]);
  await deny();
  expect(await newAlerts(8_000)).toEqual(['primary: MANY_DENIALS firing', 'primary: POOL_FULL firing']);
  expect(receiver.alerts[0]?.text).toMatch(/^4 requests were denied within 15 s: 4 [A-Z_]+\.$/);
  cluster.server(1).kill();
  await cluster.startAll();
  expect(await newAlerts(3 * settleMs)).toEqual([expect.stringContaining('MANY_DENIALS resolved')]);
  await cluster.during(grant.checkin());
  expect(await newAlerts()).toEqual(['primary: POOL_FULL resolved']);
});

it('shows pools that are full or nearly full without receivers, but not one that is only fully reserved', async () => {
  const features = [compare, { ...compare, name: 'merge', count: 4 }, { ...compare, name: 'review', count: 4 }];
  const { cluster } = await alerting({ features }, { channels: [], poolFullMs: 5_000 });
  const reserving = (count: number) => ({ reserve: [{ user: 'ann', count }] });
  const text = JSON.stringify({ policy: 1, features: { merge: reserving(3), review: reserving(4) } });
  await (await cluster.link(cluster.server(1))).admin(cluster.server(1).adminToken, { verb: 'policyApply', text });
  for (const feature of ['compare', 'merge']) await cluster.during(cluster.client({ user: 'bob' }).checkout(feature));
  await cluster.during(cluster.client({ user: 'ann' }).checkout('review'));
  await cluster.run(21_000);
  const { noticeDetails } = await cluster.status(cluster.server(1));
  expect(noticeDetails.map(({ id }) => id)).toEqual(['POOL_FULL/compare 12.0', 'POOL_NEARLY_FULL/merge 12.0']);
});

it('warns once of a nearly full pool, through a failover, a restart and an acknowledgement', async () => {
  const { cluster, newAlerts } = await alerting({ features: [{ ...compare, count: 20 }] }, { poolFullMs: 20_000 });
  const warnings = async (forMs: number) => (await newAlerts(forMs)).filter((line) => line.includes('POOL'));
  const notices = async () => (await cluster.status(cluster.server(1))).noticeDetails;
  const client = cluster.client();
  await cluster.during(client.checkout('compare', { count: 18 }));
  const last = await cluster.during(client.checkout('compare'));
  expect(await warnings(26_000)).toEqual(['primary: POOL_NEARLY_FULL firing']);
  const link = await cluster.link(cluster.server(1));
  await link.admin(cluster.server(1).adminToken, { verb: 'acknowledge', notice: 'POOL_NEARLY_FULL' });
  cluster.server(1).kill();
  expect(await warnings(settleMs)).toEqual([]);
  await cluster.startAll();
  expect(await warnings(settleMs)).toEqual([]);
  expect(await cluster.leader()).toBe(cluster.server(1));
  expect(await notices()).toMatchObject([{ code: 'POOL_NEARLY_FULL', acknowledged: {} }]);
  await cluster.during(last.checkin());
  expect(await warnings(18_000)).toEqual([]);
  expect(await warnings(8_000)).toEqual(['primary: POOL_NEARLY_FULL resolved']);
});

it('sends no alert for an acknowledged notice, and no resolution while its cause lasts', async () => {
  const { cluster, newAlerts } = await alerting(ending);
  const link = await cluster.link(cluster.server(1));
  const acknowledge = (undo: boolean) =>
    link.admin(cluster.server(1).adminToken, { verb: 'acknowledge', notice: 'FEATURE_ENDING', undo });
  await acknowledge(false);
  expect(await newAlerts()).toEqual([]);
  await acknowledge(true);
  expect(await newAlerts()).toEqual(['primary: FEATURE_ENDING firing']);
  await acknowledge(false);
  expect(await newAlerts()).toEqual([]);
});
