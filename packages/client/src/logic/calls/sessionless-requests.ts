import type { ErrorMessage } from '@lic/protocol';
import type { ServerMessage } from '@lic/protocol/internal';
import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { ClientErrorCode } from '../../errors/error-codes.ts';
import type { CallId, LinkId, SessionlessRequest } from '../inputs.ts';
import type { CallOutput, Emit, Failure } from '../outputs.ts';
import type { ServerLink } from '../servers/server-link.ts';
import type { ServerLinks } from '../servers/server-links.ts';

/** How long a request waits for an answer before it goes to another server, ms. Admin requests are sent once. */
const askElsewhereMs = 1_000;
/** The pause after every server has failed to answer, ms. */
const askAgainMs = 250;

/** A pending request. */
interface Pending {
  /** The call that waits for the answer, or null if there is none. */
  readonly call: CallId | null;
  readonly body: SessionlessRequest;
  readonly startedMs: number;
  id: number;
  /** The ids of all attempts. A long report on a slow line arrives after the next attempt was sent. */
  readonly ids: number[];
  link: LinkId | null;
  sentMs: number;
  /** When to ask servers again, monotonic ms; Infinity unless all have failed to answer. */
  againMs: number;
  /** Servers that could not answer. */
  readonly failedLinks: Map<LinkId, Miss>;
}

/** Why a server has not answered a request. */
type Miss = 'refused' | 'unanswered';

/**
 * Requests without a session: `status`, which any server answers; `return` and `present`, which the leader answers; and
 * administrative requests. Administrative requests are sent once. The others are repeated at other servers until they
 * are answered. A `connect` has the same deadline, but sends nothing.
 */
export class SessionlessRequests {
  readonly #emit: Emit;
  readonly #blocked: BlockedTime;
  readonly #nextId: () => number;
  readonly #pending = new Set<Pending>();
  /** When each pending `connect` began, monotonic ms. */
  readonly #connects = new SmallMap<CallId, number>();

  constructor(emit: Emit, blocked: BlockedTime, nextId: () => number) {
    this.#emit = emit;
    this.#blocked = blocked;
    this.#nextId = nextId;
  }

  get size(): number {
    return this.#pending.size + this.#connects.size;
  }

  get hasConnect(): boolean {
    return this.#connects.size > 0;
  }

  connect(call: CallId, nowMs: number): void {
    this.#connects.set(call, nowMs);
  }

  /** Completes the pending `connect` calls. */
  connected(): void {
    for (const call of [...this.#connects.keys()]) this.#endConnect({ kind: 'done', call });
  }

  #endConnect(output: Extract<CallOutput, { kind: 'done' | 'failed' }>): void {
    this.#connects.delete(output.call);
    this.#emit(output);
  }

  ask(call: CallId, body: SessionlessRequest, nowMs: number): void {
    this.#add(call, body, nowMs);
  }

  /** Sends a request whose answer nobody waits for. Failures are ignored. */
  sendAndForget(body: SessionlessRequest, nowMs: number): void {
    this.#add(null, body, nowMs);
  }

  #add(call: CallId | null, body: SessionlessRequest, nowMs: number): void {
    const sent = { id: 0, ids: [], link: null, sentMs: 0, againMs: Infinity };
    this.#pending.add({ call, body, startedMs: nowMs, ...sent, failedLinks: new Map() });
  }

  /** Drops the request of a call that the product has aborted. Its promise is already rejected. */
  abandon(call: CallId): void {
    this.#connects.delete(call);
    for (const pending of this.#pending) if (pending.call === call) this.#pending.delete(pending);
  }

  /** Sends pending requests, preferably to the leader. */
  flush(links: ServerLinks, nowMs: number): void {
    for (const pending of this.#pending) {
      if (nowMs >= askElsewhereAtMs(pending, this.#blocked)) this.#askElsewhere(pending, 'unanswered');
      if (pending.link !== null || (pending.againMs < Infinity && nowMs < pending.againMs)) continue;
      pending.againMs = Infinity;
      const link = this.#linkFor(pending, links, nowMs);
      if (link === undefined) continue;
      pending.link = link.id;
      pending.id = this.#nextId();
      pending.ids.push(pending.id);
      pending.sentMs = nowMs;
      if (isRepeatable(pending)) link.askedMs = Math.min(link.askedMs, nowMs);
      this.#emit({ kind: 'send', link: link.id, message: { ...pending.body, id: pending.id } });
    }
  }

  /** The server to ask. Once all have failed to answer, the next round begins after a pause. */
  #linkFor(pending: Pending, links: ServerLinks, nowMs: number): ServerLink | undefined {
    const known = [links.best(), ...links.all()].filter((link) => link !== undefined);
    const link = known.find(({ id }) => !pending.failedLinks.has(id));
    if (link !== undefined) return link;
    for (const [id, miss] of pending.failedLinks) {
      // A server may still be sending a long report, and a second one would only delay it.
      if (pending.body.t === 'status' && miss === 'unanswered') continue;
      pending.failedLinks.delete(id);
      if (links.get(id) !== undefined) pending.againMs = nowMs + askAgainMs;
    }
    return undefined;
  }

  /** Completes the request that the message answers. Returns whether there was one. */
  answered(message: Extract<ServerMessage, { t: 'statusAnswer' | 'adminAnswer' | 'returned' | 'presented' }>): boolean {
    const pending = [...this.#pending].find(({ ids }) => ids.includes(message.id));
    if (pending === undefined) return false;
    this.#pending.delete(pending);
    if (pending.call !== null) this.#emit({ kind: 'answered', call: pending.call, message });
    return true;
  }

  refused(message: ErrorMessage): boolean {
    const pending = message.id === undefined ? undefined : this.#byId(message.id);
    if (pending === undefined) return false;
    if (isRepeatable(pending) && message.retryable) this.#askElsewhere(pending, 'refused');
    else
      this.#fail(pending, {
        code: 'REFUSED',
        message: message.message,
        details: { ...message.details, code: message.code },
      });
    return true;
  }

  /**
   * Handles the end of a connection. Administrative requests on it may have been carried out; the others go elsewhere.
   */
  linkDown(link: LinkId): void {
    for (const pending of [...this.#pending]) {
      if (pending.link !== link) continue;
      if (pending.body.t !== 'admin') this.#askElsewhere(pending, 'unanswered');
      else {
        const message = `The connection closed before "${pending.body.request.verb}" was answered. The request may have succeeded. Run \`lic status\`.`;
        this.#fail(pending, { code: 'UNKNOWN', message });
      }
    }
  }

  expire(nowMs: number, waitMs: number, failureOf: (waitedMs: number) => Failure): void {
    for (const [call, startedMs] of [...this.#connects.entries()])
      if (nowMs >= this.#blocked.shift(startedMs) + waitMs)
        this.#endConnect({ kind: 'failed', call, failure: failureOf(nowMs - startedMs) });
    for (const pending of [...this.#pending]) {
      if (nowMs < this.#blocked.shift(pending.startedMs) + waitMs) continue;
      const isUnanswered = pending.link !== null && !isRepeatable(pending);
      const advice = this.#blocked.advice(pending.startedMs, nowMs);
      this.#fail(
        pending,
        isUnanswered ? timeout(pending.body.t, waitMs, advice) : failureOf(nowMs - pending.startedMs),
      );
    }
  }

  failAll(failure: Failure): void {
    for (const call of [...this.#connects.keys()]) this.#endConnect({ kind: 'failed', call, failure });
    for (const pending of [...this.#pending]) this.#fail(pending, failure);
  }

  nextDeadlineMs(waitMs: number): number {
    let nextMs = Infinity;
    for (const startedMs of this.#connects.values()) nextMs = Math.min(nextMs, this.#blocked.shift(startedMs) + waitMs);
    for (const pending of this.#pending) {
      const deadlineMs = this.#blocked.shift(pending.startedMs) + waitMs;
      nextMs = Math.min(nextMs, deadlineMs, pending.againMs, askElsewhereAtMs(pending, this.#blocked));
    }
    return nextMs;
  }

  #askElsewhere(pending: Pending, miss: Miss): void {
    if (pending.link !== null) pending.failedLinks.set(pending.link, miss);
    pending.link = null;
  }

  #byId(id: number): Pending | undefined {
    for (const pending of this.#pending) if (pending.id === id) return pending;
    return undefined;
  }

  #fail(pending: Pending, failure: Failure): void {
    this.#pending.delete(pending);
    if (pending.call !== null) this.#emit({ kind: 'failed', call: pending.call, failure });
  }
}

function isRepeatable({ body }: Pending): boolean {
  return body.t !== 'admin';
}

/** When a request that is unanswered goes to another server, monotonic ms; Infinity if it does not. */
function askElsewhereAtMs(pending: Pending, blocked: BlockedTime): number {
  return pending.link !== null && isRepeatable(pending) ? blocked.shift(pending.sentMs) + askElsewhereMs : Infinity;
}

function timeout(what: string, waitMs: number, advice: string): { code: ClientErrorCode; message: string } {
  return {
    code: 'TIMEOUT',
    message: `${advice}The server did not answer the ${what} request within ${waitMs / 1000} s. Try another server.`,
  };
}
