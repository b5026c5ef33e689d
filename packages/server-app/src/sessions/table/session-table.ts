import type { CloseReason } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { isOverHttp } from '../../edge/clients/over-http.ts';
import type { Binding, DisconnectedProcess, SessionRecord } from './session-record.ts';

interface SessionTableParts {
  readonly userOf: (session: string) => string | undefined;
  /** The time that a server takes for each client that reconnects, ms. Default: `limits.storm`. */
  readonly returnMsOfClient?: number | undefined;
  /** The lower bound of the time that all clients need to reconnect, ms. Default: 0. */
  readonly returnMsMin?: () => number;
}

/** The key of a user on a machine. The value of a machine contains no space. */
const ownerOf = (machine: string, user: string): string => `${machine} ${user}`;

function stateAfter(
  end: CloseReason | undefined,
  { isExiting }: Pick<Binding, 'isExiting'>,
): 'closed' | 'exited' | 'cut' {
  if (end?.kind !== 'orderly') return 'cut';
  return isExiting ? 'exited' : 'closed';
}

/**
 * The leader's record of each session during one term, with indexes by connection and by owner. The table begins empty,
 * so that a failover costs nothing for each session.
 */
export class SessionTable {
  readonly #parts: SessionTableParts;
  readonly #records = new Map<string, SessionRecord>();
  readonly #byLink = new Map<ClientLink, SmallMap<string, Binding>>();
  readonly #byOwner = new Map<string, Set<DisconnectedProcess>>();
  #boundCount = 0;
  #betweenRequestsCount = 0;
  #returnMs = 0;

  constructor(parts: SessionTableParts) {
    this.#parts = parts;
  }

  /** Binds a session, unless a newer epoch is bound already. If the connection has ended, the record says how. */
  bind(session: string, link: ClientLink, epoch: number): void {
    const current = this.bindingOf(session);
    if (current !== undefined && current.epoch > epoch) return;
    if (link.isOpen) {
      this.#set(session, { state: 'bound', link, epoch, isExiting: false });
      return;
    }
    const process = this.#processOf(session, link);
    const state = stateAfter(link.end, { isExiting: false });
    this.#set(session, { state, epoch, isBetweenRequests: false, process });
  }

  /** Disconnects the sessions of a connection that has ended, and returns them. */
  linkClosed(link: ClientLink, reason: CloseReason): readonly string[] {
    const bound = [...(this.#byLink.get(link)?.entries() ?? [])];
    for (const [session, binding] of bound) {
      const process = this.#processOf(session, link);
      const state = stateAfter(reason, binding);
      this.#set(session, { state, epoch: binding.epoch, isBetweenRequests: isOverHttp(link), process });
    }
    return bound.map(([session]) => session);
  }

  /** Called when the client of a bound session announces that its process is exiting. */
  exiting(session: string): void {
    const binding = this.bindingOf(session);
    if (binding !== undefined) binding.isExiting = true;
  }

  /** Called when a reclaim of the session begins. Its client has to resume before it is served again. */
  reclaiming(session: string): void {
    const record = this.#records.get(session);
    if (record?.state === 'bound') this.delete(session);
    else if (record?.isBetweenRequests) {
      record.isBetweenRequests = false;
      this.#betweenRequestsCount--;
    }
  }

  /** Called when another process may have resumed a disconnected session. */
  forgetProcess(session: string): void {
    const record = this.#records.get(session);
    if (record === undefined || record.state === 'bound' || record.process === undefined) return;
    this.#unindexProcess(record.process);
    record.process = undefined;
  }

  /** Removes the session's record, and its entries in the indexes. */
  delete(session: string): void {
    const record = this.#records.get(session);
    if (record === undefined) return;
    this.#records.delete(session);
    if (record.state === 'bound') {
      this.#unindexBinding(session, record);
      return;
    }
    if (record.isBetweenRequests) this.#betweenRequestsCount--;
    if (record.process !== undefined) this.#unindexProcess(record.process);
  }

  get(session: string): Readonly<SessionRecord> | undefined {
    return this.#records.get(session);
  }

  bindingOf(session: string): Binding | undefined {
    const record = this.#records.get(session);
    return record?.state === 'bound' ? record : undefined;
  }

  isBound(session: string): boolean {
    return this.bindingOf(session) !== undefined;
  }

  /** Whether the session is bound to this connection under this epoch. */
  isBoundTo(session: string, link: ClientLink, epoch: number): boolean {
    const binding = this.bindingOf(session);
    return binding !== undefined && binding.link === link && binding.epoch === epoch;
  }

  /** Whether the session's client need not reconnect, because it is bound or uses HTTP. */
  isSettled(session: string): boolean {
    const record = this.#records.get(session);
    return record !== undefined && (record.state === 'bound' || record.isBetweenRequests);
  }

  /** The number of sessions whose clients need not reconnect. */
  get settled(): number {
    return this.#boundCount + this.#betweenRequestsCount;
  }

  get hasDisconnectedProcesses(): boolean {
    return this.#byOwner.size > 0;
  }

  /** The disconnected processes of a user on a machine, oldest first; undefined if there are none. */
  disconnectedProcessesOf(machine: string, user: string): ReadonlySet<DisconnectedProcess> | undefined {
    return this.#byOwner.get(ownerOf(machine, user));
  }

  /** Whether the process's session has neither ended nor been resumed since this very disconnection. */
  isStillDisconnected(process: DisconnectedProcess): boolean {
    const record = this.#records.get(process.session);
    return record?.state !== 'bound' && record?.process === process;
  }

  /** How long it takes until all connected clients have reconnected if this server is lost, ms. */
  get returnMs(): number {
    return this.returnMsWith(0);
  }

  /** The same with further sessions. Each costs as much as the average bound one, or else as a client with TLS. */
  returnMsWith(absentSessions: number): number {
    const sessionMs = this.#boundCount === 0 ? this.#costMs({ isEncrypted: true }) : this.#returnMs / this.#boundCount;
    return Math.max(this.#returnMs + absentSessions * sessionMs, this.#parts.returnMsMin?.() ?? 0);
  }

  #set(session: string, record: SessionRecord): void {
    this.delete(session);
    this.#records.set(session, record);
    if (record.state === 'bound') {
      this.#indexBinding(session, record);
      return;
    }
    if (record.isBetweenRequests) this.#betweenRequestsCount++;
    if (record.process !== undefined) this.#indexProcess(record.process);
  }

  #indexBinding(session: string, binding: Binding): void {
    const sessions = this.#byLink.get(binding.link) ?? new SmallMap();
    if (sessions.size === 0) this.#returnMs += this.#costMs(binding.link);
    sessions.set(session, binding);
    this.#byLink.set(binding.link, sessions);
    this.#boundCount++;
  }

  #unindexBinding(session: string, { link }: Binding): void {
    const sessions = this.#byLink.get(link);
    sessions?.delete(session);
    if (sessions?.size === 0 && this.#byLink.delete(link)) this.#returnMs -= this.#costMs(link);
    this.#boundCount--;
  }

  #indexProcess(process: DisconnectedProcess): void {
    const processes = this.#byOwner.get(process.owner) ?? new Set();
    this.#byOwner.set(process.owner, processes.add(process));
  }

  #unindexProcess(process: DisconnectedProcess): void {
    const processes = this.#byOwner.get(process.owner);
    processes?.delete(process);
    if (processes?.size === 0) this.#byOwner.delete(process.owner);
  }

  #processOf(session: string, { process }: ClientLink): DisconnectedProcess | undefined {
    const user = this.#parts.userOf(session);
    if (process === undefined || user === undefined) return undefined;
    return { session, owner: ownerOf(process.machine, user), processId: process.id };
  }

  #costMs({ isEncrypted }: Pick<ClientLink, 'isEncrypted'>): number {
    return this.#parts.returnMsOfClient ?? (isEncrypted ? limits.storm.tlsReconnectMs : limits.storm.reconnectMs);
  }
}
