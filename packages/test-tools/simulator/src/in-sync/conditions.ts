import type { Latency } from '@lic/testkit';
import type { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { latencyOfRoundTrip } from '../simulation/round-trips.ts';
import type { Condition, Path } from './scenario.ts';

/** How long the conditions last before the status is read, ms. */
export const lastingMs = 120_000;
/** The latency between hosts that are not far apart. */
export const nearLatency: Latency = { minMs: 0.1, maxMs: 0.5 };
/** When links die, from the beginning of the condition, ms. The last time is shortly before the status is read. */
const linkDeathsMs = [0, 55_000, 108_000];
/** The payload of a packet with the usual MTU of 1 500 bytes. */
const packetBytesMax = 1_448;

/** Ends a condition. */
type Undo = () => void;

/** The world in which conditions hold. */
export interface Stage {
  readonly cluster: Cluster;
  /** For each host, the server at whose site it stands. */
  readonly sites: ReadonlyMap<string, string>;
  /** Whether the server has been taken away. The end of a pause does not wake it. */
  isLost(server: ClusterServer): boolean;
}

/** Begins a condition, and returns the functions that end it. */
export function impose(condition: Condition, stage: Stage): readonly Undo[] {
  const { network, servers } = stage.cluster;
  const named = (names: readonly string[]): ClusterServer[] => servers.filter(({ name }) => names.includes(name));
  switch (condition.kind) {
    case 'slowSyncs':
      return named(condition.servers).map((server) => slowDown(server, condition.syncMs));
    case 'longRoundTrips':
      return pathsBetweenSites(condition.servers, stage).map((path) => {
        network.setLatency(latencyOfRoundTrip(condition.roundTripMs), path);
        return () => network.setLatency(nearLatency, path);
      });
    case 'pauses':
      return named(condition.servers).map((server) => keepPausing(server, condition, stage));
    case 'firewall':
      return condition.servers.map((name) => network.dropDials(name));
    case 'deadLinks':
      return linkDeathsMs.map((afterMs) => killLinks(condition.paths, afterMs, stage.cluster));
    case 'largeMessagesLost':
      return condition.paths.map(({ from, to }) => network.dropLargeFrames(from, to, packetBytesMax));
  }
}

function slowDown(server: ClusterServer, syncMs: number): Undo {
  server.syncMs = syncMs;
  return () => {
    server.syncMs = undefined;
  };
}

/** The paths between hosts that enter or leave the site of one of the `far` servers. */
function pathsBetweenSites(far: readonly string[], { sites }: Stage): readonly Path[] {
  const paths: Path[] = [];
  for (const [from, fromSite] of sites)
    for (const [to, toSite] of sites)
      if (fromSite !== toSite && (far.includes(fromSite) || far.includes(toSite))) paths.push({ from, to });
  return paths;
}

function keepPausing(
  server: ClusterServer,
  { pauseMs, runMs }: Extract<Condition, { kind: 'pauses' }>,
  stage: Stage,
): Undo {
  const { world } = stage.cluster;
  const random = world.random.fork(`pauses of ${server.name}`);
  const run = (): void => {
    if (stage.isLost(server)) return;
    server.runtime.resume();
    timer = world.schedule(runMs * (1 + random.float() / 2), pause);
  };
  const pause = (): void => {
    server.runtime.pause();
    timer = world.schedule(pauseMs, run);
  };
  let timer = world.schedule(runMs * random.float(), pause);
  return () => {
    timer.cancel();
    server.runtime.resume();
  };
}

function killLinks(paths: readonly Path[], afterMs: number, { world, network }: Cluster): Undo {
  const timer = world.schedule(afterMs, () => {
    for (const { from, to } of paths) network.halfOpen(from, to, 'one-way');
  });
  return () => timer.cancel();
}
