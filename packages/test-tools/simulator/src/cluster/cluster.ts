import { type Client, createClient } from '@lic/client';
import type { RaftOptions } from '@lic/consensus';
import type { LedgerSettings, VendorKeys } from '@lic/core';
import type { ConsensusTiming } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { ServerOptions } from '@lic/server-app';
import {
  createMemoryConsensusService,
  createMemoryNetwork,
  createVirtualWorld,
  type Latency,
  type MemoryConsensusService,
  type MemoryNetwork,
  type VirtualClockOptions,
  type VirtualWorld,
} from '@lic/testkit';
import {
  type Feature,
  type LicenseChanges,
  type NamedServer,
  nameServers,
  signFor,
  vendor,
} from './cluster-license.ts';
import { ClusterServer, type ClusterServerParts } from './cluster-server.ts';
import { type HelloOptions, ScriptedLink } from './scripted-link.ts';
import { ScriptedSession } from './scripted-session.ts';

/** Options of a {@link Cluster}. */
export interface ClusterOptions
  extends Pick<ServerOptions, 'failback' | 'failbackAfterMs' | 'returnMsOfClient' | 'signIn'> {
  readonly seed?: number | string;
  /** Default 3. */
  readonly servers?: number;
  /** The shared log. Default: each server has the log on its own disk. */
  readonly log?: 'own' | 'shared';
  readonly features?: readonly Feature[];
  /** Default: those of docs/reference/configuration.md, with short leases allowed. */
  readonly settings?: Partial<LedgerSettings>;
  /** Default: profile `lan`. */
  readonly timing?: ConsensusTiming;
  /** Whether the servers are started `--new`. Default true. */
  readonly isNew?: boolean;
  /** The latency between hosts. Default 1 – 2 ms. */
  readonly latency?: Latency;
  readonly raft?: RaftOptions;
  readonly segmentBytes?: ClusterServerParts['segmentBytes'];
  readonly signAfterMs?: ClusterServerParts['signAfterMs'];
  /** Default: servers need no CPU time. */
  readonly costs?: ClusterServerParts['costs'];
  /** Wraps a server's consensus. */
  readonly wrapConsensus?: ClusterServerParts['wrapConsensus'];
}

const lan: ConsensusTiming = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const settingsDefault: LedgerSettings = { leaseMs: 60_000, drift: 0.01, marginMs: 1_000, allowShortLeases: true };
const syncMs = 1;
/** The timeout of each wait, in virtual time. */
const awaitMsMax = 60_000;

/** Real servers and clients in one virtual world, which simulates time, network and disks. */
export class Cluster {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly servers: readonly ClusterServer[];
  readonly named: readonly NamedServer[];
  readonly #added: ClusterServer[];
  readonly #parts: ClusterServerParts;
  #parties = 0;

  private constructor(parts: ClusterServerParts, named: readonly NamedServer[], servers: ClusterServer[]) {
    this.world = parts.world;
    this.network = parts.network;
    this.servers = servers;
    this.named = named;
    this.#added = servers;
    this.#parts = parts;
  }

  /** Makes the servers; none is started. */
  static async make(options: ClusterOptions = {}): Promise<Cluster> {
    const { failback, failbackAfterMs, returnMsOfClient, signIn } = options;
    const world = createVirtualWorld({ seed: options.seed ?? 1 });
    const network = createMemoryNetwork({ world, latency: options.latency ?? { minMs: 1, maxMs: 2 } });
    const named = await nameServers(options.servers ?? 3);
    const license = await signFor(named, options.features === undefined ? {} : { features: options.features });
    const parts = {
      world,
      network,
      timing: options.timing ?? lan,
      signAfterMs: options.signAfterMs,
      settings: { ...settingsDefault, ...options.settings },
      isNew: options.isNew ?? true,
      raft: options.raft ?? {},
      syncMs,
      segmentBytes: options.segmentBytes,
      ...(options.costs && { costs: options.costs }),
      ...(options.log === 'shared'
        ? { service: createMemoryConsensusService({ runtime: world.runtime('service') }) }
        : {}),
      ...(options.wrapConsensus === undefined ? {} : { wrapConsensus: options.wrapConsensus }),
      more: {
        signIn,
        ...(failback === undefined ? {} : { failback }),
        ...(failbackAfterMs === undefined ? {} : { failbackAfterMs }),
        ...(returnMsOfClient === undefined ? {} : { returnMsOfClient }),
      },
    };
    const servers = named.map((server) => new ClusterServer(server, license, parts));
    return new Cluster(parts, named, servers);
  }

  /** Makes the servers, starts them all and waits until the primary serves. */
  static async start(options: ClusterOptions = {}): Promise<Cluster> {
    const cluster = await Cluster.make(options);
    await cluster.startAll();
    return cluster;
  }

  /** Starts every server that is down, and waits until one serves. */
  async startAll(): Promise<ClusterServer> {
    await this.during(Promise.all(this.servers.filter(({ isUp }) => !isUp).map((server) => server.start())));
    return this.leader();
  }

  /** One more server, with an empty disk and a license file; not started. */
  add(named: NamedServer, license: string): ClusterServer {
    const server = new ClusterServer(named, license, this.#parts);
    this.#added.push(server);
    return server;
  }

  server(rank: number): ClusterServer {
    const server = this.servers.find((each) => each.rank === rank);
    if (server === undefined) throw new Error(`there is no server of rank ${rank}`);
    return server;
  }

  /** The log that the servers share. */
  get service(): MemoryConsensusService {
    if (this.#parts.service === undefined) throw new Error('these servers have their own logs');
    return this.#parts.service;
  }

  /** The servers that claim to be the leader. There are several only while a deposed leader has not noticed. */
  leaders(): readonly ClusterServer[] {
    return this.servers.filter(({ state }) => state === 'in-control');
  }

  /** Waits until exactly one server is the leader and grants checkouts. */
  async leader(): Promise<ClusterServer> {
    const isServing = (): ClusterServer | undefined => {
      const [first, ...more] = this.leaders();
      const isOpened = first !== undefined && first.server.inspect().ledger.licenseText() !== null;
      return more.length === 0 && isOpened ? first : undefined;
    };
    await this.until('a leader', () => isServing() !== undefined);
    return isServing() as ClusterServer;
  }

  async run(forMs: number): Promise<void> {
    await this.world.run({ forMs });
  }

  /** Advances time until `holds` returns true, and returns the elapsed milliseconds. Throws after `withinMs`. */
  async until(what: string, holds: () => boolean, withinMs = awaitMsMax): Promise<number> {
    const fromMs = this.world.nowMs;
    if (await this.world.run({ forMs: withinMs, until: holds })) return this.world.nowMs - fromMs;
    const states = this.servers.map(({ name, state }) => `${name} is ${state}`).join(', ');
    throw new Error(`waited ${withinMs} ms in vain for ${what}; ${states}`);
  }

  /** Advances time until the promise settles. */
  async during<Value>(promise: Promise<Value>, withinMs = awaitMsMax): Promise<Value> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    await this.until('a promise', () => isSettled, withinMs);
    return promise;
  }

  /** Connects a raw-message client on its own host to one server, and sends its hello. */
  async link(
    to: ClusterServer,
    options: { readonly host?: string; readonly hello?: HelloOptions | false } = {},
  ): Promise<ScriptedLink> {
    const host = options.host ?? this.#newParty('link');
    const runtime = this.world.runtime(`${host}/${this.#newParty('dial')}`);
    const until: Cluster['until'] = (what, holds, withinMs) => this.until(what, holds, withinMs);
    const link = await this.during(ScriptedLink.open(to.address, { network: this.network, host, runtime, until }));
    if (options.hello !== false) await link.hello(options.hello);
    return link;
  }

  /** Creates a session with its own link to one server. No request is sent yet. */
  async session(to: ClusterServer): Promise<ScriptedSession> {
    return new ScriptedSession(await this.link(to));
  }

  /** A real client on a host of its own. */
  client(
    options: {
      readonly user?: string;
      readonly host?: string;
      readonly identity?: { readonly host?: string; readonly project?: string; readonly product?: string };
      readonly clock?: VirtualClockOptions;
      readonly vendorKey?: VendorKeys;
    } = {},
  ): Client {
    const host = options.host ?? this.#newParty('client');
    return createClient({
      servers: this.servers.map(({ address }) => address),
      transports: [this.network.transport(host)],
      vendorKey: options.vendorKey ?? vendor.publicKey,
      identity: { user: options.user ?? host, host, ...options.identity },
      runtime: this.world.runtime(host, options.clock),
    });
  }

  /** Another license for these servers. */
  signLicense(changes: LicenseChanges): Promise<string> {
    return signFor(this.named, changes);
  }

  /** The `lic status` report of one server. */
  status(of: ClusterServer): Promise<StatusReport> {
    return this.during(of.server.status());
  }

  #newParty(kind: string): string {
    this.#parties++;
    return `${kind}-${this.#parties}`;
  }
}
