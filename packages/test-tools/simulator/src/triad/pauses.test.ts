import { sleep } from '@lic/runtime/internal/async';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { inSync, readinessFor, triad, verdict } from './in-sync.test.fixture.ts';

const localLogOf = ({ server }: ClusterServer) => server.inspect().consensus?.localLog;

/** Sends a checkout, and returns as soon as `server` writes it. */
async function untilWriting(cluster: Cluster, server: ClusterServer): Promise<void> {
  void cluster
    .client()
    .checkout('compare')
    .catch(() => {});
  await cluster.until('a write', () => localLogOf(server)?.writingSinceMs !== null);
}

async function pause(cluster: Cluster, { runtime }: ClusterServer, forMs: number): Promise<void> {
  runtime.pause();
  await cluster.run(forMs);
  runtime.resume();
}

describe('the disk is not blamed', { tags: 'slow' }, () => {
  it('for a leader that was paused during a write', async () => {
    const cluster = await triad();
    const first = cluster.server(1);
    await untilWriting(cluster, first);
    // The process learns of its successor before it learns that the write has ended.
    const end = first.disk.stall();
    await pause(cluster, first, 3_000);
    await cluster.run(50);
    end();
    await cluster.run(3_000);
    expect(first.state).toBe('standby');
    expect(await verdict(cluster)).toEqual(inSync);
  });

  it('for a standby that was paused during a write', async () => {
    const cluster = await triad();
    const third = cluster.server(3);
    await untilWriting(cluster, third);
    await pause(cluster, third, 8_000);
    expect(await readinessFor(1, cluster, third)).toEqual([true]);
    expect(await verdict(cluster)).toEqual(inSync);
  });

  it('for a standby that gets so little CPU that each step of a probe waits', async () => {
    const cluster = await triad();
    const third = cluster.server(3);
    third.kill();
    let probes = 0;
    third.probeDisk = async () => {
      for (let step = 0; step < 4; step++) {
        third.runtime.work(400);
        await sleep(third.runtime, 1);
      }
      probes++;
    };
    await cluster.during(third.start());
    await cluster.until('a probe', () => probes > 0);
    expect(await verdict(cluster)).toEqual(inSync);
  });
});

describe('a slow disk is blamed', { tags: 'slow' }, () => {
  it('although the leader was also paused during the write', async () => {
    const cluster = await triad();
    const first = cluster.server(1);
    await untilWriting(cluster, first);
    const end = first.disk.stall();
    await pause(cluster, first, 400);
    await cluster.run(3_000);
    end();
    await cluster.run(3_000);
    expect((await verdict(cluster)).notices).toEqual([expect.stringMatching(/^CONTROL_GIVEN_UP primary/)]);
  });

  it('without an idle wait if its first slow sync has blocked the event loop', async () => {
    const cluster = await triad();
    const third = cluster.server(3);
    await untilWriting(cluster, third);
    third.syncMs = 3_000;
    third.runtime.work(3_000);
    await cluster.run(5_500);
    expect((await verdict(cluster)).notices).toEqual([expect.stringMatching(/^DISK_SLOW secondary-2/)]);
  });
});
