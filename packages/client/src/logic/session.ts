import type { ClientMessage } from '@lic/protocol';
import type { CheckoutMessage, ResumeMessage } from '@lic/protocol/internal';
import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { Identity } from '../options/options.ts';
import { type Request, RequestQueue } from './calls/request-queue.ts';
import type { Entropy } from './entropy.ts';
import { Holdings } from './grants/holdings.ts';
import { Heartbeats } from './heartbeats.ts';
import type { Clocks, LinkId } from './inputs.ts';
import type { Emit } from './outputs.ts';
import type { ServerLink } from './servers/server-link.ts';
import type { ServerLinks } from './servers/server-links.ts';

/** The connection that the session is bound to, with the term of its server at the time. */
export interface BoundLink {
  readonly link: LinkId;
  readonly term: number;
  /** Whether the server is a standby that relays. */
  readonly isRelay: boolean;
}

/** A pending binding: the first request of a new session, or a resume. */
interface Binding extends BoundLink {
  readonly isOpening: boolean;
  readonly sentMs: number;
}

/** How to end a session that the servers may know. */
export interface Goodbye {
  /** Whether a goodbye was sent on the session's current connection. */
  readonly isOut: boolean;
  /** The body of `POST /api/v1/goodbye`, which resumes the session and ends it. */
  readonly fields: Omit<ResumeMessage, 't' | 'id'> & { readonly seq: number };
}

export interface SessionParts {
  readonly entropy: Entropy;
  readonly blocked: BlockedTime;
  readonly identity: Identity;
  readonly booking?: string | undefined;
  readonly emit: Emit;
  /** Generates a message id that is unique within the client. */
  readonly nextId: () => number;
}

/**
 * A session at the servers (guarantee Q1 Session): its requests, its grants, and the connection
 * that it is bound to. `steering` decides when to bind.
 */
export class Session {
  readonly id: string;
  readonly requests = new RequestQueue();
  readonly holdings: Holdings;
  readonly heartbeats: Heartbeats;
  /** Grants whose checkin or acknowledgement is pending. */
  readonly releasing = new SmallMap<string, true>();
  /** The lease of each ending grant whose acknowledgement waits for its checkin, ms. */
  readonly stopping = new SmallMap<string, number>();
  readonly #parts: SessionParts;
  readonly #secret: string;
  /** The send time of each unanswered resume by its message id, monotonic ms. */
  readonly #resumesOut = new SmallMap<number, number>();
  #resume: { readonly request: string; attempt: number } | null = null;
  #epoch = 0;
  #bound: BoundLink | null = null;
  #binding: Binding | null = null;
  #mayHaveNewerEpoch = false;
  #bindNotBeforeMs = -Infinity;
  #noQuorumSinceMs = Infinity;
  #roundTripMs = 0;

  constructor(parts: SessionParts) {
    this.#parts = parts;
    this.id = parts.entropy.id();
    this.#secret = parts.entropy.secret();
    this.holdings = new Holdings(parts.emit);
    this.heartbeats = new Heartbeats((link, number, nowMs) => {
      const idle = this.holdings.idle(nowMs);
      const idleField = idle.length === 0 ? {} : { idle: [...idle] };
      const message = { t: 'heartbeat' as const, session: this.id, epoch: this.#epoch, number, ...idleField };
      parts.emit({ kind: 'send', link, message });
    });
  }

  get epoch(): number {
    return this.#epoch;
  }

  /** The connection that the session is bound to. Null if there is none, or if the binding is still pending. */
  get bound(): BoundLink | null {
    return this.#bound;
  }

  get binding(): Binding | null {
    return this.#binding;
  }

  get bindNotBeforeMs(): number {
    return this.#bindNotBeforeMs;
  }

  /** How long the newest answer took, ms. */
  get roundTripMs(): number {
    return this.#roundTripMs;
  }

  /** Since when the bound server has reported that it has no quorum, monotonic ms; Infinity if it does not. */
  get noQuorumSinceMs(): number {
    return this.#noQuorumSinceMs;
  }

  /** Whether a repeated binding may have raised the epoch without an answer. */
  get mayHaveNewerEpoch(): boolean {
    return this.#mayHaveNewerEpoch || this.#resumesOut.size > 0;
  }

  get goodbye(): Goodbye | undefined {
    if (this.requests.isUnused) return undefined;
    const goodbye = this.requests.all().find(({ body }) => body.t === 'goodbye');
    // A resume that is in flight may have raised the epoch. Only a later attempt of the same resume is accepted then.
    const { request, attempt } = this.#resume ?? { request: this.id, attempt: 0 };
    const fields = {
      session: this.id,
      secret: this.#secret,
      // If the first request has arrived, it has begun epoch 1.
      epoch: Math.max(1, this.#epoch),
      request,
      attempt: attempt + 1,
      seq: goodbye?.seq || this.requests.nextSeq,
    };
    return { isOut: goodbye?.isOut === true, fields };
  }

  /** Since when the client has listened for an answer in vain, monotonic ms; Infinity if it awaits none. */
  awaitedSinceMs(): number {
    const boundMs =
      this.#bound === null ? Infinity : Math.min(this.requests.oldestOutMs(), this.heartbeats.oldestOutMs());
    return this.#parts.blocked.shift(Math.min(boundMs, this.#binding?.sentMs ?? Infinity));
  }

  /** Binds the session to `link`: a new session by its first request, else by a resume. */
  bind(link: ServerLink, nowMs: number): void {
    this.unbind();
    const isOpening = this.#epoch === 0;
    if (isOpening && this.requests.isEmpty) return;
    this.#binding = { ...boundLinkOf(link), isOpening, sentMs: nowMs };
    link.hasBindingOut = true;
    if (isOpening) return;
    this.#resume ??= { request: this.#parts.entropy.id(), attempt: 0 };
    this.#resume.attempt += 1;
    const id = this.#parts.nextId();
    this.#resumesOut.set(id, nowMs);
    const { request, attempt } = this.#resume;
    const message: ResumeMessage = {
      t: 'resume',
      id,
      session: this.id,
      secret: this.#secret,
      epoch: this.#epoch,
      request,
      attempt,
    };
    this.#send(link.id, message);
  }

  /** Renews the leases, after a quorum has confirmed a message that was sent at `sentMs`. */
  confirm(sentMs: number, clocks: Clocks, extensionMs?: number): void {
    this.#noQuorumSinceMs = Infinity;
    this.#roundTripMs = clocks.monotonicMs - this.#parts.blocked.shift(sentMs);
    this.holdings.confirm(sentMs, clocks, extensionMs);
    if (this.#bound !== null) this.holdings.resumed();
  }

  /** Records that the bound server has no quorum. */
  noteNoQuorum(nowMs: number): void {
    this.#noQuorumSinceMs = Math.min(this.#noQuorumSinceMs, nowMs);
  }

  /** Tells the servers that an ending grant is no longer used, which frees its seats (guarantee L5 Ending grants). */
  acknowledge(grant: string): void {
    this.stopping.delete(grant);
    this.releasing.set(grant, true);
    this.requests.add({ t: 'acknowledge', grants: [grant] }, null);
  }

  /** Ends the binding. Unanswered requests are repeated after the next binding. */
  unbind(): void {
    this.#bound = null;
    this.#binding = null;
    this.#noQuorumSinceMs = Infinity;
    this.requests.repeatAll();
    this.heartbeats.reset();
    if (this.holdings.size > 0) this.holdings.reconnecting();
  }

  /** Whether `id` is that of an unanswered resume. */
  isResume(id: number): boolean {
    return this.#resumesOut.has(id);
  }

  /**
   * Records that a resume was refused. Returns false if a later copy is pending, which may have caused the refusal
   * (`SUPERSEDED`).
   */
  refused(id: number): boolean {
    const [newest] = [...this.#resumesOut.keys()].slice(-1);
    this.#resumesOut.delete(id);
    return id === newest;
  }

  /** Completes a binding that the servers have confirmed. */
  accept(link: ServerLink, epoch: number): void {
    link.hasBindingOut = false;
    link.isStale = false;
    this.#epoch = epoch;
    this.#bound = boundLinkOf(link);
    this.#binding = null;
  }

  /** Records that the first request was answered. Its other copies may still raise the epoch. */
  opened(copies: number): void {
    this.#mayHaveNewerEpoch = copies > 1;
  }

  /** How often the pending resume was sent. */
  get resumeAttempts(): number {
    return this.#resume?.attempt ?? 0;
  }

  /** Records that a resume was answered. Returns when it was sent. */
  resumed(id: number): number {
    const sentMs = this.#resumesOut.get(id) ?? -Infinity;
    this.#mayHaveNewerEpoch = (this.#resume?.attempt ?? 0) > 1;
    this.#resumesOut.clear();
    this.#resume = null;
    return sentMs;
  }

  /** Ends a refused binding. The next resume is sent no earlier than `notBeforeMs`. */
  resumeFailed(notBeforeMs: number): void {
    this.#binding = null;
    this.#bindNotBeforeMs = notBeforeMs;
  }

  /** Forces a resume, because a repeat of the client's own request may have bound the session elsewhere. */
  seekNewerEpoch(): void {
    this.#mayHaveNewerEpoch = false;
    this.#resumesOut.clear();
    this.unbind();
  }

  /** Sends what may be sent now. Returns the requests that the server does not support, which were dropped. */
  flush(links: Pick<ServerLinks, 'get'>, nowMs: number): readonly Request[] {
    const target = this.#binding === null ? this.#bound : this.#binding.isOpening ? this.#binding : null;
    const link = target === null ? undefined : links.get(target.link);
    if (link === undefined || !this.requests.hasUnsent) return [];
    const { hasHolderFields } = link;
    const { booking } = this.#parts;
    const envelope = { session: this.id, epoch: this.#epoch, booking, hasHolderFields, opening: () => this.#opening() };
    const unsupported = this.requests.flush(nowMs, envelope, this.#parts.nextId, (message) =>
      this.#send(link.id, message),
    );
    // No request was left to open the session, so no answer will come.
    if (this.requests.isUnused) {
      link.hasBindingOut = false;
      this.unbind();
    }
    return unsupported;
  }

  #opening(): NonNullable<CheckoutMessage['opening']> {
    const { user, host, project, product } = this.#parts.identity;
    return { secret: this.#secret, user, host, project, product };
  }

  beat(nowMs: number): void {
    if (this.#bound !== null) this.heartbeats.beat(this.#bound.link, nowMs);
  }

  #send(link: LinkId, message: ClientMessage): void {
    this.#parts.emit({ kind: 'send', link, message });
  }
}

const boundLinkOf = (link: ServerLink): BoundLink => ({
  link: link.id,
  term: link.term,
  isRelay: link.state !== 'in-control',
});
