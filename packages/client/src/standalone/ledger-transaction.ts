import {
  type CheckoutCommand,
  compareVersions,
  type GrantView,
  type Ledger,
  type LedgerCommand,
  type LedgerReply,
  type SeatsTaken,
  sha256Hex,
} from '@lic/core';
import { encodeBase64url } from '@lic/core/internal';
import {
  type CheckinCommand,
  type ConsumeCommand,
  encodeCommand,
  type GoodbyeCommand,
  refusalError,
  type SessionRequest,
} from '@lic/core/internal/ledger';
import type { Runtime } from '@lic/interfaces';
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
  /** The opener's key among the stored sessions. */
  readonly id: string;
  readonly identity: Identity;
  readonly machine: Machine | undefined;
  readonly runtime: Runtime;
}

/** A seat that the product holds. */
export interface HeldSeat {
  /** The seat's grant in the last transaction. */
  readonly view: GrantView;
}

/** The pool and the seats that a grant takes. */
export const poolOf = ({ takes, feature, version, count }: GrantView): SeatsTaken =>
  takes ?? { feature, version, count };

/** The grants that a request has made. */
export const grantsIn = (reply: LedgerReply | undefined): readonly GrantView[] =>
  reply?.kind === 'granted' ? [reply.grant, ...(reply.more ?? [])] : [];

const areSameSeats = (a: SeatsTaken, b: SeatsTaken): boolean =>
  a.feature === b.feature && a.version === b.version && a.count === b.count;

/** Subtracts `taken` from `seats`: each entry of `taken` removes one equal entry. */
function without(seats: readonly SeatsTaken[], taken: readonly SeatsTaken[]): readonly SeatsTaken[] {
  const left = [...seats];
  for (const seat of taken) {
    const at = left.findIndex((one) => areSameSeats(one, seat));
    if (at >= 0) left.splice(at, 1);
  }
  return left;
}

/** The release date with which seats granted earlier are taken again. Every maintenance period covers it. */
const releasedAt = '1970-01-01';

/** The most silent holders that a store keeps. The exit of a holder in another container can't be detected. */
export const silentHoldersMax = 64;

type Holders = Readonly<Record<string, Holder>>;

/** The reclaim timeout for clients in other languages, which always have the default lease, ms. */
const holdMs = 73_000;

/** Caps each `seenMs` at `markMs`. A later time comes from a clock jump that has since been undone. */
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
  /** The other holders that have not renewed within their hold, the last seen first. `upkeep` finds them. */
  silent: readonly string[] = [];
  readonly #opener: Opener;
  readonly #sessions: Map<string, StoredSession>;
  readonly #holders: Map<string, Holder>;

  constructor(
    ledger: Ledger,
    opener: Opener,
    { atMs, sessions, holders }: Pick<LedgerRecord, 'sessions'> & { readonly atMs: number; readonly holders: Holders },
  ) {
    this.ledger = ledger;
    this.atMs = atMs;
    this.#opener = opener;
    this.#sessions = seenBy(atMs, sessions);
    this.#holders = seenBy(atMs, holders);
  }

  /** Applies a command. Throws if the ledger rejects or refuses it, but returns a denial as a reply. */
  apply(command: Without<LedgerCommand, 'at'>): LedgerReply {
    const { reply } = this.ledger.apply(1, encodeCommand({ ...command, at: this.atMs }));
    if (reply.kind === 'rejected' || reply.kind === 'refused') throw refusalError(reply);
    return reply;
  }

  /** Ends what has expired, frees the seats of processes that have ended, and finds the silent holders. */
  upkeep(): void {
    this.apply({ kind: 'tick' });
    // A full disk may have missed a checkin. The holder's list counts, and its client takes those grants again.
    for (const [id, { seats }] of this.#holders)
      if (id !== this.#opener.id && without(this.#grants(id).map(poolOf), seats).length > 0) this.#endGrants(id);
    const silent: { readonly id: string; readonly seenMs: number }[] = [];
    for (const [id, { processId, seenMs }] of new Map<string, StoredSession | Holder>([
      ...this.#sessions,
      ...this.#holders,
    ])) {
      const session = this.#sessions.get(id);
      const view = session && this.ledger.session(session.id);
      // A client of another language can't change the ledger, so it reclaims seats by removing their holder.
      const isRemoved = session?.isHolder === true && !this.#holders.has(id);
      if (isRemoved || (processId !== undefined && this.#opener.machine?.hasEnded(processId))) this.#remove(id);
      else if (id === this.#opener.id || this.atMs - seenMs < (view?.holdMsMin ?? holdMs)) continue;
      else if (this.#holders.has(id) || this.#grants(id).length > 0) silent.push({ id, seenMs });
      else this.#remove(id);
    }
    const ids = silent.sort((a, b) => b.seenMs - a.seenMs).map(({ id }) => id);
    for (const id of ids.splice(silentHoldersMax)) this.evict(id);
    this.silent = ids;
  }

  /** Frees those seats of a silent holder whose hold has passed. */
  evict(id: string): void {
    const [session, holder] = [this.#openSession(id), this.#holders.get(id)];
    if (session) this.apply({ kind: 'reclaim', session: session.id, silentMs: this.atMs - session.seenMs });
    const seats = this.#grants(id).map(poolOf);
    if (holder && seats.length > 0) this.#holders.set(id, { ...holder, seats });
    else this.#holders.delete(id);
  }

  /**
   * Makes the opener's grants match the seats that its product holds. A seat whose grant is gone, as after a change of
   * the store or the edition, is taken again if there is room. Returns each seat's grant, or why the seat ends.
   */
  renew(held: readonly HeldSeat[]): readonly (GrantView | 'expired' | 'reclaimed')[] {
    const grants = this.#grants(this.#opener.id);
    const kept = held.map(({ view }) =>
      grants.find((one) => one.id === view.id && one.ending === undefined && areSameSeats(one, view)),
    );
    for (const grant of grants) if (!kept.includes(grant)) this.request({ kind: 'checkin', grant: grant.id });
    return held.map(({ view }, at) => kept[at] ?? this.#takeAgain(view));
  }

  /** Runs a request in the opener's session, which is opened if necessary. */
  request(request: SeatRequest): LedgerReply {
    const standIns = request.kind === 'checkout' ? this.#occupyOthersSeats() : [];
    const reply = this.#run(request, this.#opener);
    for (const id of standIns) this.#leave(id);
    return reply;
  }

  #takeAgain(view: GrantView): GrantView | 'expired' | 'reclaimed' {
    const { feature, version, count } = view;
    const request = { kind: 'checkout', feature, version, count, releasedAt } as const;
    const holder = this.#holders.get(this.#opener.id);
    const reply = holder === undefined ? this.request(request) : this.#takeAsHolder(request, holder, poolOf(view));
    return grantsIn(reply)[0] ?? (reply.kind === 'denied' && reply.denial.code === 'EXPIRED' ? 'expired' : 'reclaimed');
  }

  /** Takes a seat again for an opener whose holder is still in the store. */
  #takeAsHolder(request: SeatRequest, holder: Holder, seats: SeatsTaken): LedgerReply {
    // As long as the holder was in the store, the other clients have left room for it.
    const reply = this.#run(request, this.#opener);
    const isFull = reply.kind === 'denied' && reply.denial.code === 'NO_SEATS';
    const isListed = this.#seatsOutsideLedger(this.#opener.id, holder).some((one) => areSameSeats(one, seats));
    if (!isFull || !isListed) return reply;
    // The holder comes from this process's memory, so the others could not see it, and have filled the pool. All keep
    // their seats, but the ledger can't hold that many. The other holders stay, and take their grants again in turn.
    for (const id of this.#holders.keys()) if (id !== this.#opener.id) this.#endGrants(id);
    return this.#run(request, this.#opener);
  }

  #grants(id: string): readonly GrantView[] {
    const session = this.#sessions.get(id);
    return session === undefined ? [] : this.ledger.grantsOf(session.id);
  }

  #remove(id: string): void {
    this.#endGrants(id);
    this.#holders.delete(id);
  }

  #endGrants(id: string): void {
    const session = this.#sessions.get(id);
    const view = session && this.ledger.session(session.id);
    if (view) this.apply({ kind: 'reclaim', session: session.id, silentMs: view.holdMsMax });
  }

  /** A holder's seats that have no grant: those of other languages, and those that another edition has ended. */
  #seatsOutsideLedger(id: string, { seats }: Holder): readonly SeatsTaken[] {
    const granted = this.#grants(id).flatMap((grant) => (grant.ending === undefined ? [poolOf(grant)] : []));
    return without(seats, granted);
  }

  /** Checks out the other holders' seats that the ledger lacks, so that it counts them. Returns the sessions' keys. */
  #occupyOthersSeats(): Iterable<string> {
    const ids = new Set<string>();
    const taken = [...this.#holders]
      .filter(([id]) => id !== this.#opener.id)
      .flatMap(([id, holder]) => this.#seatsOutsideLedger(id, holder).map((seats) => ({ ...seats, holder })))
      // Otherwise seats of a suite would join their user's share in a higher version.
      .sort((a, b) => compareVersions(a.version, b.version));
    for (const { feature, version, count, holder } of taken) {
      // A feature's own seats must not join their user's share of a suite, so they are taken from another host.
      const isSuite = this.ledger.license()?.features.some(({ name, suite }) => name === feature && suite);
      const identity = { user: holder.user, host: isSuite ? holder.host : 'this machine' };
      const id = JSON.stringify(identity);
      ids.add(id);
      const seats = { feature, version, count, countMin: 1, releasedAt };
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
    return reply.kind === 'denied' ? { ...reply, denial: this.ledger.shownDenial(reply.denial, command) } : reply;
  }

  #leave(id: string): void {
    if (this.#openSession(id)) this.#run({ kind: 'goodbye' }, { ...this.#opener, id });
  }

  /** Renews the opener's leases. Returns the sessions that have not ended, and the clients that have seats. */
  finish(): Pick<LedgerRecord, 'sessions'> & { readonly holders: Holders } {
    const { id, identity, machine } = this.#opener;
    const ownSession = this.#sessions.get(id);
    if (ownSession) ownSession.seenMs = this.atMs;
    const seats = this.#grants(id).map(poolOf);
    const own = { processId: machine?.processId(), user: identity.user, host: identity.host, seenMs: this.atMs };
    if (seats.length === 0) this.#holders.delete(id);
    else this.#holders.set(id, { ...own, seats, inLedger: true });
    const sessions = [...this.#sessions]
      .filter(([key]) => this.#openSession(key))
      .map(([key, session]) => [key, { ...session, isHolder: this.#holders.has(key) }] as const);
    return { sessions: Object.fromEntries(sessions), holders: Object.fromEntries(this.#holders) };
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
