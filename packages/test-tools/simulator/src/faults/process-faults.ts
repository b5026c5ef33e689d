import type { CrashLoss, SeededRandom } from '@lic/testkit';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { FaultInjector, FaultTools, Injected, TriggeredFault, Undo } from './fault.ts';

type ProcessFault = 'crash' | 'crashInWrite' | 'crashInElection' | 'crashInChange' | 'powerCut' | 'stop' | 'pause';

/** Faults of server processes. */
export function processFaults(tools: FaultTools): Record<ProcessFault, FaultInjector> {
  const { servers, boot, plan } = tools;
  const { marginMs } = plan.settings;
  const { electionTimeoutMinMs } = plan.timing;
  const crash = (server: ClusterServer, random: SeededRandom, lose?: CrashLoss): Injected => ({
    what: server.name,
    disturbs: { hosts: [server.name] },
    undo: killServer(tools, server, { random, ...(lose === undefined ? {} : { lose }) }),
  });
  return {
    crash: ({ server, random }) => (server.isUp ? crash(server, random) : undefined),
    crashInWrite: ({ random }) => ({
      waitFor: () => {
        const server = servers.find(({ isUp, disk }) => isUp && disk.isWriting);
        return server && crash(server, random, 'all-unsynced');
      },
    }),
    crashInElection: ({ random }) => {
      const terms = new Map(servers.map((server) => [server, termOf(server)]));
      return {
        waitFor: () => {
          const server = servers.find((each) => each.isUp && termOf(each) > (terms.get(each) ?? 0));
          return server && crash(server, random, 'all-unsynced');
        },
      };
    },
    crashInChange: ({ random }) => crashInChange(tools, random),
    powerCut: ({ random }) => powerCut(tools, random),
    stop: ({ server }) => {
      if (!server.isUp) return undefined;
      let isOver = false;
      let isStopped = false;
      const restart = (): void => {
        if (isOver && isStopped && !server.isUp) boot(server);
      };
      // It can start again only once the stop has ended.
      const calm = tools.tracker.begin({ hosts: [server.name] });
      void server.stop().then(() => {
        isStopped = true;
        calm();
        restart();
      });
      return {
        what: server.name,
        disturbs: { hosts: [server.name] },
        undo: () => {
          isOver = true;
          restart();
        },
      };
    },
    pause: ({ server, random, lastsMs }) => {
      if (!server.isUp) return undefined;
      const { runtime } = server;
      runtime.pause();
      return {
        what: server.name,
        disturbs: { hosts: [server.name] },
        undo: () => runtime.resume(),
        // Longer than the margin, but too short for an election, so the leader does not change.
        lastsMs: random.chance(0.4) ? marginMs + random.float() * electionTimeoutMinMs : lastsMs,
      };
    },
  };
}

/** Kills all servers at the same time. */
export function powerCut(tools: FaultTools, random: SeededRandom): Injected & { readonly undo: Undo } {
  const { servers } = tools;
  const undo = servers.filter(({ isUp }) => isUp).map((server) => killServer(tools, server, { random }));
  return {
    what: 'all servers',
    disturbs: { hosts: servers.map(({ name }) => name) },
    undo: () => void undo.map((each) => each()),
  };
}

/** Waits until a server adopts another configuration, and kills its process. */
export function crashInChange(tools: FaultTools, random: SeededRandom): TriggeredFault {
  return {
    waitFor: () => {
      const server = tools.servers.find((each) => each.isUp && each.server.inspect().consensus?.isChangingMembers);
      if (server === undefined) return undefined;
      const undo = killServer(tools, server, { random, lose: 'all-unsynced' });
      return { what: server.name, disturbs: { hosts: [server.name] }, undo };
    },
  };
}

/** Kills a server's process. The undo starts the next one. */
export function killServer(
  { boot }: FaultTools,
  server: ClusterServer,
  { random, lose = someLoss(random) }: { readonly random: SeededRandom; readonly lose?: CrashLoss },
): Undo {
  server.kill({ seenAs: random.pick(['reset', 'orderly', 'silence']), lose });
  return () => {
    if (!server.isUp) boot(server);
  };
}

/** Which unsynced data a crash loses. */
export function someLoss(random: SeededRandom): CrashLoss {
  return random.pick(['all-unsynced', 'all-unsynced', 'nothing', () => random.chance(0.3)]);
}

function termOf(server: ClusterServer): number {
  return server.isUp ? (server.server.inspect().consensus?.term ?? 0) : 0;
}
