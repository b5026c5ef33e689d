import type { Cluster } from '../cluster/cluster.ts';

/** What two runs of one seed must agree on. Latencies are random, so the time differs after any other event. */
export function finalStateOf({ world, servers }: Cluster) {
  const ledgers = servers.map(({ server }) => server.inspect().ledger.hash());
  return { nowMs: world.nowMs, events: world.events, ledgers };
}
