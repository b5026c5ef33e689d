import type { Client } from '@lic/client';
import { isLicError } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const seats = 8;
const operationMs = 100;
const features = [
  { name: 'render', version: '1.0', count: seats },
  { name: 'compare', version: '12.0', count: 1 },
];

interface Load {
  readonly callers: number;
  readonly waitMs: number;
}

/** A service whose callers share one client. They wait in the queue for `waitMs`, and retry a denial after 0.1 s. */
class Service {
  operations = 0;
  slowestCheckinMs = 0;
  readonly failures: unknown[] = [];
  readonly #cluster: Cluster;
  readonly #client: Client;

  constructor(cluster: Cluster, client: Client, { callers, waitMs }: Load) {
    this.#cluster = cluster;
    this.#client = client;
    for (let caller = 0; caller < callers; caller++) this.#call(waitMs).catch((error) => this.failures.push(error));
  }

  async #call(waitMs: number): Promise<void> {
    const { world } = this.#cluster;
    const runtime = world.runtime('service');
    const sleep = () => new Promise<void>((resolve) => runtime.setTimer(operationMs, resolve));
    for (;;) {
      const grant = await this.#client.checkout('render', { wait: waitMs }).catch((error: unknown) => {
        if (!isLicError(error, 'NO_SEATS')) throw error;
      });
      await sleep();
      if (grant === undefined) continue;
      const beganMs = world.nowMs;
      await grant.checkin();
      this.slowestCheckinMs = Math.max(this.slowestCheckinMs, world.nowMs - beganMs);
      this.operations++;
    }
  }
}

describe('a service with more callers than seats', () => {
  it.each([
    { callers: 200, waitMs: 0, strategy: 'retry through a standby', unreachable: ['primary'] },
    { callers: 2_000, waitMs: 0, strategy: 'retry', unreachable: [] },
    { callers: 600, waitMs: 60_000, strategy: 'queue through a standby', unreachable: ['primary'] },
  ])('keeps its seats in use with $callers callers who $strategy', async ({ unreachable, ...load }) => {
    const cluster = await Cluster.start({ features });
    cluster.network.partition(['service'], unreachable);
    const client = cluster.client({ host: 'service' });
    await cluster.until('the first seat', settled(client.checkout('compare')));
    const service = new Service(cluster, client, load);
    await cluster.run(1_000);
    const before = service.operations;
    service.slowestCheckinMs = 0;
    await cluster.run(2_000);
    expect(service.failures).toEqual([]);
    expect(service.slowestCheckinMs).toBeLessThan(operationMs / 4);
    expect(service.operations - before).toBeGreaterThan((0.8 * seats * 2_000) / operationMs);
  });

  it('keeps its connection and its queued checkouts, although its denials are delayed', async () => {
    const cluster = await Cluster.start({ features });
    const client = cluster.client({ host: 'service' });
    const events: unknown[] = [];
    const held = client.checkout('compare').then((grant) => grant.on('resumed', () => void events.push('resumed')));
    await cluster.until('the first seat', settled(held));
    client.checkout('compare', { wait: 60_000 }).catch((error) => events.push(error));
    const service = new Service(cluster, client, { callers: 200, waitMs: 0 });
    await cluster.run(12_000);
    expect([...events, ...service.failures]).toEqual([]);
  });
});

function settled(promise: Promise<unknown>): () => boolean {
  let isSettled = false;
  void promise.then(() => {
    isSettled = true;
  });
  return () => isSettled;
}
