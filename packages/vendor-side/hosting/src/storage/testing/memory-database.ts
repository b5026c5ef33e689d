import { LicError } from '@lic/interfaces';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import type { SeededRandom, VirtualRuntime, VirtualWorld } from '@lic/testkit';
import type { AnswerDelay } from '@lic/testkit/internal';
import type { SharedStore } from '../shared/shared-store.ts';
import { memoryStore, type PlantedFault, type Statement } from './memory-store.ts';
import { MemoryTables } from './memory-tables.ts';

/** The time after which a call without an answer fails, ms. */
const callMsMax = 15_000;

/** A transaction that waits for its commit. */
interface Commit {
  readonly dueAtMs: number;
  readonly apply: () => void;
}

/**
 * A model of a PostgreSQL cluster on virtual time. Commits are made in the order in which their transactions began, and
 * nobody sees a change before that. Each process gets a {@link SharedStore} from {@link MemoryDatabase.connect}.
 */
export class MemoryDatabase {
  /** The committed data of the primary. */
  tables: MemoryTables;
  /** The longest way between a process and the database, ms. */
  latencyMsMax = 2;
  /** The duration of a commit, ms. */
  commitMs = 2;
  /** The database's clock minus true time, ms. */
  clockOffsetMs = 0;
  /** The share of the statements that find no room. On a full disk, some rows still fit into their table's pages. */
  noRoomChance = 0;
  /** How often each method of the stores was called. */
  readonly calls = new Map<keyof SharedStore, number>();
  readonly #world: VirtualWorld;
  readonly #random: SeededRandom;
  readonly #plantedFault: PlantedFault | undefined;
  readonly #cutUntilMs = new Map<VirtualRuntime, number>();
  #commits: Commit[] = [];
  #standbyBackAtMs = 0;
  #primaryBackAtMs = 0;
  /** A former primary, and the processes that still reach it. */
  #deposed:
    | { readonly tables: MemoryTables; readonly users: readonly VirtualRuntime[]; readonly untilMs: number }
    | undefined;

  constructor(world: VirtualWorld, plantedFault?: PlantedFault) {
    this.#world = world;
    this.#random = world.random.fork('memory database');
    this.#plantedFault = plantedFault;
    this.tables = new MemoryTables(this.now());
  }

  now(): number {
    return Math.floor(virtualEpochMs + this.#world.nowMs + this.clockOffsetMs);
  }

  /**
   * The store of one process. Its answers wait while the process is paused. With `delay`, a test fails if it ends while
   * a write is pending. Confirmations don't count, because a process sends them all the time.
   */
  connect(runtime: VirtualRuntime, delay?: AnswerDelay): SharedStore {
    const store = memoryStore((statement) => this.#call(runtime, statement), this.#plantedFault);
    delay?.watches(store, 'take', 'write', 'swapDocument', 'pruneFiles');
    delay?.watches(store, 'reportLoss', 'declareRestore', 'raiseLedgerVersion');
    return store;
  }

  /** Holds all packets between a process and the database. They arrive afterwards, some even if their call has failed. */
  cutOff(runtime: VirtualRuntime, forMs: number): void {
    this.#cutUntilMs.set(runtime, this.#world.nowMs + forMs);
  }

  /** Kills the synchronous standby. Commits wait until another has replaced it, even if their calls fail meanwhile. */
  killStandby(replacedAfterMs: number): void {
    this.#standbyBackAtMs = this.#world.nowMs + replacedAfterMs;
    this.#world.schedule(replacedAfterMs, () => this.#commitDue());
  }

  /** Kills the primary. Nobody gets an answer until a standby is promoted. */
  killPrimary(promotedAfterMs: number): void {
    // The standby has received the first few of the waiting commits, and their callers never learn it.
    const received = this.#commits.slice(0, this.#random.between(0, this.#commits.length));
    this.#commits = [];
    this.#primaryBackAtMs = this.#world.nowMs + promotedAfterMs;
    for (const { apply } of received) apply();
  }

  /** Promotes a standby while some processes go on using the old primary. It answers reads, and commits nothing. */
  deposePrimary(users: readonly VirtualRuntime[], forMs: number): void {
    this.#deposed = { tables: this.tables.copy(), users, untilMs: this.#world.nowMs + forMs };
    this.killPrimary(1);
  }

  /**
   * Goes back to a copy of {@link MemoryDatabase.tables}, as a restore does, or the promotion of a standby that lags.
   */
  goBackTo(older: MemoryTables, downForMs = 1): void {
    this.killPrimary(downForMs);
    this.tables = older.copy();
  }

  #call<Result>(runtime: VirtualRuntime, statement: Statement<Result>): Promise<Result> {
    this.calls.set(statement.method, (this.calls.get(statement.method) ?? 0) + 1);
    return new Promise((resolve, reject) => {
      if (!runtime.isAlive) return;
      const sentAtMs = this.#world.nowMs;
      const limit = runtime.setTimer(callMsMax, () =>
        reject(new LicError('STORE_FAILED', 'The database has not answered in time.', { retryable: true })),
      );
      const reply = (settle: () => void): void =>
        this.#travel(runtime, () =>
          runtime.deliver(() => {
            limit.cancel();
            settle();
          }),
        );
      this.#travel(runtime, () => {
        const isGivenUp = this.#world.nowMs - sentAtMs > callMsMax;
        if (isGivenUp && !this.#random.chance(0.3)) return;
        if (this.#lacksRoomFor(statement))
          reply(() => reject(new LicError('STORE_FULL', "The database's disk is full.", { retryable: true })));
        else this.#execute(runtime, statement, (result) => reply(() => resolve(result)));
      });
    });
  }

  #lacksRoomFor({ needsRoom }: Statement<unknown>): boolean {
    return needsRoom === true && !this.#isDown && this.noRoomChance > 0 && this.#random.chance(this.noRoomChance);
  }

  #travel(runtime: VirtualRuntime, arrive: () => void): void {
    const heldMs = Math.max(0, (this.#cutUntilMs.get(runtime) ?? 0) - this.#world.nowMs);
    this.#world.schedule(heldMs + this.#random.float() * this.latencyMsMax, arrive);
  }

  #execute<Result>(runtime: VirtualRuntime, statement: Statement<Result>, answer: (result: Result) => void): void {
    const deposed = this.#deposed;
    if (deposed !== undefined && this.#world.nowMs < deposed.untilMs && deposed.users.includes(runtime)) {
      if (!statement.awaitsCommit) answer(statement.begin(deposed.tables, this.now())());
      return;
    }
    if (this.#isDown) return;
    const finish = statement.begin(this.tables, this.now());
    if (!statement.awaitsCommit) {
      answer(finish());
      return;
    }
    const apply = (): void => {
      const result = finish();
      if (!this.#isDown) answer(result);
    };
    const dueAtMs = this.#world.nowMs + this.commitMs;
    this.#commits.push({ dueAtMs, apply });
    this.#world.schedule(this.commitMs, () => this.#commitDue());
  }

  get #isDown(): boolean {
    return this.#world.nowMs < this.#primaryBackAtMs;
  }

  #commitDue(): void {
    const { nowMs } = this.#world;
    if (nowMs < this.#standbyBackAtMs) return;
    while (this.#commits[0] !== undefined && this.#commits[0].dueAtMs <= nowMs) this.#commits.shift()?.apply();
  }
}
