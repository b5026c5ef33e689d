import { type Consensus, type PeerId, sharedIncarnation } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { sleep, until } from '@lic/support/waiting';
import type { ConsensusServer, ConsensusWorld } from '@lic/testkit';
import { etcd } from '../etcd.ts';
import { type CuttableProxy, startCuttableProxy } from './cuttable-proxy.ts';
import { KillableRuntime } from './killable-runtime.ts';
import { testLogger, testTiming } from './test-context.ts';

const bounds = { snapshotEntries: 8, inFlightBytesMax: 2 * 1_048_576 };
const ids = ['a', 'b', 'c'];
const open = { toEtcd: true, toServer: true };

/** The consensus suite's world for this engine: real time, a real cluster, and a namespace for each test. */
export async function etcdWorld(endpoints: readonly string[], namespace: string): Promise<ConsensusWorld> {
  const hub = new MemoryPeerHub({ schedule: (deliver) => void setImmediate(deliver) });
  const running = new Map<PeerId, { readonly consensus: Consensus<string>; readonly runtime: KillableRuntime }>();
  const lines: CuttableProxy[] = [];

  const serverOf = async (id: PeerId): Promise<ConsensusServer> => {
    const lay = () => Promise.all(endpoints.map(startCuttableProxy));
    let own = await lay();
    let runtime = new KillableRuntime();
    const options = () => ({
      endpoints: own.map(({ endpoint }) => endpoint),
      namespace,
      limits: { ...bounds, keepEntries: 0, leaseSeconds: 2 },
    });
    lines.push(...own);
    const set = (state: typeof open) => {
      for (const line of own) line.set(state);
      for (const other of ids.filter((each) => each !== id)) {
        hub[state.toEtcd ? 'unsilence' : 'silence'](id, other);
        hub[state.toServer ? 'unsilence' : 'silence'](other, id);
      }
    };
    return {
      id,
      async boot() {
        runtime = new KillableRuntime();
        const consensus = etcd(options()).create<string>({
          runtime,
          logger: testLogger(id),
          network: hub.join(id),
          self: { id, incarnation: sharedIncarnation },
          formation: { instance: 'test', members: ids.map((each) => ({ id: each, incarnation: sharedIncarnation })) },
          timing: testTiming,
          rankOf: (member) => ids.indexOf(member) + 1,
        });
        running.set(id, { consensus, runtime });
        return consensus;
      },
      async kill() {
        runtime.kill();
        running.delete(id);
        for (const line of own) line.end();
        hub.kill(id);
        own = await lay();
        lines.push(...own);
      },
      cutOff: (from) => set({ toEtcd: from === 'answers', toServer: false }),
      heal: () => set(open),
      holdRequests() {
        for (const line of own) line.hold();
      },
      releaseRequests() {
        for (const line of own) line.release();
      },
      pause() {
        runtime.pause();
        set({ toEtcd: false, toServer: false });
      },
      resume() {
        set(open);
        runtime.resume();
      },
      join: (more) => etcd(options()).join({ runtime, logger: testLogger(id), ...more }),
    };
  };

  return {
    servers: await Promise.all(ids.map(serverOf)),
    timing: testTiming,
    ...bounds,
    run: (promise) => promise,
    until: async (condition) => void (await until('the condition of the case', condition)),
    pass: sleep,
    async dispose() {
      for (const { runtime } of running.values()) runtime.resume();
      await Promise.all([...running.values()].map(({ consensus }) => consensus.stop()));
      for (const line of lines) line.end();
    },
  };
}
