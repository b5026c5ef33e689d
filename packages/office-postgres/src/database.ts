import { AsyncLocalStorage } from 'node:async_hooks';
import { LicError, type Runtime, type Timer } from '@lic/interfaces';
import type { Settings } from '@lic/postgres';
import { runtime as systemRuntime } from '@lic/runtime';
import { lockAbandonedMs, Turns } from '@lic/vendor/store';
import type postgres from 'postgres';
import { Primary } from './primary.ts';

/** A statement's parameter: `text`, `text[]` or `bytea`. */
export type Value = string | readonly string[] | Uint8Array;

/** The clock and the limits of a {@link Database}. */
export interface Limits {
  readonly runtime: Runtime;
  readonly lockWaitMs: number;
  readonly idleMs: number;
}

interface Transaction {
  readonly sql: postgres.ReservedSql;
  /** The first error of the database. All later statements get it, also after the transaction's end. */
  failure?: Error;
  isOver?: boolean;
}

/** Runs statements on the primary. Those that a transaction's callback makes, however indirectly, join it. */
export class Database {
  /** The database's URL, without a password. */
  readonly name: string;
  readonly #primary: Primary;
  readonly #limits: Limits;
  readonly #context = new AsyncLocalStorage<Transaction>();
  readonly #turns = new Turns();
  readonly #unfinished = new Set<Promise<unknown>>();

  constructor(settings: Settings, limits: Limits) {
    this.name = settings.name;
    this.#primary = new Primary(settings);
    this.#limits = limits;
  }

  /** Whether the caller runs in a transaction. */
  get isInTransaction(): boolean {
    return this.#current !== undefined;
  }

  /**
   * Runs a statement. Outside a transaction it must only read, since it may be repeated. In a transaction, statements
   * run in the order of the calls, and those that are not awaited one by one share a round trip.
   */
  async query<Row extends object>(text: string, ...values: readonly Value[]): Promise<Row[]> {
    const send = (sql: postgres.Sql | postgres.ReservedSql): Promise<Row[]> => {
      // With these types, the driver need not ask the server for them.
      const typed = values.map((one) =>
        one instanceof Uint8Array ? one : sql.typed(one, Array.isArray(one) ? 1009 : 25),
      );
      return this.#primary.watch(sql.unsafe<Row[]>(text, typed, { prepare: true, simple: false }));
    };
    const transaction = this.#current;
    if (transaction === undefined) return this.#primary.use(({ reads }) => send(reads));
    if (transaction.failure !== undefined) throw transaction.failure;
    return send(transaction.sql).catch((error: Error) => {
      transaction.failure ??= error;
      throw transaction.failure;
    });
  }

  /** Runs `work` in the caller's transaction, or in a new one. The transactions of one `key` use one connection at a time. */
  transaction<Result>(work: () => Promise<Result>, key = ''): Promise<Result> {
    if (this.isInTransaction) return work();
    const deadlineMs = systemRuntime.monotonic() + this.#limits.lockWaitMs;
    const result = this.#turns.run(key, async () => this.#run(await this.#begin(deadlineMs), work));
    this.#unfinished.add(result);
    return result.finally(() => this.#unfinished.delete(result));
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#unfinished);
    await this.#primary.close();
    this.#context.disable();
  }

  get #current(): Transaction | undefined {
    const transaction = this.#context.getStore();
    return transaction?.isOver === true && transaction.failure === undefined ? undefined : transaction;
  }

  async #begin(deadlineMs: number): Promise<Transaction> {
    // Without this limit, a long queue would wait for a silent server once for each of its changes.
    if (systemRuntime.monotonic() > deadlineMs)
      throw new LicError('OFFICE_BUSY', 'Earlier changes took too long. Nothing was changed: try again.');
    return this.#primary.use(async ({ changes }) => {
      const sql = await this.#primary.watch(changes.reserve());
      const [waitMs, { idleMs }] = [Math.max(1, Math.ceil(deadlineMs - systemRuntime.monotonic())), this.#limits];
      const text = `begin isolation level read committed; set local lock_timeout = ${waitMs};
        set local idle_in_transaction_session_timeout = ${idleMs}; set local tcp_user_timeout = ${idleMs}`;
      await this.#primary.watch(sql.unsafe(text)).catch((error: unknown) => {
        sql.release();
        throw error;
      });
      return { sql };
    });
  }

  async #run<Result>(transaction: Transaction, work: () => Promise<Result>): Promise<Result> {
    const [{ sql }, { runtime, idleMs }] = [transaction, this.#limits];
    // The server ends a session that is silent for `idleMs`, so a commit arrives within that time of this check.
    const endMs = runtime.monotonic() + lockAbandonedMs - idleMs;
    const isInTime = (): boolean => runtime.monotonic() < endMs;
    // A process that only waits for a signer keeps its locks, and a frozen one loses them.
    const beatLater = (): Timer =>
      systemRuntime.setTimer(idleMs / 4, () => {
        if (!isInTime()) return;
        this.#context.run(transaction, () => this.query('select')).catch(() => {});
        heartbeat = beatLater();
      });
    let heartbeat = beatLater();
    try {
      const result = await this.#context.run(transaction, work).finally(() => {
        heartbeat.cancel();
        transaction.isOver = true;
      });
      if (!isInTime())
        throw new LicError(
          'OFFICE_BUSY',
          'This command took too long and lost its lock. Nothing was changed: try again.',
        );
      if (transaction.failure !== undefined) throw transaction.failure;
      // The server answers a commit with a rollback if a statement has failed that nobody has waited for.
      if ((await this.#primary.watch(sql.unsafe('commit'))).command !== 'COMMIT')
        throw new LicError('OFFICE_UNAVAILABLE', `${this.name} has rolled the change back. Try again.`);
      return result;
    } catch (error) {
      await this.#primary.watch(sql.unsafe('rollback')).catch(() => {});
      throw error;
    } finally {
      sql.release();
    }
  }
}
