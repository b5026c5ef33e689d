import { runtime } from '@lic/runtime';
import type postgres from 'postgres';
import { type Connections, standbyMissing } from './connections.ts';
import { Fault, faultOf } from './faults.ts';
import type { Pools } from './pools.ts';
import { queryOf, type Statement, selectRun } from './statements.ts';

/** How a transaction begins. */
export interface Beginning {
  /** Whether it only reads, from one snapshot. It then needs no standby. */
  readonly isReadOnly: boolean;
  /** Until when it may wait for a connection and for each lock, on the platform's monotonic clock. */
  readonly deadlineMs: number;
  /** After how many milliseconds of silence the server ends it. */
  readonly idleMs: number;
}

/** One transaction on a connection of its own. Its methods throw a `Fault`. */
export class Transaction {
  readonly pools: Pools;
  readonly #connections: Connections;
  readonly #sql: postgres.ReservedSql;
  readonly #isChange: boolean;
  #failure: Fault | undefined;

  private constructor(connections: Connections, pools: Pools, sql: postgres.ReservedSql, isChange: boolean) {
    this.#connections = connections;
    this.pools = pools;
    this.#sql = sql;
    this.#isChange = isChange;
  }

  /** Begins a transaction on the primary. The caller ends it with {@link commit} or {@link rollBack}. */
  static begin(connections: Connections, beginning: Beginning): Promise<Transaction> {
    const isChange = !beginning.isReadOnly;
    return connections.use(async (pools) => {
      const sql = await connections.reserve(pools, { isChange });
      const transaction = new Transaction(connections, pools, sql, isChange);
      await transaction.#begin(beginning).catch(async (fault: unknown) => {
        await transaction.rollBack();
        throw fault;
      });
      return transaction;
    }, beginning.deadlineMs);
  }

  /** Whether a statement has failed. All later ones get its fault, also after the transaction's end. */
  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** Runs a statement. Statements run in the order of the calls, and share a round trip if they are not awaited. */
  query<Row extends object>(statement: Statement): Promise<Row[]> {
    return this.#send(() => queryOf<Row>(this.#sql, statement));
  }

  /** Resolves once the commit is as durable as the server's settings make it. */
  async commit(): Promise<void> {
    const { cancelledWaits } = this.pools;
    const { command } = await this.#send(() => this.pools.trackCommit(this.#sql.unsafe('commit')));
    // The server answers a commit with a rollback if a statement has failed that nobody has waited for.
    if (command !== 'COMMIT') throw new Fault('unavailable', 'it rolled back the change');
    // The driver does not say on which connection a wait was cancelled, so it may have been this one.
    if (this.pools.cancelledWaits !== cancelledWaits) throw standbyMissing();
    this.#sql.release();
  }

  /** Ends the transaction without a commit, or after one that has failed. It never rejects. */
  async rollBack(): Promise<void> {
    const ended = this.#sql
      .unsafe('rollback')
      .then(ignore, ignore)
      .finally(() => this.#sql.release());
    // Behind an abandoned statement, the rollback runs only when the standby is back.
    if (this.#failure?.kind === 'standbyMissing') return;
    await this.#connections.watchdog.watch(ended, { isChange: this.#isChange }).catch(ignore);
  }

  async #begin({ isReadOnly, deadlineMs, idleMs }: Beginning): Promise<void> {
    const waitMs = Math.max(1, Math.ceil(deadlineMs - runtime.monotonic()));
    const statements = [
      `begin isolation level ${isReadOnly ? 'repeatable read, read only' : 'read committed'}`,
      `set local lock_timeout = ${waitMs}`,
      `set local idle_in_transaction_session_timeout = ${idleMs}`,
      `set local tcp_user_timeout = ${idleMs}`,
      // A warning is the only sign that a commit's wait for the standby was cancelled.
      'set local client_min_messages = warning',
      // Otherwise the server plans each statement with an array anew, which takes longer than running it.
      'set local plan_cache_mode = force_generic_plan',
      selectRun,
    ];
    const results = await this.#send(() => this.#sql.unsafe<{ run: string }[][]>(statements.join('; ')));
    this.#connections.assertSameRun(this.pools, results.flat().at(-1)?.run);
  }

  async #send<Result>(call: () => PromiseLike<Result>): Promise<Result> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      return await this.#connections.watchdog.watch(call(), { isChange: this.#isChange });
    } catch (error) {
      this.#failure ??= faultOf(error);
      throw this.#failure;
    }
  }
}

function ignore(): void {}
