import { errorCode, errorMessage } from '@lic/interfaces';
import type { ServerOptions } from '@lic/server-app';
import type { MemoryNetwork, VirtualWorld } from '@lic/testkit';
import type { ConsensusChecks } from '../checks/consensus-checks.ts';
import { watchForDamage } from '../checks/store-checks.ts';
import type { Fail } from '../checks/violation.ts';
import type { NamedServer } from '../cluster/cluster-license.ts';
import { vendorKeys } from '../cluster/cluster-license.ts';
import { ClusterServer } from '../cluster/cluster-server.ts';
import type { FaultTracker } from '../faults/fault-tracker.ts';
import type { ServerPaths } from '../rare-paths/server-paths.ts';
import { type Plan, pickMs } from './plan.ts';
import { timingOfRank } from './wan-profile.ts';

/** Dependencies and observers of a simulated server. */
export interface WatchedServerParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly plan: Plan;
  readonly accountOptions: Pick<ServerOptions, 'directory' | 'signIn'>;
  readonly fail: Fail;
  readonly note: (who: string, what: string) => void;
  readonly serverPaths: ServerPaths;
  readonly consensus: ConsensusChecks;
  readonly tracker: FaultTracker;
  /** A server was told to accept a leap of its clock. */
  readonly leapAccepted: () => void;
}

/** The maximum offset of the servers' wall clocks at the start of a run. */
const clockOffsetMsMax = 20_000;

/** Creates a server, not started, with checks around its store, its consensus and its log. */
export function watchedServer(named: NamedServer, license: string, parts: WatchedServerParts): ClusterServer {
  const { world, network, plan, fail, note, serverPaths, consensus, tracker } = parts;
  const { settings, raft, failback, failbackAfterMs, sync, isNew, costs, returnMsOfClient } = plan;
  const random = world.random.fork(`pace of ${named.name}`);
  const server = new ClusterServer(named, license, {
    world,
    network,
    timing: timingOfRank(plan, named.rank),
    settings,
    isNew,
    raft,
    syncMs: () => pickMs(random, sync),
    ...(costs === undefined ? {} : { costs }),
    more: {
      ...parts.accountOptions,
      failback,
      failbackAfterMs,
      ...(returnMsOfClient !== undefined && { returnMsOfClient }),
    },
    wrapStore: (store, booted) => {
      const watched = serverPaths.watchStore(store, booted);
      return watchForDamage(watched, { server: booted.name, disk: booted.disk, fail });
    },
    wrapConsensus: (factory, booted) => {
      const { runtime } = booted;
      return consensus.wrap(serverPaths.watchTransfers(factory), {
        server: booted.name,
        key: booted.key,
        isAlive: () => runtime.isAlive && booted.isUp,
        mayBeLearner: () => tracker.withLostDisk.has(booted),
        isPaused: () => runtime.isPaused,
        isRolledBack: () => tracker.withLostDisk.get(booted) === 'diskRolledBack',
      });
    },
  });
  server.vendorKey = vendorKeys;
  server.clock = {
    wallOffsetMs: (random.float() - 0.5) * 2 * clockOffsetMsMax,
    drift: (random.float() - 0.5) * 0.008,
  };
  server.onLogLine = (line) => {
    const { level, message, fields } = line;
    serverPaths.logged(line);
    if (message === 'an operator accepted the jump in license time') parts.leapAccepted();
    if (level === 'debug') return;
    const error = fields?.err ?? fields?.reason ?? fields?.why;
    const why = error === undefined ? '' : ` (${errorMessage(error)})`;
    note(server.name, `${level}: ${message}${why}`);
    if (level === 'error' && error instanceof Error && errorCode(error) === 'INTERNAL')
      fail('bug', `${server.name} logged: ${message}: ${error.stack}`);
  };
  return server;
}
