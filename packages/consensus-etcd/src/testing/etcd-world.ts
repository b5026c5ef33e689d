import { type Consensus, type PeerId, sharedIncarnation } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { type TcpLink, TcpProxy } from '@lic/support/tcp-proxy';
import { Valve } from '@lic/support/valve';
import { sleep, until } from '@lic/support/waiting';
import type { ConsensusServer, ConsensusWorld } from '@lic/testkit';
import { etcd } from '../etcd.ts';
import { KillableRuntime } from './killable-runtime.ts';
import { testLogger, testTiming } from './test-context.ts';

const bounds = { snapshotEntries: 8, inFlightBytesMax: 2 * 1_048_576 };
const ids = ['a', 'b', 'c'];

/** The directions in which a server's network carries data. Blocked data is buffered, as TCP does during an outage. */
interface Reach {
  readonly toEtcd: boolean;
  readonly toServer: boolean;
}

const open: Reach = { toEtcd: true, toServer: true };

/** The network of one server process: a proxy to each etcd member. */
async function networkTo(endpoints: readonly string[]) {
  // Held requests reach etcd later, even if the server has closed their connection.
  const heldRequests = new Valve();
  let reach = open;
  const applyReach = ({ requests, answers }: TcpLink): void => {
    requests[reach.toEtcd ? 'resume' : 'pause']();
    answers[reach.toServer ? 'resume' : 'pause']();
  };
  const proxyTo = (endpoint: string) =>
    TcpProxy.to(Number(new URL(endpoint).port), (link) => {
      link.requests.schedule = heldRequests.pass;
      applyReach(link);
    });
  const proxies = await Promise.all(endpoints.map(proxyTo));
  return {
    proxies,
    heldRequests,
    setReach(next: Reach): void {
      reach = next;
      for (const { links } of proxies) for (const link of links) applyReach(link);
    },
  };
}

/** The consensus suite's world for this engine: real time, a real cluster, and a namespace for each test. */
export async function etcdWorld(endpoints: readonly string[], namespace: string): Promise<ConsensusWorld> {
  const hub = new MemoryPeerHub({ schedule: (deliver) => void setImmediate(deliver) });
  const running = new Map<PeerId, { readonly consensus: Consensus<string>; readonly runtime: KillableRuntime }>();
  const allProxies: TcpProxy[] = [];

  const serverOf = async (id: PeerId): Promise<ConsensusServer> => {
    let network = await networkTo(endpoints);
    let runtime = new KillableRuntime();
    const options = () => ({
      endpoints: network.proxies.map(({ port }) => `http://127.0.0.1:${port}`),
      namespace,
      limits: { ...bounds, keepEntries: 0, leaseSeconds: 2 },
    });
    allProxies.push(...network.proxies);
    const set = (state: Reach) => {
      network.setReach(state);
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
        for (const proxy of network.proxies) proxy.close();
        hub.kill(id);
        network = await networkTo(endpoints);
        allProxies.push(...network.proxies);
      },
      cutOff: (from) => set({ toEtcd: from === 'answers', toServer: false }),
      heal: () => set(open),
      holdRequests: () => network.heldRequests.close('delayed'),
      releaseRequests: () => network.heldRequests.open('delayed'),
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
      for (const proxy of allProxies) proxy.close();
    },
  };
}
