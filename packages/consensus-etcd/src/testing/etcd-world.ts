import { type Consensus, type PeerId, sharedIncarnation } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { type TcpLink, TcpProxy } from '@lic/support/tcp-proxy';
import { Valve } from '@lic/support/valve';
import { sleep, until } from '@lic/support/waiting';
import type { ConsensusServer, ConsensusWorld } from '@lic/testkit';
import { etcd } from '../etcd.ts';
import type { LocalCluster } from '../local-cluster/local-cluster.ts';
import { KillableRuntime } from './killable-runtime.ts';
import { testLogger, testTiming } from './test-context.ts';

const bounds = { snapshotEntries: 8, inFlightBytesMax: 2 * 1_048_576 };
const ids = ['a', 'b', 'c'];
const leaseSeconds = 2;
const startMsMax = 60_000;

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
  /** The callers that wait for the connections to break, by the direction whose next chunk breaks them. */
  const breaks: Record<keyof TcpLink, (() => void)[]> = { requests: [], answers: [] };
  const forwardOrBreak = (link: TcpLink, direction: keyof TcpLink, chunk: Buffer): void => {
    const waiting = breaks[direction].splice(0);
    if (waiting.length === 0) link[direction].send(chunk);
    else for (const proxy of proxies) proxy.cut();
    for (const resolve of waiting) resolve();
  };
  const proxyTo = (endpoint: string): Promise<TcpProxy> =>
    TcpProxy.to(Number(new URL(endpoint).port), (link) => {
      link.requests.schedule = heldRequests.pass;
      // A held request is lost when it is released.
      link.requests.onChunk = (chunk) => heldRequests.pass(() => forwardOrBreak(link, 'requests', chunk));
      link.answers.onChunk = (chunk) => forwardOrBreak(link, 'answers', chunk);
      applyReach(link);
    });
  const proxies = await Promise.all(endpoints.map(proxyTo));
  return {
    proxies,
    heldRequests,
    /** Breaks all connections in place of the next chunk in that direction. */
    breakAtNext: (direction: keyof TcpLink): Promise<void> =>
      new Promise((resolve) => void breaks[direction].push(resolve)),
    setReach(next: Reach): void {
      reach = next;
      for (const { links } of proxies) for (const link of links) applyReach(link);
    },
  };
}

/** The consensus suite's world for this engine: real time, a real cluster, and a namespace for each test. */
export async function etcdWorld({ endpoints, members }: LocalCluster, namespace: string): Promise<ConsensusWorld> {
  const hub = new MemoryPeerHub({ schedule: (deliver) => void setImmediate(deliver) });
  const running = new Map<PeerId, { readonly consensus: Consensus<string>; readonly runtime: KillableRuntime }>();
  const allProxies: TcpProxy[] = [];
  let isStoreDown = false;

  const startStore = async (): Promise<void> => {
    isStoreDown = false;
    for (const member of members) member.start();
    await Promise.all(members.map((member) => member.healthy(startMsMax)));
  };

  const serverOf = async (id: PeerId): Promise<ConsensusServer> => {
    let network = await networkTo(endpoints);
    let runtime = new KillableRuntime();
    const options = () => ({
      endpoints: network.proxies.map(({ port }) => `http://127.0.0.1:${port}`),
      namespace,
      limits: { ...bounds, keepEntries: 0, leaseSeconds },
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
        const { wallOffsetMs } = runtime;
        runtime = new KillableRuntime();
        runtime.wallOffsetMs = wallOffsetMs;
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
      breakConnection: (when) => network.breakAtNext(when === 'beforeCall' ? 'requests' : 'answers'),
      pause() {
        runtime.pause();
        set({ toEtcd: false, toServer: false });
      },
      resume() {
        set(open);
        runtime.resume();
      },
      stepWall(byMs) {
        runtime.wallOffsetMs += byMs;
      },
      countConnections: () => network.proxies.reduce((sum, { links }) => sum + links.size, 0),
      join: (more) => etcd(options()).join({ runtime, logger: testLogger(id), ...more }),
    };
  };

  return {
    servers: await Promise.all(ids.map(serverOf)),
    timing: testTiming,
    ...bounds,
    // Only leases expire in this engine.
    longOutageMs: 2 * leaseSeconds * 1_000,
    run: (promise) => promise,
    until: async (condition) => void (await until('the condition of the case', condition)),
    pass: sleep,
    async stopStore() {
      isStoreDown = true;
      // etcd would wait for seconds until its clients have closed their watches.
      const cutting = setInterval(() => {
        for (const proxy of allProxies) proxy.cut();
      }, testTiming.roundMs);
      await Promise.all(members.map((member) => member.stop())).finally(() => clearInterval(cutting));
    },
    async crashStore() {
      isStoreDown = true;
      await Promise.all(members.map((member) => member.kill()));
    },
    startStore,
    async dispose() {
      for (const { runtime } of running.values()) runtime.resume();
      await Promise.all([...running.values()].map(({ consensus }) => consensus.stop()));
      for (const proxy of allProxies) proxy.close();
      // The next world uses the same cluster.
      if (isStoreDown) await startStore();
    },
  };
}
