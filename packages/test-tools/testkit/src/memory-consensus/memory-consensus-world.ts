import {
  type Consensus,
  type PeerId,
  type Runtime,
  type SharedConsensus,
  sharedIncarnation,
  silentLogger,
} from '@lic/interfaces';
import { createVirtualWorld, type VirtualRuntime } from '@lic/runtime/internal/virtual';
import type { ConsensusServer, ConsensusWorld } from '../consensus-suite/consensus-world.ts';
import { type LinkWrapper, serve } from './memory-consensus-service.ts';
import { SharedLog } from './shared-log.ts';

/** The timeout of each wait, in virtual time. */
const waitMsMax = 60_000;
const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const bounds = { snapshotEntries: 8, inFlightBytesMax: 2 * 1_048_576 };
const ids = ['primary', 'secondary', 'tertiary'];

/** Options of {@link memoryConsensusWorld}. */
export interface MemoryConsensusWorldOptions {
  /** The service's data. */
  readonly log?: SharedLog;
  /** Wraps each engine. */
  readonly wrap?: (consensus: Consensus<string>, runtime: Runtime) => Consensus<string>;
  /** Wraps the runtime that each engine gets. */
  readonly wrapRuntime?: (runtime: Runtime) => Runtime;
  /** Wraps each engine's connection to the service. */
  readonly link?: LinkWrapper;
  /** Wraps each server's `join`. */
  readonly join?: (join: SharedConsensus['join']) => SharedConsensus['join'];
}

/**
 * The consensus suite's world for the memory engine or a wrapper of it: three servers and their service, on virtual
 * time.
 */
export function memoryConsensusWorld({
  log = new SharedLog(),
  wrap = (consensus) => consensus,
  wrapRuntime = (runtime) => runtime,
  link,
  join = (inner) => inner,
}: MemoryConsensusWorldOptions = {}): ConsensusWorld {
  const world = createVirtualWorld({ seed: 1 });
  const service = serve(log, { runtime: world.runtime('service'), ...bounds }, link);
  let boots = 0;

  const until = async (condition: () => boolean): Promise<void> => {
    const isDone = await world.run({ until: condition, forMs: waitMsMax });
    if (!isDone) throw new Error(`the condition is still false after ${waitMsMax} ms of virtual time`);
  };

  const server = (id: PeerId): ConsensusServer => {
    const engine = service.engine(id);
    let runtime: VirtualRuntime = world.runtime(id);
    let wallOffsetMs = 0;
    return {
      id,
      async boot() {
        await Promise.resolve();
        boots += 1;
        runtime = world.runtime(`${id} ${boots}`, { wallOffsetMs });
        return wrap(
          engine.create<string>({
            runtime: wrapRuntime(runtime),
            logger: silentLogger,
            network: {
              self: id,
              peers: () => ids.filter((other) => other !== id),
              channel: () => ({ onLink: () => {} }),
              onLost: () => {},
            },
            self: { id, incarnation: sharedIncarnation },
            formation: {
              instance: 'memory',
              members: ids.map((each) => ({ id: each, incarnation: sharedIncarnation })),
            },
            timing,
            rankOf: (member) => ids.indexOf(member) + 1,
          }),
          runtime,
        );
      },
      async kill() {
        await Promise.resolve();
        runtime.kill();
      },
      pause: () => runtime.pause(),
      resume: () => runtime.resume(),
      cutOff: (from) => service.cutOff(id, from),
      heal: () => service.heal(id),
      holdRequests: () => service.holdRequests(id),
      releaseRequests: () => service.releaseRequests(id),
      breakConnection: (when) => service.breakConnection(id, when),
      stepWall(byMs) {
        wallOffsetMs += byMs;
        runtime.stepWall(byMs);
      },
      countConnections: () => service.countConnections(id),
      join: (more) => join(engine.join)({ runtime, logger: silentLogger, ...more }),
    };
  };

  return {
    servers: ids.map(server),
    timing,
    ...bounds,
    async run(promise) {
      let isSettled = false;
      const settled = (): void => {
        isSettled = true;
      };
      promise.then(settled, settled);
      await until(() => isSettled);
      return promise;
    },
    backUp() {
      const restore = service.backUp();
      return Promise.resolve(() => Promise.resolve(restore()));
    },
    stopStore: () => Promise.resolve(service.stop()),
    crashStore: () => Promise.resolve(service.crash()),
    startStore: () => Promise.resolve(service.start()),
    until,
    pass: async (ms) => void (await world.run({ forMs: ms })),
  };
}
