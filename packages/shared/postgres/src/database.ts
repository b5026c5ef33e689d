import { AsyncLocalStorage } from 'node:async_hooks';
import type { Runtime, Timer } from '@lic/interfaces';
import { runtime as systemRuntime } from '@lic/runtime';
import { Connections } from './connections.ts';
import { Fault } from './faults.ts';
import type { Comparison, Guard } from './guard.ts';
import { connectionWaitMs, type Pools } from './pools.ts';
import type { Settings } from './settings.ts';
import { writeOnce } from './single-write.ts';
import { queryOf, type Statement, selectRun, type Value } from './statements.ts';
import { Transaction } from './transaction.ts';

/** Options of {@link Database}. */
export interface DatabaseOptions {
  /** The memory of how far the data had come. */
  readonly guard: Guard;
  /** Converts a fault into the error that callers get. */
  readonly errorOf: (fault: Fault) => Error;
  /** The clock for `transactionMsMax`. The connections always use the platform's. */
  readonly runtime: Runtime;
  /** How long a transaction waits for its turn and its locks. At most a minute. */
  readonly waitMs: number;
  /** After how many milliseconds a frozen or vanished process loses its locks. */
  readonly idleMs: number;
  /** No transaction commits later than this after it has begun. */
  readonly transactionMsMax: number;
}

/** Options of {@link Database.transaction}. */
export interface TransactionOptions {
  /** Whether the transaction only reads, from one snapshot. Default: it may write, at `READ COMMITTED`. */
  readonly isReadOnly?: boolean;
  /**
   * A queue that starts the transaction in its turn. The time in it counts as waiting. Default: it starts immediately.
   */
  readonly inTurn?: <Result>(start: () => Promise<Result>) => Promise<Result>;
}

/** The transaction that the calls of one callback join. */
interface Scope {
  readonly transaction: Transaction;
  /** A transaction with one snapshot is compared with what the process knew before that snapshot. */
  readonly comparison: Comparison | undefined;
  isOver: boolean;
}

/** Runs statements on the primary. Those that a transaction's callback makes, however indirectly, join it. */
export class Database {
  /** The database's URL, without a password. */
  readonly name: string;
  readonly #options: DatabaseOptions;
  readonly #connections: Connections;
  readonly #scope = new AsyncLocalStorage<Scope>();
  readonly #unfinished = new Set<Promise<unknown>>();

  constructor(settings: Settings, options: DatabaseOptions) {
    this.name = settings.name;
    this.#options = options;
    this.#connections = new Connections(settings, options.guard);
  }

  /** Whether the caller runs in a transaction. */
  get isInTransaction(): boolean {
    return this.#current !== undefined;
  }

  /** The timeline of the server that runs the caller's transaction, if the role may read it. */
  get timeline(): number | undefined {
    return this.#current?.pools.server.timeline?.number;
  }

  /**
   * Runs a statement, without the guard. Outside a transaction it must only read, since it may be repeated. In a
   * transaction, statements run in the order of the calls, and those that are not awaited one by one share a round trip.
   */
  query<Row extends object>(text: string, ...values: readonly Value[]): Promise<Row[]> {
    const statement = { text, values };
    return this.#converted(
      this.#current?.query<Row>(statement) ??
        this.#use(({ reads }) => this.#connections.watchdog.watch(queryOf<Row>(reads, statement), { isChange: false })),
    );
  }

  /**
   * Reads data, from a server that has all that this process has seen. In a transaction it is the same as
   * {@link query}, because a transaction calls {@link guard} once.
   */
  read<Row extends object>(text: string, ...values: readonly Value[]): Promise<Row[]> {
    if (this.isInTransaction) return this.query(text, ...values);
    return this.#converted(this.#use((pools) => this.#readGuarded<Row>(pools, { text, values })));
  }

  /**
   * Runs a statement that writes, without the guard. Outside a transaction it commits automatically in one round trip,
   * so a process that freezes holds no lock. That commit waits for a synchronous standby even if `synchronous_commit`
   * is `off` or `local`. The statement is never repeated, and may have taken effect although the call rejects.
   */
  write<Row extends object>(text: string, ...values: readonly Value[]): Promise<Row[]> {
    if (this.isInTransaction) return this.query(text, ...values);
    return this.#converted(writeOnce<Row>(this.#connections, { text, values }, this.#options.waitMs));
  }

  /** Throws unless the server has all that this process has seen. A transaction calls it after taking its locks. */
  async guard(): Promise<void> {
    const transaction = this.#current;
    if (transaction === undefined) {
      await this.read('select');
      return;
    }
    const comparison = this.#scope.getStore()?.comparison ?? this.#options.guard.compare();
    await this.#converted(
      transaction
        .query(comparison)
        .then((rows) => this.#connections.assertNothingLost(transaction.pools, comparison, rows)),
    );
  }

  /** Runs `work` in the caller's transaction, or in a new one. */
  transaction<Result>(work: () => Promise<Result>, options: TransactionOptions = {}): Promise<Result> {
    if (this.isInTransaction) return work();
    const { isReadOnly = false, inTurn = (start) => start() } = options;
    const { waitMs, idleMs } = this.#options;
    const deadlineMs = systemRuntime.monotonic() + waitMs;
    const result = inTurn(async () => {
      // Without this limit, a long queue would wait for a silent server once for each of its changes.
      if (systemRuntime.monotonic() > deadlineMs) throw new Fault('contended', 'earlier changes took too long');
      const comparison = isReadOnly ? this.#options.guard.compare() : undefined;
      const transaction = await Transaction.begin(this.#connections, { isReadOnly, deadlineMs, idleMs });
      return this.#run({ transaction, comparison, isOver: false }, work);
    });
    this.#unfinished.add(result);
    return this.#converted(result).finally(() => this.#unfinished.delete(result));
  }

  /** Asks all hosts, and resolves to a clause that names the primaries if there are several. */
  findRivals(): Promise<string | undefined> {
    return this.#connections.primary.findRivals();
  }

  /** Allows a primary that is older than the last one, after a restore. */
  forgetTimeline(): void {
    this.#connections.primary.forgetTimeline();
  }

  /** Closes the connections, once the transactions have ended. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#unfinished);
    await this.#connections.primary.close();
    this.#scope.disable();
  }

  /** A call that outlives a failed transaction must fail too, and not become a transaction of its own. */
  get #current(): Transaction | undefined {
    const scope = this.#scope.getStore();
    return scope?.isOver === true && !scope.transaction.hasFailed ? undefined : scope?.transaction;
  }

  #use<Result>(work: (pools: Pools) => Promise<Result>): Promise<Result> {
    return this.#connections.use(work, systemRuntime.monotonic() + connectionWaitMs);
  }

  async #readGuarded<Row extends object>(pools: Pools, statement: Statement): Promise<Row[]> {
    const { reads } = pools;
    const comparison = this.#options.guard.compare();
    // A batch is one transaction, so a pooler gives it to one server. The comparison follows the read, so that the
    // guard learns of every change that the read has seen.
    const withRun = { text: `${selectRun}, * from (${comparison.text}) as compared`, values: comparison.values };
    const batch = reads.batch([queryOf<Row>(reads, statement), queryOf<{ run: string }>(reads, withRun)]);
    const [rows, compared] = await this.#connections.watchdog.watch(batch, { isChange: false });
    for (const { run } of compared) this.#connections.assertSameRun(pools, run);
    this.#connections.assertNothingLost(pools, comparison, compared);
    return rows;
  }

  async #run<Result>(scope: Scope, work: () => Promise<Result>): Promise<Result> {
    const { transaction } = scope;
    const { runtime, idleMs, transactionMsMax } = this.#options;
    // The server ends a session that is silent for `idleMs`, so a commit arrives within that time of the last check.
    const endMs = runtime.monotonic() + transactionMsMax - idleMs;
    const isInTime = (): boolean => runtime.monotonic() < endMs;
    // A process that only waits for a signer keeps its locks, and a frozen one loses them.
    const beatLater = (): Timer =>
      systemRuntime.setTimer(idleMs / 4, () => {
        if (!isInTime()) return;
        transaction.query({ text: 'select', values: [] }).catch(() => {});
        heartbeat = beatLater();
      });
    let heartbeat = beatLater();
    try {
      const result = await this.#scope.run(scope, work).finally(() => {
        heartbeat.cancel();
        scope.isOver = true;
      });
      if (!isInTime()) throw new Fault('contended', 'this change took too long and lost its lock');
      await transaction.commit();
      return result;
    } catch (error) {
      await transaction.rollBack();
      throw error;
    }
  }

  async #converted<Result>(call: Promise<Result>): Promise<Result> {
    try {
      return await call;
    } catch (error) {
      throw error instanceof Fault ? this.#options.errorOf(error) : error;
    }
  }
}
