import type { Holding, Shortage } from '@lic/core/internal/ledger';
import { protocolLimits } from '@lic/protocol/internal';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import type { ActiveClock } from '../holds/active-clock.ts';
import type { HoldTimers } from '../holds/hold-timers.ts';
import type { LeaseExtender } from '../holds/lease-extender.ts';
import type { SeatAssigner } from '../queue/seat-assigner.ts';
import type { RequestsInFlight } from '../table/requests-in-flight.ts';
import type { DisconnectedProcess } from '../table/session-record.ts';
import type { SessionTable } from '../table/session-table.ts';
import { decideEarlyReclaim, type EarlyReclaim } from './early-reclaim-rules.ts';
import { PoolBudgets, type PoolBudgetsParts } from './pool-budgets.ts';
import { ProcessQuestions } from './process-questions.ts';

interface CrashedProcessesParts extends Pick<MemberContext, 'runtime' | 'ledger'>, Pick<PoolBudgetsParts, 'stayAwake'> {
  readonly activeClock: Pick<ActiveClock, 'now'>;
  readonly table: Pick<SessionTable, 'hasDisconnectedProcesses' | 'disconnectedProcessesOf' | 'isStillDisconnected'>;
  readonly holds: Pick<HoldTimers, 'isReclaiming' | 'reclaimEarly'>;
  readonly queue: Pick<SeatAssigner, 'linkBeingServed'>;
  readonly leases: Pick<LeaseExtender, 'isChanging'>;
  readonly inFlight: Pick<RequestsInFlight, 'has'>;
}

type Item = Shortage['items'][number];
type CountedItem = Item & { readonly count: number };

/** What a request wants of its predecessors. */
interface Demand {
  readonly shortage: Shortage;
  /** The seats of each item that no reclaim has freed yet. It is empty if the request needs none. */
  readonly missing: Map<Item, number>;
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
  readonly #budgets: PoolBudgets;
  /** The predecessors that each connection was asked about. */
  readonly #asked = new WeakMap<ClientLink, WeakSet<DisconnectedProcess>>();

  constructor(parts: CrashedProcessesParts) {
    this.#parts = parts;
    this.#budgets = new PoolBudgets(parts);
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
  free(
    link: ClientLink,
    user: string,
    items: readonly CountedItem[],
    shortage: Shortage,
  ): Promise<boolean> | undefined {
    const missing = new Map(items.map((item) => [item, item.count]));
    return this.#askAndReclaim(link, this.#predecessorsOf(link, user).slice(-sessionsExaminedMax), {
      shortage,
      missing,
    });
  }

  /**
   * Does the same for a request that finds free seats, so that its predecessors keep none from others. The question is
   * sent before this returns, because a product may begin to compute as soon as it has its grant.
   */
  freeUnneeded(link: ClientLink, user: string, items: readonly Item[]): void {
    const asked = this.#asked.get(link);
    // Grants have no rate limit as denials do, so each looks at fewer sessions.
    const newest = this.#predecessorsOf(link, user).slice(-protocolLimits.processesMax);
    const unasked = newest.filter((predecessor) => asked?.has(predecessor) !== true);
    void this.#askAndReclaim(link, unasked, { shortage: { items, isLimit: false }, missing: new Map() });
  }

  stop(): void {
    this.questions.stop();
    this.#budgets.stop();
  }

  #predecessorsOf({ process, isOpen }: ClientLink, user: string): readonly DisconnectedProcess[] {
    if (process === undefined || !isOpen) return [];
    const disconnected = this.#parts.table.disconnectedProcessesOf(process.machine, user) ?? [];
    return [...disconnected].filter(({ processId }) => processId !== process.id);
  }

  #askAndReclaim(
    link: ClientLink,
    predecessors: readonly DisconnectedProcess[],
    demand: Demand,
  ): Promise<boolean> | undefined {
    const suspects = predecessors.filter(({ session }) => this.#decide(session, demand) !== undefined);
    const ids = [...new Set(suspects.map(({ processId }) => processId))].slice(-protocolLimits.processesMax);
    if (ids.length === 0) return undefined;
    const asked = this.#asked.get(link) ?? new WeakSet();
    this.#asked.set(link, asked);
    for (const suspect of suspects) if (ids.includes(suspect.processId)) asked.add(suspect);
    return this.questions.ask(link, ids).then((ended) => {
      const crashed = suspects.filter(({ processId }) => ended.includes(processId));
      // The budget may suffice for only one, and the process that has crashed last is the likeliest predecessor.
      return crashed
        .reverse()
        .map((predecessor) => this.#reclaim(predecessor, demand))
        .includes(true);
    });
  }

  #reclaim(process: DisconnectedProcess, demand: Demand): boolean {
    const { session } = process;
    const decision = this.#isUnchanged(process) ? this.#decide(session, demand) : undefined;
    if (decision === undefined) return false;
    for (const [item, count] of demand.missing) {
      const inTheWay = this.#inTheWay(session, { ...demand.shortage, items: [item] });
      const ending = inTheWay.filter(({ holdMs }) => holdMs <= decision.holdMs);
      const freed = ending.reduce((sum, { taken }) => sum + (taken?.seats ?? 0), 0);
      if (freed >= count) demand.missing.delete(item);
      else demand.missing.set(item, count - freed);
    }
    this.#budgets.spend(decision.expenses);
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

  #decide(session: string, { shortage, missing }: Demand): EarlyReclaim | undefined {
    const needed = this.#inTheWay(session, { ...shortage, items: [...missing.keys()] });
    const neededHoldMs = Math.max(0, ...needed.map(({ holdMs }) => holdMs));
    return decideEarlyReclaim(this.#parts.ledger.holdingsOf(session, shortage), neededHoldMs, this.#budgets);
  }

  #inTheWay(session: string, shortage: Shortage): readonly Holding[] {
    return this.#parts.ledger.holdingsOf(session, shortage).filter(({ isInTheWay }) => isInTheWay);
  }
}
