import { SmallMap } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { ClientLink } from '../edge/clients/client-link.ts';
import { isOverHttp } from '../edge/clients/over-http.ts';

/** The connection that a session is bound to. A session has one at a time (guarantee Q2 One connection). */
export interface Binding {
  readonly link: ClientLink;
  readonly epoch: number;
}

/** Tracks which session is bound to which connection during one term. */
export class Bindings {
  readonly #bySession = new Map<string, Binding>();
  readonly #byLink = new Map<ClientLink, SmallMap<string, Binding>>();
  /** The sessions of HTTP callers that are between two requests, and so have no connection. */
  readonly #idleOverHttp = new Set<string>();
  readonly #costMs: (link: Pick<ClientLink, 'isEncrypted'>) => number;
  readonly #returnMsMin: () => number;
  #returnMs = 0;

  /**
   * `returnMsOfClient` is the time that a server takes for each client that reconnects, ms. Default: `limits.storm`.
   * `returnMsMin` gives the lower bound of the time for all clients.
   */
  constructor(returnMsOfClient?: number, returnMsMin = () => 0) {
    this.#returnMsMin = returnMsMin;
    this.#costMs = ({ isEncrypted }) =>
      returnMsOfClient ?? (isEncrypted ? limits.storm.tlsReconnectMs : limits.storm.reconnectMs);
  }

  /** How long it takes until all connected clients have reconnected if this server is lost, ms. */
  get returnMs(): number {
    return this.returnMsWith(0);
  }

  /** The same with further sessions. Each costs as much as the average bound one, or else as a client with TLS. */
  returnMsWith(absentSessions: number): number {
    const bound = this.#bySession.size;
    const sessionMs = bound === 0 ? this.#costMs({ isEncrypted: true }) : this.#returnMs / bound;
    return Math.max(this.#returnMs + absentSessions * sessionMs, this.#returnMsMin());
  }

  /** The number of sessions whose clients need not reconnect, because they are bound or use HTTP. */
  get settled(): number {
    return this.#bySession.size + this.#idleOverHttp.size;
  }

  /** Whether the session's client need not reconnect, because it is bound or uses HTTP. */
  isSettled(session: string): boolean {
    return this.#bySession.has(session) || this.#idleOverHttp.has(session);
  }

  get(session: string): Binding | undefined {
    return this.#bySession.get(session);
  }

  has(session: string): boolean {
    return this.#bySession.has(session);
  }

  /** Whether the session is bound to this connection under this epoch. */
  isBoundTo(session: string, link: ClientLink, epoch: number): boolean {
    const binding = this.#bySession.get(session);
    return binding !== undefined && binding.link === link && binding.epoch === epoch;
  }

  /** Binds a session, unless a newer epoch is bound already or the connection has ended. */
  bind(session: string, link: ClientLink, epoch: number): void {
    const current = this.#bySession.get(session);
    if (current !== undefined && current.epoch > epoch) return;
    this.unbind(session);
    if (!link.isOpen) return;
    const binding = { link, epoch };
    const sessions = this.#byLink.get(link) ?? new SmallMap();
    if (sessions.size === 0) this.#returnMs += this.#costMs(link);
    sessions.set(session, binding);
    this.#byLink.set(link, sessions);
    this.#bySession.set(session, binding);
  }

  unbind(session: string): void {
    this.#idleOverHttp.delete(session);
    const binding = this.#bySession.get(session);
    if (binding === undefined) return;
    this.#bySession.delete(session);
    const sessions = this.#byLink.get(binding.link);
    sessions?.delete(session);
    if (sessions?.size === 0 && this.#byLink.delete(binding.link)) this.#returnMs -= this.#costMs(binding.link);
  }

  /** Unbinds all sessions of a connection that has ended, and returns them with their epochs. */
  unbindLink(link: ClientLink): readonly { readonly session: string; readonly epoch: number }[] {
    const unbound = [...(this.#byLink.get(link)?.entries() ?? [])].map(([session, { epoch }]) => ({ session, epoch }));
    for (const { session } of unbound) this.unbind(session);
    if (isOverHttp(link)) for (const { session } of unbound) this.#idleOverHttp.add(session);
    return unbound;
  }
}
