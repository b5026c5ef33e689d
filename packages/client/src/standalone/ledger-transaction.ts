import {
  type CheckinCommand,
  type CheckoutCommand,
  type ConsumeCommand,
  encodeBase64url,
  encodeCommand,
  type GoodbyeCommand,
  type GrantView,
  type Ledger,
  type LedgerCommand,
  type LedgerReply,
  type SessionRequest,
  sha256Hex,
} from '@lic/core';
import { LicError, type Runtime } from '@lic/interfaces';
import type { Identity } from '../options/options.ts';
import type { Machine, StoredLicense, StoredSession } from './license-store.ts';

type Without<Command, Field extends PropertyKey> = Command extends unknown ? Omit<Command, Field> : never;

/** A request without the fields of its session. */
export type SeatRequest = Without<
  CheckoutCommand | ConsumeCommand | CheckinCommand | GoodbyeCommand,
  keyof SessionRequest
>;

/** The process that has opened a license. */
export interface Opener {
  /** Its key among the stored sessions. */
  readonly id: string;
  readonly identity: Identity;
  readonly machine: Machine | undefined;
  readonly runtime: Runtime;
}

/**
 * Access to the ledger while one opener has locked the store. It performs the duties that the leader has in a triad.
 */
export class LedgerTransaction {
  readonly ledger: Ledger;
  /** License time. */
  readonly atMs: number;
  /** Replaces the message of `EXPIRED` if the clock may be wrong. */
  readonly #doubt: string | undefined;
  readonly #opener: Opener;
  readonly #sessions: Map<string, StoredSession>;

  constructor(
    ledger: Ledger,
    opener: Opener,
    { markMs, sessions }: Pick<StoredLicense, 'markMs' | 'sessions'>,
    doubt?: string,
  ) {
    this.#doubt = doubt;
    this.ledger = ledger;
    this.atMs = markMs;
    this.#opener = opener;
    this.#sessions = new Map(
      Object.entries(sessions).map(([id, session]) => [id, { ...session, seenMs: Math.min(session.seenMs, markMs) }]),
    );
  }

  /** Throws if the ledger does not run the command. A denial is a reply. */
  apply(command: Without<LedgerCommand, 'at'>): LedgerReply {
    const { reply } = this.ledger.apply(1, encodeCommand({ ...command, at: this.atMs }));
    if (reply.kind === 'rejected' || reply.kind === 'refused') throw new LicError(reply.code, reply.message);
    return reply;
  }

  /**
   * Renews the opener's leases, and ends what has expired. Reclaims the seats of processes that have ended, or have not
   * renewed within their hold.
   */
  upkeep(): void {
    this.apply({ kind: 'tick' });
    for (const [opener, session] of this.#sessions) {
      if (opener === this.#opener.id) session.seenMs = this.atMs;
      const view = this.ledger.session(session.id);
      if (view === undefined) continue;
      const hasEnded = session.processId !== undefined && this.#opener.machine?.hasEnded(session.processId) === true;
      const silentMs = hasEnded ? view.holdMsMax : this.atMs - session.seenMs;
      if (silentMs >= view.holdMsMin) this.apply({ kind: 'reclaim', session: session.id, silentMs });
    }
  }

  /** The opener's grants. */
  grants(): readonly GrantView[] {
    const session = this.#sessions.get(this.#opener.id);
    return session === undefined ? [] : this.ledger.grantsOf(session.id);
  }

  /** Runs a request in the opener's session, which is opened if necessary. */
  request(request: SeatRequest): LedgerReply {
    const session = this.#sessions.get(this.#opener.id) ?? this.#newSession();
    const seq = session.seq + 1;
    session.seq = seq + (request.kind === 'checkout' ? (request.more?.length ?? 0) : 0);
    const epoch = this.ledger.session(session.id)?.epoch ?? 0;
    const { user, host } = this.#opener.identity;
    const opening = seq === 1 ? { opening: { user, host, secretHash: sha256Hex(session.id) } } : {};
    const command = { ...request, ...opening, session: session.id, seq, awaited: seq, attempt: 1, epoch };
    const reply = this.apply(command);
    if (reply.kind !== 'denied') return reply;
    const denial = this.ledger.shownDenial(reply.denial, command);
    return {
      ...reply,
      denial: denial.code === 'EXPIRED' ? { ...denial, message: this.#doubt ?? denial.message } : denial,
    };
  }

  /** Ends the opener's session, if it has one. */
  leave(): void {
    if (this.#sessions.has(this.#opener.id)) this.request({ kind: 'goodbye' });
  }

  /** The sessions that have not ended. */
  sessions(): StoredLicense['sessions'] {
    return Object.fromEntries([...this.#sessions].filter(([, { id }]) => this.ledger.session(id) !== undefined));
  }

  #newSession(): StoredSession {
    const { id, runtime, machine } = this.#opener;
    const session = {
      id: encodeBase64url(runtime.random(16)),
      processId: machine?.processId(),
      seq: 0,
      seenMs: this.atMs,
    };
    this.#sessions.set(id, session);
    return session;
  }
}
