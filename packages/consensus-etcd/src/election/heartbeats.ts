import type { Logger, PeerId, PeerLink, PeerNetwork, Runtime } from '@lic/interfaces';

/** A heartbeat to the other servers, as JSON. */
interface Heartbeat {
  readonly term: number;
  /** The last applied entry. */
  readonly applied: number;
  /** The sender is the leader, and etcd has just confirmed it. Wants a reply. */
  readonly inControl: boolean;
  /** The sender has lost the leader of that term. */
  readonly isLost: boolean;
  /** The interval of the sender's heartbeats as a leader, ms. Earlier releases don't send it. */
  readonly intervalMs: number | undefined;
}

export interface HeartbeatEvents {
  /** A heartbeat from the leader of `term`. */
  onLeaderHeartbeat(term: number, intervalMs: number | undefined): void;
  onLink(peer: PeerId, up: boolean): void;
  onAlsoLost(peer: PeerId, term: number): void;
}

export interface PeerReport {
  readonly term: number;
  readonly applied: number;
  readonly at: number;
}

/**
 * Exchanges heartbeats over the peer links. They only show when a challenge is worthwhile, and which servers could
 * become leader.
 */
export class Heartbeats {
  readonly #network: PeerNetwork;
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  readonly #events: HeartbeatEvents;
  readonly #own: () => Pick<Heartbeat, 'term' | 'applied' | 'intervalMs'>;
  readonly #links = new Map<PeerId, PeerLink>();
  readonly #reports = new Map<PeerId, PeerReport>();
  readonly #lost = new Set<PeerId>();

  constructor(
    parts: { readonly network: PeerNetwork; readonly runtime: Runtime; readonly logger: Logger },
    own: () => Pick<Heartbeat, 'term' | 'applied' | 'intervalMs'>,
    events: HeartbeatEvents,
  ) {
    this.#network = parts.network;
    this.#runtime = parts.runtime;
    this.#logger = parts.logger;
    this.#events = events;
    this.#own = own;
  }

  start(): void {
    this.#network.channel('consensus').onLink((link) => this.#take(link));
    this.#network.onLost((peer) => {
      this.#lost.add(peer);
      this.#events.onLink(peer, false);
    });
  }

  /** The newest message of a peer. */
  of(peer: PeerId): PeerReport | undefined {
    return this.#reports.get(peer);
  }

  /** Whether the last link to a peer is gone. */
  isLost(peer: PeerId): boolean {
    return this.#lost.has(peer);
  }

  broadcast(what: Partial<Pick<Heartbeat, 'inControl' | 'isLost'>>): void {
    for (const link of this.#links.values()) this.#send(link, what);
  }

  #send(link: PeerLink, { inControl = false, isLost = false }: Partial<Heartbeat>): void {
    const heartbeat: Heartbeat = { ...this.#own(), inControl, isLost };
    link.send(Buffer.from(JSON.stringify(heartbeat)));
  }

  #take(link: PeerLink): void {
    const { peer } = link;
    this.#links.set(peer, link);
    this.#lost.delete(peer);
    this.#events.onLink(peer, true);
    link.onClose(() => {
      if (this.#links.get(peer) === link) this.#links.delete(peer);
    });
    link.onFrame((frame) => {
      const heartbeat = heartbeatIn(frame);
      if (heartbeat === undefined) {
        this.#logger.warn(
          'a peer sent a message from a different consensus engine; check that all servers have the same `consensus` setting',
          { peer },
        );
        return;
      }
      const { term, applied, inControl, isLost, intervalMs } = heartbeat;
      this.#reports.set(peer, { term, applied, at: this.#runtime.monotonic() });
      if (inControl) {
        this.#events.onLeaderHeartbeat(term, intervalMs);
        this.#send(link, {});
      }
      if (isLost) this.#events.onAlsoLost(peer, term);
    });
  }
}

function heartbeatIn(frame: Uint8Array): Heartbeat | undefined {
  try {
    const { term, applied, inControl, isLost, intervalMs } = JSON.parse(Buffer.from(frame).toString()) as Record<
      string,
      unknown
    >;
    const isPulse = Number.isSafeInteger(term) && Number.isSafeInteger(applied);
    return isPulse
      ? {
          term: Number(term),
          applied: Number(applied),
          inControl: inControl === true,
          isLost: isLost === true,
          intervalMs: typeof intervalMs === 'number' ? intervalMs : undefined,
        }
      : undefined;
  } catch {
    return undefined;
  }
}
