import { randomBytes } from 'node:crypto';
import { type Consensus, type PeerId, type Runtime, sharedIncarnation, silentLogger } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { runtime } from '@lic/runtime';
import type { PostgresServer } from '@lic/support/postgres';
import { TcpProxy } from '@lic/support/tcp-proxy';
import { Valve } from '@lic/support/valve';
import { sleep, until } from '@lic/support/waiting';
import type { ConsensusServer, ConsensusWorld } from '@lic/testkit';
import postgres from 'postgres';
import { postgresEngine } from '../index.ts';

const ids = ['a', 'b', 'c'];
const members = ids.map((id) => ({ id, incarnation: sharedIncarnation }));
const timing = { roundMs: 50, electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 2_000 };
const limits = { snapshotEntries: 8, inFlightBytesMax: 2 * 1024 * 1024 };
const tables = ['lic_triad', 'lic_lease', 'lic_log', 'lic_snapshot'];

type BreakMoment = 'beforeCall' | 'afterCall';

export interface PostgresWorld extends ConsensusWorld, AsyncDisposable {
  readonly servers: readonly TestServer[];
  backUp(): Promise<() => Promise<void>>;
}

interface TestServer extends ConsensusServer {
  readonly proxy: TcpProxy;
  /** Held requests reach the database later, even if the server has given up on them. */
  readonly requests: Valve;
  breakConnection(when: BreakMoment): Promise<void>;
}

/** The consensus suite's world: three engines on real time, and a new schema in a database whose server nothing else uses. */
export async function postgresWorld(databaseUrl: string, store: PostgresServer): Promise<PostgresWorld> {
  const schema = newName();
  const url = `${databaseUrl}?search_path=${schema}`;
  const sql = postgres(url, { max: 1, onnotice: false, connection: { synchronous_commit: 'on' } });
  const execute = async (statements: readonly string[]) => void (await sql.unsafe(statements.join(';')).simple());
  const copyOf = async (from: string): Promise<string> => {
    const to = newName();
    await execute([
      'set transaction isolation level repeatable read',
      `create schema ${to}`,
      ...tables.map((table) => `create table ${to}.${table} (like ${from}.${table} including all)`),
      ...tables.map((table) => `insert into ${to}.${table} table ${from}.${table}`),
    ]);
    return to;
  };
  await execute([`create schema ${schema}`]);
  const hub = new MemoryPeerHub();
  const servers = await Promise.all(ids.map((id) => testServer(id, hub, url)));
  const dispose = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.kill()));
    for (const { proxy } of servers) proxy.close();
    await sql.end();
  };
  return {
    servers,
    timing,
    // The engine also keeps `snapshotEntries` entries before its snapshot.
    snapshotEntries: 2 * limits.snapshotEntries,
    inFlightBytesMax: limits.inFlightBytesMax,
    // Nothing expires in the database, so the engine's longest limit is the 15 s of a statement.
    longOutageMs: 16_000,
    run: (promise) => promise,
    until: async (condition) => void (await until('the condition of the case', condition)),
    pass: sleep,
    async backUp() {
      const copy = await copyOf(schema);
      return async () => {
        const restored = await copyOf(copy);
        await execute([
          `alter schema ${schema} rename to ${newName()}`,
          `alter schema ${restored} rename to ${schema}`,
        ]);
      };
    },
    stopStore: () => store.stop(),
    crashStore: () => store.kill(),
    startStore: () => store.start(),
    dispose,
    [Symbol.asyncDispose]: dispose,
  };
}

/** A server that reaches the database through a proxy of its own. */
async function testServer(id: PeerId, hub: MemoryPeerHub, databaseUrl: string): Promise<TestServer> {
  const requests = new Valve();
  const answers = new Valve();
  const timers = new Valve();
  const breaks: Record<BreakMoment, (() => void)[]> = { beforeCall: [], afterCall: [] };
  const breaksAt = (when: BreakMoment): boolean => {
    const waiting = breaks[when].splice(0);
    for (const resolve of waiting) resolve();
    return waiting.length > 0;
  };
  const url = new URL(databaseUrl);
  const proxy = await TcpProxy.to(Number(url.port), (link) => {
    link.requests.schedule = requests.pass;
    link.answers.schedule = answers.pass;
    link.requests.onChunk = (chunk) => (breaksAt('beforeCall') ? proxy.cut() : link.requests.send(chunk));
    link.answers.onChunk = (chunk) => (breaksAt('afterCall') ? proxy.cut() : link.answers.send(chunk));
  });
  url.port = String(proxy.port);
  const engine = postgresEngine({ url: url.href, ...limits });
  const others = ids.filter((other) => other !== id);
  const resume = (): void => {
    for (const valve of [requests, answers, timers]) valve.open('paused');
  };
  let wallOffsetMs = 0;
  const now = (): number => runtime.now() + wallOffsetMs;
  let consensus: Consensus<string> | undefined;
  return {
    id,
    proxy,
    requests,
    breakConnection: (when) => new Promise((resolve) => breaks[when].push(resolve)),
    async boot() {
      consensus = engine.create<string>({
        runtime: { ...runtimeBehind(timers), now },
        logger: silentLogger,
        network: hub.join(id),
        self: { id, incarnation: sharedIncarnation },
        formation: { instance: 'test', members },
        timing,
        rankOf: (member) => ids.indexOf(member) + 1,
      });
      return consensus;
    },
    async kill() {
      proxy.cut();
      hub.kill(id);
      // This engine writes nothing when it stops, so a stop is as good as a kill.
      await consensus?.stop();
      resume();
    },
    cutOff(from) {
      answers.close('cut off');
      for (const other of others) hub.silence(other, id);
      if (from === 'answers') return;
      requests.close('cut off');
      for (const other of others) hub.silence(id, other);
    },
    heal() {
      for (const valve of [requests, answers]) valve.open('cut off');
      for (const other of others) {
        hub.unsilence(other, id);
        hub.unsilence(id, other);
      }
    },
    pause() {
      for (const valve of [requests, answers, timers]) valve.close('paused');
    },
    resume,
    holdRequests: () => requests.close('delayed'),
    releaseRequests: () => requests.open('delayed'),
    stepWall(byMs) {
      wallOffsetMs += byMs;
    },
    countConnections: () => proxy.links.size,
    join: (join) => engine.join({ runtime: { ...runtime, now }, logger: silentLogger, ...join }),
  };
}

/** The real runtime, whose timers wait while the valve is closed. */
function runtimeBehind(valve: Valve): Runtime {
  return {
    ...runtime,
    setTimer(delayMs, callback) {
      let action: (() => void) | undefined = callback;
      runtime.setTimer(delayMs, () => valve.pass(() => action?.()));
      return {
        cancel() {
          action = undefined;
        },
      };
    },
  };
}

function newName(): string {
  return `test_${randomBytes(6).toString('hex')}`;
}
