import type { ConsensusWorld } from '@lic/testkit';
import { TestTriad, timing } from './test-triad.ts';

const bounds = { snapshotEntries: 8, inFlightBytesMax: 2 * 1_048_576 };

/** The consensus suite's world for Raft: three servers with their own disks, on virtual time. */
export function raftWorld(seed: string): ConsensusWorld {
  const triad = new TestTriad(seed, { ...bounds, keepEntries: 0 });
  const { hub, servers } = triad;
  return {
    timing,
    ...bounds,
    servers: servers.map((server) => {
      const { id } = server;
      const others = servers.filter((other) => other !== server);
      let wallOffsetMs = 0;
      return {
        id,
        async boot() {
          await triad.prepare(server);
          server.runtime.stepWall(wallOffsetMs);
          return server.consensus;
        },
        async kill() {
          await Promise.resolve();
          triad.kill(server);
        },
        cutOff(from) {
          for (const other of others) {
            hub.silence(other.id, id);
            if (from === 'everything') hub.silence(id, other.id);
          }
        },
        heal() {
          for (const other of others) {
            hub.unsilence(other.id, id);
            hub.unsilence(id, other.id);
          }
        },
        holdRequests: () => hub.hold(id),
        releaseRequests: () => hub.release(id),
        breakConnection: (when) => hub.resetAtNextFrame(id, when === 'beforeCall' ? 'outgoing' : 'incoming'),
        pause: () => server.runtime.pause(),
        resume: () => server.runtime.resume(),
        stepWall(byMs) {
          wallOffsetMs += byMs;
          if (server.isUp) server.runtime.stepWall(byMs);
        },
        countConnections: () => (server.disk.holder === undefined ? 0 : 1),
      };
    }),
    run: (promise) => triad.settled(promise, 60_000),
    until: (condition) => triad.until(condition, 60_000),
    pass: (ms) => triad.run(ms),
  };
}
