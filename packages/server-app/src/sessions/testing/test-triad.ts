import type { Ledger, LedgerSettings } from '@lic/core';
import {
  type Connection,
  type Consensus,
  type Logger,
  type SharedConsensus,
  silentLogger,
  type TransportFactory,
} from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { type HelloMessage, protocolVersions } from '@lic/protocol/internal';
import {
  createMemoryConsensusService,
  createMemoryNetwork,
  createVirtualWorld,
  type VirtualRuntime,
} from '@lic/testkit';
import { createServer } from '../../lifecycle/factory.ts';
import type { Server } from '../../lifecycle/public-interface.ts';
import type { ServerHost } from '../../options/server-host.ts';
import type { CommonServerOptions } from '../../options/server-options.ts';
import { type LicenseOptions, licenseText, namedServers, vendors } from './licenses.ts';
import { LogControl } from './log-control.ts';
import { randomText, TestClient } from './test-client.ts';
import { TestLink, type Until } from './test-link.ts';

/** The default lease, and how long a silent client keeps its seats with it. */
export const leaseMs = 5_000;
export const holdMs = 7_000;

/** Long rounds make virtual time cheap. A commit does not wait for a round. */
const timing = { roundMs: 500, electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 2_000 };
const adminToken = 'admin-token';

export interface TriadOptions extends LicenseOptions {
  /** The policy's document, without its format version. */
  readonly policy?: object;
  readonly settings?: Partial<LedgerSettings>;
  /** Further options of each server. */
  readonly server?: Partial<CommonServerOptions>;
  /** Makes the server a hosted one. The rest of its host allows everything. */
  readonly host?: Partial<ServerHost>;
}

interface LinkOptions extends Pick<HelloMessage, 'process' | 'receipt' | 'relay'> {
  /** The host that connects. */
  readonly host?: string;
  /** The name of the server. Default: the leader. */
  readonly to?: string;
  /** What the server's transport reports about the client, such as an `http:` address or a `personalKey`. */
  readonly remote?: Partial<Connection['remote']>;
}

interface Process {
  readonly name: string;
  readonly server: Server;
  readonly runtime: VirtualRuntime;
  engine?: Consensus<unknown>;
}

/**
 * Real servers on a shared log in memory, and on virtual time. A message takes 1 ms, and a commit 2 ms. Time passes only
 * while a test awaits something, and a test fails if a server logs an exception.
 */
export class TestTriad {
  readonly world = createVirtualWorld({ seed: 1 });
  readonly network = createMemoryNetwork({ world: this.world, latency: { minMs: 1, maxMs: 1 } });
  readonly service = createMemoryConsensusService({ runtime: this.world.runtime('service') });
  readonly log = new LogControl();
  /** The clients' runtime. Its wall clock shows the license time. */
  readonly runtime = this.world.runtime('clients');
  /** The text of each server's license file. */
  licenseFile = '';
  readonly #options: TriadOptions;
  readonly #processes = new Map<string, Process>();
  #remote: LinkOptions['remote'];
  #starts = 0;
  #bug: unknown;

  private constructor(options: TriadOptions) {
    this.#options = options;
    this.world.onEvent(() => {
      if (this.#bug !== undefined) throw new Error('A server has logged an unexpected error.', { cause: this.#bug });
    });
  }

  /** Starts the servers that the license names, and waits until one of them serves. */
  static async start(options: TriadOptions = {}): Promise<TestTriad> {
    const triad = new TestTriad(options);
    triad.licenseFile = await licenseText(options);
    for (const { name } of namedServers.slice(0, options.servers ?? 1)) await triad.startServer(name);
    await triad.serving();
    if (options.policy !== undefined)
      await triad.admin({ verb: 'policyApply', text: JSON.stringify({ policy: 1, ...options.policy }) });
    return triad;
  }

  get leader(): Process {
    const leader = this.#findLeader();
    if (leader === undefined) throw new Error('No server is the leader.');
    return leader;
  }

  /** The leader's ledger. */
  get ledger(): Ledger {
    return this.leader.server.inspect().ledger;
  }

  readonly until: Until = async (find, withinMs = 60_000) => {
    let found: ReturnType<typeof find>;
    const isFound = (): boolean => {
      found = find();
      return found !== undefined && found !== false;
    };
    await this.world.run({ forMs: withinMs, until: isFound });
    if (found === undefined || found === false) throw new Error(`Not within ${withinMs} ms: ${String(find)}`);
    return found;
  };

  /** Lets time pass. The default suffices for messages in flight, and for the commits that they cause. */
  async pass(forMs = 20): Promise<void> {
    await this.world.run({ forMs });
  }

  /** Lets time pass until the promise has settled. */
  async during<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    await this.until(() => isSettled);
    return promise;
  }

  /** Opens a connection, and waits for the welcome. */
  async connect({ host = 'desk', to = this.leader.name, remote, ...hello }: LinkOptions = {}): Promise<TestLink> {
    const { runtime } = this;
    const transport = this.network.transport(host)({ runtime, logger: silentLogger });
    this.#remote = remote;
    const link = new TestLink(await this.during(transport.dial(`mem://${to}:7411`)), this.until);
    const nonce = randomText(runtime, 32);
    await link.send({ t: 'hello', protocol: protocolVersions, nonce, agent: 'test', ...hello }).wait();
    this.#remote = undefined;
    return link;
  }

  /** A client with a connection of its own. Its default host is `USER-pc`. */
  async client(user = 'ann', { host = `${user}-pc`, ...link }: LinkOptions = {}): Promise<TestClient> {
    return new TestClient(await this.connect({ host, ...link }), this.runtime, { user, host });
  }

  /** Sends an admin request to a server, by default the leader, and returns the result. Throws if it is refused. */
  async admin(request: AdminRequest, to = this.leader.name): Promise<Record<string, unknown>> {
    const link = await this.connect({ host: 'admin', to });
    const answer = await link.send(await link.signed({ t: 'admin', id: link.nextId(), request }, adminToken)).wait();
    if (answer.t !== 'adminAnswer') throw new Error(`The request was answered with ${JSON.stringify(answer)}.`);
    return answer.result;
  }

  /** Activates another license. */
  async reload(license: LicenseOptions): Promise<void> {
    this.licenseFile = await licenseText({ ...this.#options, id: 'license-2', ...license });
    await this.admin({ verb: 'reload', license: this.licenseFile });
  }

  /** Asks for another license, without waiting for the answer. */
  async sendReload(license: LicenseOptions): Promise<void> {
    this.licenseFile = await licenseText({ ...this.#options, id: 'license-2', ...license });
    const link = await this.connect({ host: 'admin' });
    const request = { verb: 'reload', license: this.licenseFile } as const;
    link.send(await link.signed({ t: 'admin', id: link.nextId(), request }, adminToken));
  }

  /** Ends the leader's term immediately. Its connections stay open, and a single server then wins the next term. */
  endTerm(): void {
    const { engine } = this.leader;
    engine?.suspend('a test has ended the term');
    engine?.suspend(null);
  }

  /** Kills the leader, and waits until the next one serves. A single server is started again. */
  async failOver(): Promise<void> {
    const { name, runtime } = this.leader;
    this.network.killHost(name);
    runtime.kill();
    this.#processes.delete(name);
    if (this.#processes.size === 0) await this.startServer(name);
    await this.serving();
  }

  /** Waits until a leader serves sessions. */
  async serving(): Promise<void> {
    await this.until(() => (this.#findLeader()?.server.inspect().ledger.summary().licenseHash ?? null) !== null);
    await this.pass();
  }

  async startServer(name: string): Promise<void> {
    const runtime = this.world.runtime(`${name} ${++this.#starts}`);
    const shared = this.service.engine(name);
    const consensus: SharedConsensus = {
      join: (join) => shared.join(join),
      create: <Result>(context: Parameters<SharedConsensus['create']>[0]) => {
        const engine = this.log.attach(shared.create<Result>(context));
        process.engine = engine;
        return engine;
      },
    };
    const server = createServer({ ...this.serverOptions(name), runtime, logger: this.#logger(), consensus });
    const process: Process = { name, server, runtime };
    this.#processes.set(name, process);
    await this.during(server.start());
  }

  /** The options of the server `name` on `machine`, without its runtime, logger and log. */
  serverOptions(name: string, machine = name) {
    const { settings, server, host } = this.#options;
    const named = namedServers.find((one) => one.name === name);
    if (named === undefined) throw new Error(`No license names ${name}.`);
    return {
      transports: [this.#transport(machine)],
      identity: named.identity,
      vendorKey: Object.values(vendors).map(({ publicKey }) => publicKey),
      readLicense: async () => this.licenseFile,
      listen: [`mem://${machine}:7411`],
      isNew: true,
      adminToken,
      timing,
      failback: 'sticky' as const,
      settings: { leaseMs, allowShortLeases: true, ...settings },
      host: host && { ...lenientHost, ...host },
      ...server,
    };
  }

  #findLeader(): Process | undefined {
    return [...this.#processes.values()].find(({ server }) => server.inspect().state === 'in-control');
  }

  #logger(): Logger {
    const logger: Logger = {
      ...silentLogger,
      error: (_message, fields) => {
        this.#bug ??= fields?.['err'];
      },
      child: () => logger,
    };
    return logger;
  }

  #transport(name: string): TransportFactory {
    return (context) => {
      const transport = this.network.transport(name)(context);
      const listen: typeof transport.listen = (address, options) =>
        transport.listen(address, {
          ...options,
          onConnection: (connection) => {
            Object.assign(connection.remote, this.#remote);
            options.onConnection(connection);
          },
        });
      return { ...transport, listen };
    };
  }
}

const lenientHost: ServerHost = {
  recovery: { isDue: () => false, done: async () => {} },
  openingWaitMs: (longestWaitMs) => longestWaitMs,
  silentForMs: () => 0,
  isOverloaded: () => false,
  returnMs: () => 0,
  refusalOf: () => undefined,
  delayAfter: () => 0,
  checkPolicy() {},
  beforeDenial: async () => {},
  personalKeys: { label: 'example', checkOf: async () => 'check', keep: async () => {} },
  onServing() {},
  onChange() {},
  onFailed() {},
};
