import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { FaultTracker } from './fault-tracker.ts';

it('allows for the rollback check of a server that has restarted between two samples', async () => {
  const cluster = await Cluster.start();
  const server = cluster.server(2);
  let nowMs = 0;
  const tracker = new FaultTracker({ nowMs: () => nowMs, servers: [server], inquiryMs: 2_000 });
  tracker.sample();
  nowMs = 5_000;
  tracker.sample();
  expect(tracker.healthySinceMs([server])).toBe(2_000);

  server.kill();
  await cluster.during(server.start());
  await cluster.until('it follows', () => server.state === 'standby');
  tracker.sample();
  expect(tracker.healthySinceMs([server])).toBe(7_000);
});
