import { expect, it } from 'vitest';
import { degradedBy, inSync, readinessFor, triad, verdict } from './in-sync.test.fixture.ts';

it('a restarted standby is neither ready nor in sync while it is far behind', async () => {
  const cluster = await triad({
    features: [{ name: 'compare', version: '12.0', count: 2_000 }],
    raft: { appendEntriesMax: 2, appendsInFlightMax: 1 },
  });
  const [first, third] = [cluster.server(1), cluster.server(3)];
  third.kill();
  const clients = Array.from({ length: 22 }, () => cluster.client());
  const checkouts = clients.flatMap((client) => Array.from({ length: 50 }, () => client.checkout('compare')));
  await cluster.during(Promise.all(checkouts));
  cluster.network.setLatency({ minMs: 100, maxMs: 100 }, { from: third.name, to: first.name });
  await cluster.during(third.start());
  expect(await readinessFor(2_000, cluster, third)).toEqual([false]);
  expect(await verdict(cluster)).toEqual(
    degradedBy(/^SERVER_BEHIND secondary-2: The server is 1\d{3} log entries behind/),
  );
  cluster.network.setLatency({ minMs: 1, maxMs: 1 }, { from: third.name, to: first.name });
  expect(await readinessFor(5_000, cluster, third)).toEqual([false, true]);
  expect(await verdict(cluster)).toEqual(inSync);
});
