import type { ConsensusStatus, PeerId } from '@lic/interfaces';
import type { PeerEndpoint } from '../peers/peer-endpoint.ts';

/** Gives the addresses at which servers listen now. By default these are the configured addresses. */
export interface ReachableServers {
  forClients(endpoint: PeerEndpoint): PeerEndpoint;
  forPeers(endpoint: PeerEndpoint): PeerEndpoint;
}

const asWritten: ReachableServers = { forClients: (endpoint) => endpoint, forPeers: (endpoint) => endpoint };

/** The rank of a server that no license known here has named. It may connect, but can't be dialled. */
const unknownRank = Number.MAX_SAFE_INTEGER;

/**
 * The known servers and their addresses. *Servers* are those of the active license, by rank. *Links* are the peers
 * that may connect: the servers, and during a change of members also the members of the configuration and the servers
 * of the newest license in the log (guarantee M4 Members).
 */
export class PeerRoster {
  readonly #onLinks: (links: readonly PeerEndpoint[]) => void;
  readonly #reachable: ReachableServers;
  /** All known servers by key, with the addresses of the newest license that named them. */
  readonly #known = new Map<PeerId, PeerEndpoint>();
  #servers: readonly PeerEndpoint[] = [];
  /** The same servers, with the addresses that clients use. */
  #reachableServers: readonly PeerEndpoint[] = [];
  /**
   * The servers of the newest license in the log, until that license is applied. Without a log they are the servers of
   * the license file, with a `throughIndex` of Infinity, until the active license names all of them. The reason: the
   * server that resyncs this one may be named only by a license that is not applied yet.
   */
  #logged: { readonly ids: readonly PeerId[]; readonly throughIndex: number } | undefined;
  #members: readonly PeerId[] = [];
  #voters: readonly PeerId[] = [];
  /** Voters that answer with another incarnation than the configured one. They don't count. */
  #displaced: readonly PeerId[] = [];
  #announced = '';

  /** `onLinks` is called with {@link PeerRoster.links} whenever they change. */
  constructor(onLinks: (links: readonly PeerEndpoint[]) => void, reachable = asWritten) {
    this.#onLinks = onLinks;
    this.#reachable = reachable;
  }

  /**
   * The servers of the active license, by rank. Before a license is active, the servers of the newest known
   * license.
   */
  get servers(): readonly PeerEndpoint[] {
    return this.#reachableServers;
  }

  /** The peers that may connect. This server may be among them. */
  get links(): readonly PeerEndpoint[] {
    const others = [...new Set([...this.#members, ...(this.#logged?.ids ?? [])])].filter((id) => !this.isServer(id));
    return [...this.#servers, ...others.map((id) => this.#linkTo(id))].map((link) => this.#reachable.forPeers(link));
  }

  /** A server that the active license does not name. Its address is left out if its successor has it. */
  #linkTo(id: PeerId): PeerEndpoint {
    const known = this.#known.get(id) ?? { id, name: id, rank: unknownRank, addresses: [] };
    const taken = this.#servers.flatMap(({ addresses }) => addresses);
    return { ...known, addresses: known.addresses.filter((address) => !taken.includes(address)) };
  }

  /** The voters. Before there are any, the servers of the license. */
  get voters(): readonly PeerId[] {
    return this.#voters.length > 0 ? this.#voters : this.#servers.map(({ id }) => id);
  }

  /** Finds a server that any license known here has named. */
  find(id: PeerId): PeerEndpoint | undefined {
    const server = this.#reachableServers.find((each) => each.id === id);
    if (server !== undefined) return server;
    const known = this.#known.get(id);
    return known && this.#reachable.forClients(known);
  }

  /** Called when a server has changed how it listens. */
  readdressed(): void {
    this.#reachableServers = this.#servers.map((server) => this.#reachable.forClients(server));
    this.#announce();
  }

  /** The name of a server for people: its key where no license has named it. */
  nameOf(id: PeerId): string {
    return this.#known.get(id)?.name ?? id;
  }

  /** A server's rank in the active license. Servers that the license does not name come last. */
  rankOf(id: PeerId): number {
    return this.#servers.find((server) => server.id === id)?.rank ?? unknownRank;
  }

  /** The role of a server in the active configuration; undefined before one is known. */
  memberOf(id: PeerId): 'voter' | 'learner' | 'none' | undefined {
    if (this.#voters.length === 0) return undefined;
    if (this.#voters.includes(id) && !this.#displaced.includes(id)) return 'voter';
    return this.#members.includes(id) ? 'learner' : 'none';
  }

  isServer(id: PeerId): boolean {
    return this.#servers.some((server) => server.id === id);
  }

  /**
   * Sets the servers of the license that this server starts with. That is the newest license in its log, which ends at
   * `throughIndex`, or the license file, with a `throughIndex` of Infinity.
   */
  seeded(servers: readonly PeerEndpoint[], throughIndex: number): void {
    this.#logged = { ids: servers.map(({ id }) => id), throughIndex };
    this.#list(servers);
  }

  /** Sets the servers of the active license. */
  licensed(servers: readonly PeerEndpoint[]): void {
    const { ids = [], throughIndex = 0 } = this.#logged ?? {};
    const named = new Set(servers.map(({ id }) => id));
    if (throughIndex === Number.POSITIVE_INFINITY && ids.every((id) => named.has(id))) this.#logged = undefined;
    this.#list(servers);
  }

  #list(servers: readonly PeerEndpoint[]): void {
    for (const server of servers) this.#known.set(server.id, server);
    this.#servers = servers;
    this.readdressed();
  }

  /** Follows the configuration of consensus. While a change is not committed, the previous members are kept. */
  configured({ members, isChangingMembers, appliedIndex, peers }: ConsensusStatus): void {
    if (this.#logged !== undefined && appliedIndex >= this.#logged.throughIndex) this.#logged = undefined;
    const ids = members.map(({ id }) => id);
    this.#members = isChangingMembers ? [...new Set([...this.#members, ...ids])] : ids;
    this.#voters = members.flatMap(({ id, voter }) => (voter ? [id] : []));
    this.#displaced = members.flatMap(({ id, incarnation }) =>
      peers.some((peer) => peer.id === id && peer.incarnation !== '' && peer.incarnation !== incarnation) ? [id] : [],
    );
    this.#announce();
  }

  #announce(): void {
    const { links } = this;
    const announced = JSON.stringify(links);
    if (announced === this.#announced) return;
    this.#announced = announced;
    this.#onLinks(links);
  }
}
