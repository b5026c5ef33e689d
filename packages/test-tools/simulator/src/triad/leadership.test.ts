import type { DiskConsensusContext } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { watching } from '../cluster/watching.ts';

const names = (servers: readonly ClusterServer[]): string[] => servers.map(({ name }) => name);

/** One checkout and checkin after the other while `during` runs; returns their outcomes. */
async function workDuring(cluster: Cluster, during: () => Promise<unknown>): Promise<readonly string[]> {
  const client = cluster.client();
  const pause = cluster.world.runtime('work');
  const outcomes: string[] = [];
  let isOver = false;
  const work = async (): Promise<void> => {
    while (!isOver) {
      try {
        const grant = await client.checkout('compare');
        outcomes.push('granted');
        await grant.checkin();
        await sleep(pause, 10);
      } catch (error) {
        outcomes.push((error as { readonly code?: string }).code ?? String(error));
      }
    }
  };
  const working = work();
  await cluster.run(200);
  await during();
  await cluster.run(500);
  isOver = true;
  await cluster.during(working);
  await cluster.during(client.close());
  return outcomes;
}

const indexOf = (server: ClusterServer): number => server.server.inspect().consensus?.lastIndex ?? 0;
const lines = (server: ClusterServer, part: string): number =>
  server.logger.lines.filter(({ message }) => message.includes(part)).length;

describe('a drain', () => {
  it('hands over without a denied checkout, is in the log and lasts until undrain', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    const link = await cluster.link(first);
    const outcomes = await workDuring(cluster, async () => {
      const outcome = await link.admin(first.adminToken, { verb: 'drain', server: first.name });
      expect(outcome).toMatchObject({ t: 'adminAnswer', result: { server: 'primary', drained: true } });
      await cluster.until('the handover', () => cluster.leaders().some((server) => server !== first), 2_000);
    });
    expect(new Set(outcomes)).toEqual(new Set(['granted']));
    const second = await cluster.leader();
    expect(second.rank).toBe(2);
    // Clients are told before the leadership transfer, with its target.
    expect(link.received.find(({ t }) => t === 'moving')).toMatchObject({ to: { rank: 2 } });
    for (const { server } of cluster.servers) expect(server.inspect().ledger.summary().drained).toEqual([first.key]);
    // This holds however healthy the server is, and across restarts.
    await cluster.run(15_000);
    expect(names(cluster.leaders())).toEqual([second.name]);
    first.kill();
    await cluster.during(first.start());
    await cluster.run(15_000);
    expect(names(cluster.leaders())).toEqual([second.name]);
    await (await cluster.link(second)).admin(second.adminToken, { verb: 'undrain', server: first.name });
    const gaveBackMs = await cluster.until('the failback', () => cluster.leaders().includes(first), 30_000);
    // It must have been fit for this long, not only up.
    expect(gaveBackMs).toBeGreaterThan(9_500);
    expect(lines(second, 'could not transfer control')).toBe(0);
  });

  it('skips a server that has not applied the log yet, which would lead without being active', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const [first, second, third] = [cluster.server(1), cluster.server(2), cluster.server(3)];
    const { ledger } = second.server.inspect();
    const { prepare } = ledger;
    let goOn = (): void => {};
    const waiting = new Promise<void>((resolve) => {
      goOn = resolve;
    });
    ledger.prepare = (command) => waiting.then(() => prepare(command));
    const client = cluster.client();
    for (let time = 0; time < 600; time++) await cluster.during(client.withLicense('compare', () => {}));
    await (await cluster.link(first)).admin(first.adminToken, { verb: 'drain', server: first.name });
    await cluster.until('the handover', () => cluster.leaders().includes(third), 500);
    goOn();
    await cluster.until('the failback', () => cluster.leaders().includes(second), 30_000);
    await cluster.during(client.close());
  });

  it('leaves a server as leader if no other can win the election', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const [first, second, third] = [cluster.server(1), cluster.server(2), cluster.server(3)];
    await (await cluster.link(first)).admin(first.adminToken, { verb: 'drain', server: first.name });
    await cluster.until('the handover', () => cluster.leaders().includes(second), 2_000);
    await (await cluster.link(second)).admin(second.adminToken, { verb: 'drain', server: second.name });
    await cluster.until('the second handover', () => cluster.leaders().includes(third), 2_000);
    third.kill();
    const last = await cluster.leader();
    expect([first, second]).toContain(last);
    expect(await (await cluster.session(last)).checkout()).toMatchObject({ t: 'granted' });
  });
});

describe('a transfer', () => {
  it('goes where the operator wants, without a denied checkout, and suspends failback until an unplanned change', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const [first, second, third] = [cluster.server(1), cluster.server(2), cluster.server(3)];
    const outcomes = await workDuring(cluster, async () => {
      const outcome = await (await cluster.link(first)).admin(first.adminToken, { verb: 'transfer', to: '3' });
      expect(outcome).toMatchObject({ t: 'adminAnswer', result: { inControl: 3 } });
    });
    expect(new Set(outcomes)).toEqual(new Set(['granted']));
    await cluster.run(30_000);
    expect(names(cluster.leaders())).toEqual([third.name]);
    // A planned change does not end the suspension of failback, but passes it on.
    const say = async (verb: 'drain' | 'undrain', server: string): Promise<void> => {
      const leader = await cluster.leader();
      await (await cluster.link(leader)).admin(leader.adminToken, { verb, server });
    };
    await say('drain', '1');
    await say('drain', '3');
    await cluster.until('the handover', () => cluster.leaders().includes(second), 2_000);
    await say('undrain', '1');
    await say('undrain', '3');
    await cluster.run(30_000);
    expect(names(cluster.leaders())).toEqual([second.name]);
    second.kill();
    await cluster.until('an unplanned change, and failback after it', () => cluster.leaders().includes(first), 30_000);
  });

  it('to a server that can not take it is refused, with the reason', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    const link = await cluster.link(first);
    cluster.server(3).kill();
    await cluster.run(1_500);
    const refusal = { t: 'error', code: 'ADMIN_FAILED', details: { reason: 'TRANSFER_FAILED' } };
    expect(await link.admin(first.adminToken, { verb: 'transfer', to: '3' })).toMatchObject(refusal);
    expect(await link.admin(first.adminToken, { verb: 'transfer', to: '1' })).toMatchObject({
      ...refusal,
      message: expect.stringContaining('already'),
    });
    expect(await link.admin(first.adminToken, { verb: 'transfer', to: 'nobody' })).toMatchObject({
      details: { reason: 'UNKNOWN_SERVER' },
    });
    expect(names(cluster.leaders())).toEqual([first.name]);
  });
});

describe('failback', () => {
  it('gives leadership back to the best rank ten seconds after it has caught up', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    first.kill();
    await cluster.leader();
    await cluster.during(first.start());
    const outcomes = await workDuring(cluster, async () => {
      const tookMs = await cluster.until('the failback', () => cluster.leaders().includes(first), 20_000);
      expect(tookMs).toBeGreaterThan(9_000);
    });
    expect(new Set(outcomes)).toEqual(new Set(['granted']));
  });

  it('waits twice as long after one that was followed by a loss, whoever notices the loss', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const first = cluster.server(1);
    const waits: number[] = [];
    for (let turn = 0; turn < 3; turn++) {
      first.kill();
      await cluster.leader();
      await cluster.during(first.start());
      waits.push(await cluster.until('the failback', () => cluster.leaders().includes(first), 120_000));
      await cluster.run(5_000);
    }
    expect(waits.map((ms) => Math.round(ms / 10_000))).toEqual([1, 2, 4]);
  });

  it('also waits longer if the loss is noticed by another server than the one that failed back', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const first = cluster.server(1);
    first.kill();
    const giver = await cluster.leader();
    await cluster.during(first.start());
    await cluster.until('the failback', () => cluster.leaders().includes(first), 20_000);
    // It lost its state in the restart, and may not become leader itself.
    giver.kill();
    await cluster.during(giver.start());
    await (await cluster.link(first)).admin(first.adminToken, { verb: 'drain', server: giver.name });
    await cluster.run(2_000);
    first.kill();
    expect((await cluster.leader()).rank).not.toBe(giver.rank);
    await cluster.during(first.start());
    const waitedMs = await cluster.until('the next failback', () => cluster.leaders().includes(first), 60_000);
    expect(waitedMs).toBeGreaterThan(19_000);
  });

  it('does not happen in sticky mode', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    const first = await cluster.leader();
    first.kill();
    const next = await cluster.leader();
    await cluster.during(first.start());
    await cluster.run(60_000);
    expect(names(cluster.leaders())).toEqual([next.name]);
  });
});

describe('SIGTERM', () => {
  it('hands over without a denied checkout, leaves nothing in the log and suspends no failback', {
    tags: 'guarantee',
  }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    const link = await cluster.link(first);
    let stopMs = 0;
    const outcomes = await workDuring(cluster, async () => {
      const fromMs = cluster.world.nowMs;
      await cluster.during(first.stop());
      stopMs = cluster.world.nowMs - fromMs;
    });
    expect(new Set(outcomes)).toEqual(new Set(['granted']));
    expect(stopMs).toBeLessThan(1_000);
    const moving = link.received.filter(({ t }) => t === 'moving');
    // One notice at once without a target, and one with the target before the leadership transfer.
    expect(moving).toMatchObject([{ to: null }, { to: { rank: 2 } }]);
    expect(link.closed?.kind).toBe('orderly');
    const second = await cluster.leader();
    expect(second.server.inspect().ledger.summary().drained).toEqual([]);
    await cluster.during(first.start());
    await cluster.until('the failback', () => cluster.leaders().includes(first), 15_000);
  });

  it('adds no log entry but the one that begins the next term', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    const before = indexOf(first);
    await cluster.during(first.stop());
    const second = await cluster.leader();
    expect(indexOf(second)).toBe(before + 1);
  });

  it('of all three simultaneously ends all three, within their time', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const fromMs = cluster.world.nowMs;
    await cluster.during(Promise.all(cluster.servers.map((server) => server.stop())));
    expect(cluster.world.nowMs - fromMs).toBeLessThan(3_500);
  });

  it('of an isolated server stops it within one election timeout', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    const others = names(cluster.servers.filter((server) => server !== first));
    cluster.network.partition([first.name], others);
    const fromMs = cluster.world.nowMs;
    await cluster.during(first.stop());
    // The notices to its peers, the leadership transfer, and the ends of its connections.
    expect(cluster.world.nowMs - fromMs).toBeLessThan(500 + 1_000 + 1_500);
  });

  it('of a standby tells its clients who the leader is, without interruption', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const standby = cluster.server(3);
    const link = await cluster.link(standby);
    const outcomes = await workDuring(cluster, () => cluster.during(standby.stop()));
    expect(new Set(outcomes)).toEqual(new Set(['granted']));
    expect(link.received.find(({ t }) => t === 'moving')).toMatchObject({ to: { rank: 1 } });
    expect(cluster.leaders()[0]?.rank).toBe(1);
  });
});

describe('a clock alarm', () => {
  it('moves leadership to a server without one, also where failback is sticky; it votes and stamps the agreed time', {
    tags: 'guarantee',
  }, async () => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    const first = await cluster.leader();
    first.runtime.stepWall(-120_000);
    await cluster.until('the handover', () => cluster.leaders().some((server) => server !== first), 10_000);
    const second = await cluster.leader();
    expect((await cluster.status(second)).servers[0]).toMatchObject({ rank: 1, clockAlarm: true, state: 'standby' });
    // It leads only if no other server can.
    await (await cluster.link(second)).admin(second.adminToken, { verb: 'drain', server: '3' });
    second.kill();
    const last = await cluster.leader();
    expect(await (await cluster.session(last)).checkout()).toMatchObject({ t: 'granted' });
    const stampedMs = last.server.inspect().ledger.summary().licenseTimeMs;
    expect(stampedMs - (virtualEpochMs + cluster.world.nowMs)).toBeLessThan(60_000);
  });
});

describe('a simultaneous leap of all clocks', () => {
  it('raises no alarm and moves no leadership, whenever the servers have last exchanged their clocks', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    const first = await cluster.leader();
    for (let leap = 0; leap < 5; leap++) {
      await cluster.run(2_200);
      for (const { runtime } of cluster.servers) runtime.stepWall(7_200_000);
    }
    await cluster.run(2_000);
    expect(cluster.servers.map((server) => lines(server, 'handed'))).toEqual([0, 0, 0]);
    expect(cluster.servers.map((server) => lines(server, 'clock alarm'))).toEqual([0, 0, 0]);
    expect(names(cluster.leaders())).toEqual([first.name]);
  });
});

describe('a standby with a clock alarm', () => {
  it('refuses a transfer immediately, so that no request is held back', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    cluster.server(2).runtime.stepWall(120_000);
    await cluster.run(2_000);
    const link = await cluster.link(first);
    expect(await link.admin(first.adminToken, { verb: 'transfer', to: '2' })).toMatchObject({
      message: expect.stringContaining('secondary-1 cannot take control now: its clock is wrong'),
      details: { reason: 'TRANSFER_FAILED' },
    });
    expect(link.received.filter(({ t }) => t === 'moving')).toEqual([]);
  });

  it('takes over if the alarm begins after it has agreed', { tags: 'slow' }, async () => {
    let beforeTransfer = (): Promise<void> => Promise.resolve();
    const cluster = await Cluster.start({
      wrapConsensus:
        (factory) =>
        <Result>(context: DiskConsensusContext) => {
          const consensus = factory<Result>(context);
          return watching(consensus, {
            transferControl: (to) => beforeTransfer().then(() => consensus.transferControl(to)),
          });
        },
    });
    const first = await cluster.leader();
    beforeTransfer = () => {
      cluster.server(2).runtime.stepWall(120_000);
      return sleep(first.runtime, 2_000);
    };
    const outcome = await (await cluster.link(first)).admin(first.adminToken, { verb: 'transfer', to: '2' });
    expect(outcome).toMatchObject({ result: { inControl: 2 } });
  });

  /** The server that takes over from the primary under the same seed, if the clock of one standby is off. */
  async function nextAfter(offAt?: number): Promise<number> {
    const cluster = await Cluster.start({ seed: 5 });
    if (offAt !== undefined) cluster.server(offAt).runtime.stepWall(120_000);
    await cluster.run(5_000);
    cluster.server(1).kill();
    return (await cluster.leader()).rank;
  }

  it('is not elected where the other one can be', { tags: 'slow' }, async () => {
    const usual = await nextAfter();
    expect(await nextAfter(usual)).not.toBe(usual);
  });
});

describe('the log of the leader', () => {
  it('says when a standby is lost and when it is back', { tags: 'guarantee' }, async () => {
    const cluster = await Cluster.start();
    const first = await cluster.leader();
    await cluster.run(2_000);
    expect(lines(first, 'degraded')).toBe(0);
    cluster.server(3).kill();
    await cluster.run(3_000);
    expect(lines(first, 'degraded')).toBe(1);
    await cluster.during(cluster.server(3).start());
    await cluster.run(3_000);
    expect(lines(first, 'is back')).toBe(1);
  });
});
