import { connectTo } from '@lic/client';
import { timingProfiles } from '@lic/core/internal';
import type { AdminRequest } from '@lic/protocol';
import type { SeenAs, VirtualRuntime } from '@lic/testkit';
import { keyPair, type NamedServer, vendor as vendorKey } from '../../cluster/cluster-license.ts';
import { ClusterServer, type ClusterServerParts } from '../../cluster/cluster-server.ts';
import type { Surroundings } from './hosting-process.ts';
import { minuteMs, withStops } from './timeline.ts';

/** The defaults of docs/reference/configuration.md. */
const settings = { leaseMs: 60_000, drift: 0.2, marginMs: 1_000, allowShortLeases: false };
const signAfterMs = 10 * minuteMs;
/** The profile `wan` without its short heartbeats, so that it needs a quarter of the events. */
const timing = { ...timingProfiles.wan, heartbeat: undefined };

/** Names servers by their hosts. `firstKey` keeps the identities of different customers apart. */
export function nameServers(hosts: readonly string[], firstKey: number): Promise<NamedServer[]> {
  return Promise.all(
    hosts.map(async (name, at) => ({
      name,
      rank: at + 1,
      address: `tls://${name}:7411`,
      identity: await keyPair(firstKey + at),
    })),
  );
}

/** The request with which a customer orders a license for these servers. */
export function requestOf(named: readonly NamedServer[]) {
  const servers = named.map(({ name, address, identity }) => ({ name, address, key: identity.publicKey }));
  return { licRequest: 1, servers } as const;
}

/** A customer's own triad, or its single server. */
export class OwnServers {
  readonly servers: readonly ClusterServer[];
  readonly #surroundings: Surroundings;
  #logins = 0;

  constructor(surroundings: Surroundings, named: readonly NamedServer[], license: string) {
    const { timeline, internet } = surroundings;
    this.#surroundings = surroundings;
    const parts: ClusterServerParts = {
      world: timeline.world,
      network: internet.network,
      timing,
      settings,
      signAfterMs,
      isNew: false,
      raft: {},
      syncMs: 1,
      segmentBytes: 1_048_576,
      // Raft would take a skip for a silent leader, and its election would put a fresh entry into the log.
      wrapConsensus: (raft) => (context) =>
        raft({ ...context, runtime: withStops(context.runtime, () => timeline.skippedMs) }),
      more: {},
    };
    this.servers = named.map((one) => new ClusterServer(one, license, parts));
    for (const server of this.servers)
      server.onLogLine = ({ level, message, fields }) => timeline.logger[level](`${server.name}: ${message}`, fields);
  }

  /** The value of the variable that leads products to these servers. */
  get setting(): string {
    return this.servers.map(({ address }) => address).join();
  }

  get runtimes(): VirtualRuntime[] {
    return this.servers.map(({ runtime }) => runtime);
  }

  /** Starts the servers that are down, and resolves once one of all is the leader. */
  async start({ isNew } = { isNew: false }): Promise<void> {
    await Promise.all(this.servers.filter(({ isUp }) => !isUp).map((server) => server.start({ isNew })));
    while (!this.servers.some(({ state }) => state === 'in-control')) await this.#surroundings.timeline.pass(100);
  }

  /** Ends a server's process. Only with `orderly` does it hand over first. */
  async stop(server: ClusterServer, seenAs: SeenAs): Promise<void> {
    if (seenAs === 'orderly') await server.stop();
    else server.kill({ seenAs });
  }

  /** Does what `lic license add` does. */
  async addLicense(license: string): Promise<void> {
    const { address, adminToken } = this.#surroundings.timeline.world.random.pick(this.servers);
    await using connection = await this.#connectTo(address);
    const { result } = await connection.admin({ verb: 'licenseAdd', license, dryRun: true }, adminToken);
    await connection.admin({ verb: 'licenseAdd', license, changeId: String(result['changeId']) }, adminToken);
  }

  async administer(request: AdminRequest): Promise<void> {
    const { address, adminToken } = this.#surroundings.timeline.world.random.pick(this.servers);
    await using connection = await this.#connectTo(address);
    await connection.admin(request, adminToken);
  }

  #connectTo(address: string): ReturnType<typeof connectTo> {
    const { timeline, internet } = this.#surroundings;
    return connectTo(address, {
      vendorKey: vendorKey.publicKey,
      transports: [internet.network.transport('administrator')],
      runtime: timeline.world.runtime(`administrator#${++this.#logins}`),
    });
  }
}
