import {
  type CheckinCommand,
  type CheckoutCommand,
  type ConsumeCommand,
  compareVersions,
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
import type { Holder, LedgerRecord, Machine, StoredSession } from './license-store.ts';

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
  /** The license's first use is its first grant or consumption, not its first transaction. */
  readonly startsAtGrant?: boolean;
}

type Holders = Readonly<Record<string, Holder>>;

/** The hold of the default lease, which the clients of other languages have, ms. */
const holdMs = 73_000;

/** A time after the mark stems from a leap of the clock that was undone. */
const seenBy = <Seen extends { seenMs: number }>(
  markMs: number,
  all: Readonly<Record<string, Seen>>,
): Map<string, Seen> =>
  new Map(Object.entries(all).map(([id, one]) => [id, { ...one, seenMs: Math.min(one.seenMs, markMs) }]));

/**
 * Access to the ledger while one opener has locked the store. It performs the duties that the leader has in a triad.
 */
export class LedgerTransaction {
  readonly ledger: Ledger;
  /** License time. */
  readonly atMs: number;
  hasGranted = false;
  /** Replaces the message of `EXPIRED` if the clock may be wrong. */
  readonly #doubt: string | undefined;
  readonly #opener: Opener;
  readonly #sessions: Map<string, StoredSession>;
  readonly #holders: Map<string, Holder>;

  constructor(
    ledger: Ledger,
    opener: Opener,
    { markMs, sessions, holders }: Pick<LedgerRecord, 'markMs' | 'sessions'> & { readonly holders: Holders },
    doubt?: string,
  ) {
    this.#doubt = doubt;
    this.ledger = ledger;
    this.atMs = markMs;
    this.#opener = opener;
    this.#sessions = seenBy(markMs, sessions);
    this.#holders = seenBy(markMs, holders);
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
      // A client of another language can't change the ledger, so it reclaims seats by removing their holder.
      const isRemoved = session.isHolder && !this.#holders.has(opener);
      const silentMs = isRemoved || this.#hasEnded(session) ? view.holdMsMax : this.atMs - session.seenMs;
      if (silentMs >= view.holdMsMin) this.apply({ kind: 'reclaim', session: session.id, silentMs });
    }
    for (const [id, holder] of this.#holders) {
      const isGone = holder.inLedger
        ? this.grants(id).length === 0
        : this.#hasEnded(holder) || this.atMs - holder.seenMs >= holdMs;
      if (isGone) this.#holders.delete(id);
    }
  }

  /** An opener's grants. */
  grants(opener = this.#opener.id): readonly GrantView[] {
    const session = this.#sessions.get(opener);
    return session === undefined ? [] : this.ledger.grantsOf(session.id);
  }

  /** Runs a request in the opener's session, which is opened if necessary. */
  request(request: SeatRequest): LedgerReply {
    const standIns = request.kind === 'checkout' ? this.#occupyOthersSeats() : [];
    const reply = this.#run(request, this.#opener);
    for (const id of standIns) this.leave(id);
    this.hasGranted ||= reply.kind === 'granted' || reply.kind === 'consumed';
    return reply;
  }

  /** Checks out the seats of other languages' holders, so that the ledger counts them. Returns the sessions' keys. */
  #occupyOthersSeats(): Iterable<string> {
    const ids = new Set<string>();
    const taken = [...this.#holders.values()]
      .flatMap((holder) => (holder.inLedger ? [] : holder.seats.map((seats) => ({ ...seats, holder }))))
      // Otherwise seats of a suite would join their user's share in a higher version.
      .sort((a, b) => compareVersions(a.version, b.version));
    for (const { feature, version, count, holder } of taken) {
      // A feature's own seats must not join their user's share of a suite, so they are taken from another host.
      const isSuite = this.ledger.license()?.features.some(({ name, suite }) => name === feature && suite);
      const identity = { user: holder.user, host: isSuite ? holder.host : 'this machine' };
      const id = JSON.stringify(identity);
      ids.add(id);
      const seats = { feature, version, count, countMin: 1, releasedAt: '1970-01-01' };
      this.#run({ kind: 'checkout', ...seats }, { id, identity });
    }
    return ids;
  }

  #run(request: SeatRequest, { id, identity }: Pick<Opener, 'id' | 'identity'>): LedgerReply {
    const session = this.#openSession(id) ?? this.#newSession(id);
    const seq = session.seq + 1;
    session.seq = seq + (request.kind === 'checkout' ? (request.more?.length ?? 0) : 0);
    const epoch = this.ledger.session(session.id)?.epoch ?? 0;
    const { user, host } = identity;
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

  /** Ends an opener's session, if it has one. */
  leave(id = this.#opener.id): void {
    if (this.#openSession(id)) this.#run({ kind: 'goodbye' }, { ...this.#opener, id });
  }

  /** The sessions that have not ended, and the clients that have seats. */
  records(): Pick<LedgerRecord, 'sessions'> & { readonly holders: Holders } {
    const { id, identity, machine } = this.#opener;
    const seats = this.grants().map(({ takes, feature, version, count }) => takes ?? { feature, version, count });
    const own = { processId: machine?.processId(), user: identity.user, host: identity.host, seenMs: this.atMs };
    if (seats.length === 0) this.#holders.delete(id);
    else this.#holders.set(id, { ...own, seats, inLedger: true });
    const sessions = [...this.#sessions]
      .filter(([key]) => this.#openSession(key))
      .map(([key, session]) => [key, { ...session, isHolder: this.#holders.has(key) }] as const);
    return { sessions: Object.fromEntries(sessions), holders: Object.fromEntries(this.#holders) };
  }

  #hasEnded({ processId }: Pick<Holder, 'processId'>): boolean {
    return processId !== undefined && this.#opener.machine?.hasEnded(processId) === true;
  }

  #openSession(id: string): StoredSession | undefined {
    const session = this.#sessions.get(id);
    return session && this.ledger.session(session.id) && session;
  }

  #newSession(id: string): StoredSession {
    const { runtime, machine } = this.#opener;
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
