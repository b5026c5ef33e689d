import type { Shortage } from '@lic/core/internal';
import { protocolLimits } from '@lic/protocol';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import type { ActiveClock } from '../holds/active-clock.ts';
import type { HoldTimers } from '../holds/hold-timers.ts';
import type { LeaseExtender } from '../holds/lease-extender.ts';
import type { SeatAssigner } from '../queue/seat-assigner.ts';
import type { RequestsInFlight } from '../table/requests-in-flight.ts';
import type { DisconnectedProcess } from '../table/session-record.ts';
import type { SessionTable } from '../table/session-table.ts';
import { decideEarlyReclaim, type EarlyReclaim, type FreedSeats } from './early-reclaim-rules.ts';
import { ProcessQuestions } from './process-questions.ts';

interface CrashedProcessesParts extends Pick<MemberContext, 'runtime' | 'ledger'> {
  readonly clock: Pick<ActiveClock, 'now'>;
  readonly table: Pick<SessionTable, 'hasDisconnectedProcesses' | 'disconnectedProcessesOf' | 'isStillDisconnected'>;
  readonly holds: Pick<HoldTimers, 'isReclaiming' | 'reclaimEarly'>;
  readonly queue: Pick<SeatAssigner, 'linkBeingServed'>;
  readonly leases: Pick<LeaseExtender, 'isChanging'>;
  readonly inFlight: Pick<RequestsInFlight, 'has'>;
}

/** One request looks at no more than so many sessions, those that were disconnected last. */
const sessionsExaminedMax = 256;

/**
 * Frees the seats of a crashed process for a later process of the same user and machine, which is asked whether the
 * earlier one has ended (guarantee L11 Crashed processes). Processes and budgets are known for one term only.
 */
export class CrashedProcesses {
  readonly questions: ProcessQuestions;
  readonly #parts: CrashedProcessesParts;
  #freed: readonly FreedSeats[] = [];

  constructor(parts: CrashedProcessesParts) {
    this.#parts = parts;
    this.questions = new ProcessQuestions(parts.runtime);
  }

  /** Whether no disconnected session has named its process. */
  get isEmpty(): boolean {
    return !this.#parts.table.hasDisconnectedProcesses;
  }

  /** Whether a disconnected session has this user, and the machine of this connection. */
  hasPredecessor({ process }: ClientLink, user: string): boolean {
    return process !== undefined && this.#parts.table.disconnectedProcessesOf(process.machine, user) !== undefined;
  }

  /**
   * Asks the client about the predecessors that are in its way, and proposes the reclaims of those that have ended.
   * Resolves with whether it has proposed any. Returns undefined if there is nothing to ask.
   */
  free(link: ClientLink, user: string, shortage: Shortage): Promise<boolean> | undefined {
    const { process } = link;
    if (process === undefined || !link.isOpen) return undefined;
    const suspects = [...(this.#parts.table.disconnectedProcessesOf(process.machine, user) ?? [])]
      .slice(-sessionsExaminedMax)
      .filter(({ session, processId }) => processId !== process.id && this.#decide(session, shortage) !== undefined);
    const ids = [...new Set(suspects.map(({ processId }) => processId))].slice(-protocolLimits.processesMax);
    if (ids.length === 0) return undefined;
    return this.questions.ask(link, ids).then((ended) => {
      const crashed = suspects.filter(({ processId }) => ended.includes(processId));
      // The budget may suffice for only one, and the process that has crashed last is the likeliest predecessor.
      return crashed
        .reverse()
        .map((predecessor) => this.#reclaim(predecessor, shortage))
        .includes(true);
    });
  }

  stop(): void {
    this.questions.stop();
  }

  #reclaim(process: DisconnectedProcess, shortage: Shortage): boolean {
    const { session } = process;
    const decision = this.#isUnchanged(process) ? this.#decide(session, shortage) : undefined;
    if (decision === undefined) return false;
    this.#freed = this.#freed.concat(decision.freed);
    this.#parts.holds.reclaimEarly(session, decision.holdMs);
    return true;
  }

  /** Whether the session still has the same process, and no command in flight could change what its reclaim ends. */
  #isUnchanged(process: DisconnectedProcess): boolean {
    const { table, holds, queue, leases, inFlight } = this.#parts;
    const { session } = process;
    if (!table.isStillDisconnected(process)) return false;
    const isServed = inFlight.has(session) || queue.linkBeingServed(session) !== undefined;
    return !isServed && !holds.isReclaiming(session) && !leases.isChanging;
  }

  #decide(session: string, shortage: Shortage): EarlyReclaim | undefined {
    const nowMs = this.#parts.clock.now();
    this.#freed = this.#freed.filter(({ untilMs }) => untilMs > nowMs);
    return decideEarlyReclaim(this.#parts.ledger.holdingsOf(session, shortage), this.#freed, nowMs);
  }
}
