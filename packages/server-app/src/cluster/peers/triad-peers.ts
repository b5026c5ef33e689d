import {
  type Connection,
  errorMessage,
  isLicError,
  type Logger,
  type PeerChannel,
  type PeerId,
  type PeerNetwork,
  type Runtime,
  type SignatureScheme,
  type Transport,
} from '@lic/interfaces';
import { ChannelRegistry } from './channel-registry.ts';
import { type HandshakeSelf, runHandshake } from './handshake.ts';
import type { LinkContext, LinkTimes } from './link-context.ts';
import type { LinkFailure } from './link-failure.ts';
import { type PathReading, probePath } from './path-probe.ts';
import { randomFraction } from './peer-dialler.ts';
import type { PeerEndpoint } from './peer-endpoint.ts';
import { peerLimits } from './peer-frames.ts';
import { PeerLinkState } from './peer-link-state.ts';
import { type Refusal, Refusals } from './refusals.ts';
import type { RivalHandler } from './rival-exchange.ts';

/**
 * The authenticated links of one server. The server listens once; the first frame of a connection tells a client (text)
 * from a peer (bytes), and a peer's connection is given to {@link TriadPeers.accept}.
 */
export interface TriadPeers extends PeerNetwork {
  /** Dials all peers, and repeats it with growing, jittered pauses (at most 1 s on `lan`). */
  start(): void;
  /** Takes over an accepted connection with its first frame. */
  accept(connection: Connection, firstFrame: Uint8Array): void;
  /** The triad instance that this server names to its peers, or null while forming. */
  readonly instance: string | null;
  /**
   * Links must name this instance from now on. Links that were made while forming stay open, and their peers are
   * notified.
   */
  setInstance(instance: string): void;
  /** Only these peers may have links from now on. A peer without addresses is not dialled. */
  setEndpoints(endpoints: readonly PeerEndpoint[]): void;
  isUp(peer: PeerId): boolean;
  /** Whether the link is up, and has not gone silent. */
  isHeard(peer: PeerId): boolean;
  /** When the last frame arrived from the peer, wall time; undefined if none has arrived since this process started. */
  lastContactMs(peer: PeerId): number | undefined;
  /** Tests the path to the peer on a new connection, and closes it. See {@link probePath}. */
  probePath(peer: PeerId, connection: Connection): Promise<PathReading | undefined>;
  /** Why the peer can't be connected to; undefined while it is heard, and before a dial has failed. */
  failureOf(peer: PeerId): LinkFailure | undefined;
  /** Whether the peer's process answers within two rounds and a round trip. A link without an answer is closed. */
  probe(peer: PeerId): Promise<boolean>;
  /** The boot id of the linked process of the peer; null without a link. */
  bootIdOf(peer: PeerId): string | null;
  /** The address of the other end of the link with the peer; null without a link. */
  remoteOf(peer: PeerId): string | null;
  /**
   * Refuses links with that process of the peer, since an operator has kept another one (guarantee
   * M6 Duplicate identity).
   */
  ban(peer: PeerId, bootId: string): void;
  /** Why links to peers were refused recently (unknown key, another instance, identity in use), for status. */
  refusals(): readonly Refusal[];
  /** Another process has this server's identity, so this one must not take part. */
  readonly identityInUse: boolean;
  /** Adds a listener that is called when a link is up or has ended, and when `identityInUse` changes. */
  onChange(listener: () => void): void;
  /** Closes all links gracefully. Idempotent. */
  stop(): Promise<void>;
}

/** Options of one server's links. */
export interface TriadPeersOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** An address is dialled with the first transport that has its scheme. */
  readonly transports: readonly Transport[];
  /** `publicKey` is this server's {@link PeerId}. */
  readonly identity: { readonly publicKey: string; readonly privateKeyPem: string };
  readonly scheme: SignatureScheme;
  /** A random id of 22 base64url characters, generated at each start of the process. */
  readonly bootId: string;
  /** The triad instance of the data directory, or null while it has none. */
  readonly instance: string | null;
  /** The peers that may have links. This server may be among them. */
  readonly endpoints: readonly PeerEndpoint[];
  /**
   * The unit of the server's waits (`ConsensusTiming.roundMs`); default 100. The probe timeout and the loss jitter scale
   * with it.
   */
  readonly roundMs?: number;
  /** How long a link may be quiet before it is pinged, and the ping before a new link is dialled; default five rounds. */
  readonly watchMs?: number;
  /** The longest pause between two dials, ms; default ten rounds. */
  readonly redialMaxMs?: number;
  /** Returns the handler of meetings with other instances. Default: their servers are refused before any proof. */
  readonly rivals?: () => RivalHandler;
}

/** Makes the links of one server. Nothing is dialled before `start`. */
export function createTriadPeers(options: TriadPeersOptions): TriadPeers {
  return new AuthenticatedPeers(options);
}

/** Timeouts of a profile with rounds of 100 ms. They grow with the rounds of slower profiles. */
const baseTimes = { roundMs: 100, probeMs: 200, lossMinMs: 10, lossMaxMs: 30 } as const;
const dialMsMax = 2_000;
/** Whatever the election timeout, a dead link has to be replaced within the 10 s of a checkout. */
const watchMsMax = 2_000;

class AuthenticatedPeers implements TriadPeers {
  readonly self: PeerId;
  readonly #runtime: Runtime;
  readonly #scheme: SignatureScheme;
  readonly #handshakeSelf: HandshakeSelf;
  readonly #refusals: Refusals;
  readonly #channels: ChannelRegistry;
  readonly #context: LinkContext;
  readonly #linkStates = new Map<PeerId, PeerLinkState>();
  /** Accepted connections that are not authenticated yet, oldest first. */
  readonly #handshakes = new Set<AbortController>();
  readonly #lostListeners: ((peer: PeerId) => void)[] = [];
  readonly #changeListeners: (() => void)[] = [];
  #instance: string | null;
  #ranks: readonly PeerId[] = [];
  #names: ReadonlyMap<PeerId, string> = new Map();
  #state: 'idle' | 'running' | 'stopped' = 'idle';
  /** The links to removed peers, while they are being closed. */
  readonly #ending = new Set<Promise<void>>();

  constructor(options: TriadPeersOptions) {
    const { runtime, logger, transports, identity, scheme, bootId } = options;
    this.self = identity.publicKey;
    this.#runtime = runtime;
    this.#scheme = scheme;
    this.#instance = options.instance;
    this.#refusals = new Refusals(runtime, logger);
    this.#channels = new ChannelRegistry(() => [...this.#linkStates.values()].flatMap(({ current }) => current ?? []));
    this.#handshakeSelf = {
      publicKey: identity.publicKey,
      privateKeyPem: identity.privateKeyPem,
      bootId,
      instance: () => this.#instance,
      isMember: (peer) => this.#linkStates.has(peer),
      isTooOld: (peer, process) => this.#linkStates.get(peer)?.generations.verdictOn(process) === 'too-old',
      nameOf: (peer) => this.#names.get(peer),
      get rivals() {
        return options.rivals?.();
      },
    };
    this.#context = {
      runtime,
      logger,
      scheme,
      transports,
      self: this.#handshakeSelf,
      channels: this.#channels,
      refusals: this.#refusals,
      times: this.#times(options),
      onLost: (peer) => {
        for (const listener of this.#lostListeners) listener(peer);
      },
      onChange: () => {
        for (const listener of this.#changeListeners) listener();
      },
    };
    this.setEndpoints(options.endpoints);
  }

  get instance(): string | null {
    return this.#instance;
  }

  get identityInUse(): boolean {
    return [...this.#linkStates.values()].some((linkState) => linkState.isIdentityInUse);
  }

  peers(): readonly PeerId[] {
    return [...this.#linkStates.keys()];
  }

  channel(name: string): PeerChannel {
    return this.#channels.channel(name);
  }

  onLost(listener: (peer: PeerId) => void): void {
    this.#lostListeners.push(listener);
  }

  onChange(listener: () => void): void {
    this.#changeListeners.push(listener);
  }

  isUp(peer: PeerId): boolean {
    return this.#linkStates.get(peer)?.current !== undefined;
  }

  lastContactMs(peer: PeerId): number | undefined {
    return this.#linkStates.get(peer)?.lastContactMs;
  }

  isHeard(peer: PeerId): boolean {
    return this.#linkStates.get(peer)?.isHeard === true;
  }

  probePath(peer: PeerId, connection: Connection): Promise<PathReading | undefined> {
    return probePath(this.#context, peer, connection);
  }

  failureOf(peer: PeerId): LinkFailure | undefined {
    return this.#linkStates.get(peer)?.failure;
  }

  async probe(peer: PeerId): Promise<boolean> {
    return (await this.#linkStates.get(peer)?.probe()) ?? false;
  }

  bootIdOf(peer: PeerId): string | null {
    return this.#linkStates.get(peer)?.current?.bootId ?? null;
  }

  remoteOf(peer: PeerId): string | null {
    return this.#linkStates.get(peer)?.current?.remote ?? null;
  }

  ban(peer: PeerId, bootId: string): void {
    this.#linkStates.get(peer)?.ban(bootId);
  }

  refusals(): readonly Refusal[] {
    return this.#refusals.list();
  }

  start(): void {
    if (this.#state !== 'idle') return;
    this.#state = 'running';
    for (const linkState of this.#linkStates.values()) linkState.start();
  }

  accept(connection: Connection, firstFrame: Uint8Array): void {
    if (this.#state !== 'running') {
      connection.close();
      return;
    }
    const [oldest] = this.#handshakes;
    if (this.#handshakes.size >= peerLimits.handshakesMax) oldest?.abort();
    void this.#authenticate(connection, firstFrame);
  }

  setInstance(instance: string): void {
    if (this.#instance === instance) return;
    this.#instance = instance;
    for (const linkState of this.#linkStates.values()) linkState.setInstance(instance);
  }

  setEndpoints(endpoints: readonly PeerEndpoint[]): void {
    this.#ranks = [...endpoints].sort((a, b) => a.rank - b.rank).map(({ id }) => id);
    this.#names = new Map(endpoints.map(({ id, name }) => [id, name]));
    for (const [id, linkState] of this.#linkStates) {
      if (this.#ranks.includes(id)) continue;
      this.#linkStates.delete(id);
      this.#refusals.clear(id);
      const ending = linkState.stop().finally(() => this.#ending.delete(ending));
      this.#ending.add(ending);
    }
    for (const endpoint of endpoints) {
      if (endpoint.id === this.self) continue;
      const known = this.#linkStates.get(endpoint.id);
      if (known !== undefined) {
        known.endpoint = endpoint;
        continue;
      }
      const linkState = new PeerLinkState(endpoint, this.#context);
      this.#linkStates.set(endpoint.id, linkState);
      if (this.#state === 'running') linkState.start();
    }
  }

  async stop(): Promise<void> {
    this.#state = 'stopped';
    for (const handshake of this.#handshakes) handshake.abort();
    await Promise.all([...[...this.#linkStates.values()].map((linkState) => linkState.stop()), ...this.#ending]);
  }

  async #authenticate(connection: Connection, firstFrame: Uint8Array): Promise<void> {
    const handshake = new AbortController();
    this.#handshakes.add(handshake);
    try {
      const proven = await runHandshake({
        runtime: this.#runtime,
        scheme: this.#scheme,
        self: this.#handshakeSelf,
        connection,
        dialled: null,
        firstFrame,
        signal: handshake.signal,
      });
      this.#handshakes.delete(handshake);
      const linkState = this.#linkStates.get(proven.peer);
      if (linkState === undefined) connection.close();
      else await linkState.take(proven);
    } catch (error) {
      this.#handshakes.delete(handshake);
      const code = isLicError(error) ? error.code : 'INTERNAL';
      // These are not refusals: this server has closed the connection, or the peer uses another connection.
      if (code === 'HANDSHAKE_ABORTED' || code === 'HANDSHAKE_CLOSED') return;
      const claimed = isLicError(error) ? error.details.peer : undefined;
      const peer = typeof claimed === 'string' ? claimed : null;
      this.#refusals.note({ peer, address: connection.remote.address, code, message: errorMessage(error) });
    }
  }

  #times(options: TriadPeersOptions): LinkTimes {
    const { roundMs = baseTimes.roundMs, redialMaxMs = 10 * roundMs, watchMs = 5 * roundMs } = options;
    const scale = Math.max(1, roundMs / baseTimes.roundMs);
    return {
      probeMs: baseTimes.probeMs * scale,
      watchMs: Math.min(watchMs, watchMsMax),
      redialMinMs: Math.min(redialMaxMs, 25 * scale),
      redialMaxMs,
      dialMsMax,
      replacementMsMax: redialMaxMs,
      identityHeldMs: 5 * redialMaxMs,
      // Each rank has its own part of the range, so that two standbys don't ask for votes at the same time.
      lossJitterMs: () => {
        const rank = this.#ranks.indexOf(this.self);
        const part = rank === -1 ? this.#ranks.length : rank;
        const share = (part + randomFraction(this.#runtime)) / (this.#ranks.length + (rank === -1 ? 1 : 0));
        return scale * (baseTimes.lossMinMs + share * (baseTimes.lossMaxMs - baseTimes.lossMinMs));
      },
    };
  }
}
