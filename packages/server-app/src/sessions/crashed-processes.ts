import type { Shortage } from '@lic/core/internal';
import { protocolLimits } from '@lic/protocol';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { ClientLink } from '../edge/clients/client-link.ts';
import type { ActiveClock } from './active-clock.ts';
import type { Bindings } from './bindings.ts';
import { decideEarlyReclaim, type EarlyReclaim, type FreedSeats } from './early-reclaim-rules.ts';
import type { HoldTimers } from './hold-timers.ts';
import type { LeaseExtender } from './lease-extender.ts';
import { ProcessQuestions } from './process-questions.ts';
import type { RequestsInFlight } from './requests-in-flight.ts';
import type { SeatAssigner } from './seat-assigner.ts';

interface CrashedProcessesParts extends Pick<MemberContext, 'runtime' | 'ledger'> {
  readonly clock: Pick<ActiveClock, 'now'>;
  readonly bindings: Pick<Bindings, 'has'>;
  readonly holds: Pick<HoldTimers, 'isReclaiming' | 'reclaimEarly'>;
  readonly queue: Pick<SeatAssigner, 'linkBeingServed'>;
  readonly leases: Pick<LeaseExtender, 'isChanging'>;
  readonly inFlight: Pick<RequestsInFlight, 'has'>;
}

/** A session that has lost its connection, with the process that this connection had named. */
interface Disconnected {
  readonly session: string;
  readonly owner: string;
  readonly processId: number;
}

/** One request looks at no more than so many sessions, those that were disconnected last. */
const sessionsExaminedMax = 256;

/** The key of a user on a machine. The value of a machine contains no space. */
const ownerOf = (machine: string, user: string): string => `${machine} ${user}`;

/**
 * Frees the seats of a crashed process for a later process of the same user and machine, which is asked whether the
 * earlier one has ended (guarantee L11 Crashed processes). Processes and budgets are known for one term only.
 */
export class CrashedProcesses {
  readonly questions: ProcessQuestions;
  readonly #parts: CrashedProcessesParts;
  readonly #bySession = new Map<string, Disconnected>();
  readonly #byOwner = new Map<string, Set<Disconnected>>();
  #freed: readonly FreedSeats[] = [];

  constructor(parts: CrashedProcessesParts) {
    this.#parts = parts;
    this.questions = new ProcessQuestions(parts.runtime);
  }

  /** Whether no disconnected session has named its process. */
  get isEmpty(): boolean {
    return this.#bySession.size === 0;
  }

  /** Called when the session's last connection has ended. */
  disconnected(session: string, { process }: ClientLink): void {
    this.forget(session);
    const user = this.#parts.ledger.session(session)?.user;
    if (process === undefined || user === undefined) return;
    const owner = ownerOf(process.machine, user);
    const record = { session, owner, processId: process.id };
    this.#bySession.set(session, record);
    this.#byOwner.set(owner, (this.#byOwner.get(owner) ?? new Set<Disconnected>()).add(record));
  }

  /** Called when the session has ended, or may have another connection. */
  forget(session: string): void {
    const record = this.#bySession.get(session);
    if (record === undefined) return;
    this.#bySession.delete(session);
    const records = this.#byOwner.get(record.owner);
    records?.delete(record);
    if (records?.size === 0) this.#byOwner.delete(record.owner);
  }

  /** Whether a disconnected session has this user, and the machine of this connection. */
  hasPredecessor({ process }: ClientLink, user: string): boolean {
    return process !== undefined && this.#byOwner.has(ownerOf(process.machine, user));
  }

  /**
   * Asks the client about the predecessors that are in its way, and proposes the reclaims of those that have ended.
   * Resolves with whether it has proposed any. Returns undefined if there is nothing to ask.
   */
  free(link: ClientLink, user: string, shortage: Shortage): Promise<boolean> | undefined {
    const { process } = link;
    if (process === undefined || !link.isOpen) return undefined;
    const suspects = [...(this.#byOwner.get(ownerOf(process.machine, user)) ?? [])]
      .slice(-sessionsExaminedMax)
      .filter(({ session, processId }) => processId !== process.id && this.#decide(session, shortage) !== undefined);
    const ids = [...new Set(suspects.map(({ processId }) => processId))].slice(-protocolLimits.processesMax);
    if (ids.length === 0) return undefined;
    return this.questions.ask(link, ids).then((ended) => {
      const crashed = suspects.filter(({ processId }) => ended.includes(processId));
      // The budget may suffice for only one, and the process that has crashed last is the likeliest predecessor.
      return crashed
        .reverse()
        .map((record) => this.#reclaim(record, shortage))
        .includes(true);
    });
  }

  stop(): void {
    this.questions.stop();
  }

  #reclaim(record: Disconnected, shortage: Shortage): boolean {
    const { session } = record;
    const decision = this.#isUnchanged(record) ? this.#decide(session, shortage) : undefined;
    if (decision === undefined) return false;
    this.#freed = this.#freed.concat(decision.freed);
    this.#parts.holds.reclaimEarly(session, decision.holdMs);
    return true;
  }

  /** Whether the session still has the same process, and no command in flight could change what its reclaim ends. */
  #isUnchanged(record: Disconnected): boolean {
    const { bindings, holds, queue, leases, inFlight } = this.#parts;
    const { session } = record;
    if (this.#bySession.get(session) !== record || bindings.has(session)) return false;
    const isServed = inFlight.has(session) || queue.linkBeingServed(session) !== undefined;
    return !isServed && !holds.isReclaiming(session) && !leases.isChanging;
  }

  #decide(session: string, shortage: Shortage): EarlyReclaim | undefined {
    const nowMs = this.#parts.clock.now();
    this.#freed = this.#freed.filter(({ untilMs }) => untilMs > nowMs);
    return decideEarlyReclaim(this.#parts.ledger.holdingsOf(session, shortage), this.#freed, nowMs);
  }
}
