import postgres from 'postgres';
import { withTlsAdvice } from './tls.ts';

export type Value = string | number | Uint8Array | Uint8Array[];

export interface Statement {
  readonly strings: TemplateStringsArray;
  readonly values: readonly Value[];
}

export interface HostOptions {
  readonly url: string;
  /** The one host of the URL to use. */
  readonly host: string;
  readonly port: number;
  readonly searchPath: string;
}

/** The connections to one host. They are opened when a statement needs them, and so again after a failure. */
export interface Host {
  /** Runs one statement as a durable transaction. Rejects on a standby. After a rejection, the outcome is unknown. */
  run<Row extends object>(statement: Statement, timeoutMs: number): Promise<Row[]>;
  close(): Promise<void>;
}

const typeIds = { bytea: 17, bigint: 20, text: 25, byteaArray: 1001 };

export function openHost(options: HostOptions): Host {
  let cancelledWaits = 0;
  const onNotice = ({ routine }: postgres.Notice): void => {
    if (routine === 'SyncRepWaitForLSN') cancelledWaits += 1;
  };
  let pool: postgres.Sql | undefined;
  let isClosed = false;

  return {
    async run<Row extends object>({ strings, values }: Statement, timeoutMs: number) {
      if (isClosed) throw new Error('the connections are closed');
      pool ??= createPool(options, onNotice);
      const sql = pool;
      const cancelledBefore = cancelledWaits;
      let isOverdue = false;
      // The driver's own timeout would cancel the statement, which commits it without the synchronous standby.
      const timer = setTimeout(() => {
        isOverdue = true;
        if (pool === sql) pool = undefined;
        void sql.end({ timeout: 0 });
      }, timeoutMs);
      // With typed parameters, the batch takes one round trip, so a frozen server holds no open transaction.
      const typed = (value: Value) => sql.typed(value, typeIdOf(value));
      try {
        // A pooler keeps no settings between transactions. The lock timeout ends sessions whose caller has given up.
        const [[session], rows] = await sql.batch([
          sql<{ isStandby: boolean }[]>`select pg_is_in_recovery() as "isStandby",
            set_config('synchronous_commit', 'on', true), set_config('client_min_messages', 'warning', true),
            set_config('lock_timeout', ${typed(`${timeoutMs / 2}ms`)}, true),
            set_config('search_path', coalesce(nullif(${typed(options.searchPath)}, ''), current_setting('search_path')), true)`,
          sql<Row[]>(strings, ...values.map(typed)),
        ]);
        // A standby that lags would look like a restored log. A pooler may switch to one between any two transactions.
        if (session?.isStandby !== false) throw new Error(`${options.host}:${options.port} is a standby`);
        // PostgreSQL reports a cancelled wait as a success, with only a warning.
        if (cancelledWaits !== cancelledBefore) throw new Error('the wait for the synchronous standby was cancelled');
        return rows;
      } catch (error) {
        throw isOverdue ? new Error(`no answer within ${timeoutMs / 1000} s`) : withTlsAdvice(error);
      } finally {
        clearTimeout(timer);
      }
    },

    async close() {
      isClosed = true;
      await pool?.end({ timeout: 0 });
    },
  };
}

function typeIdOf(value: Value): number {
  if (typeof value === 'string') return typeIds.text;
  if (typeof value === 'number') return typeIds.bigint;
  return Array.isArray(value) ? typeIds.byteaArray : typeIds.bytea;
}

function createPool({ url, host, port }: HostOptions, onnotice: (notice: postgres.Notice) => void): postgres.Sql {
  return postgres(url, {
    host: [host],
    port: [port],
    // The second connection saves snapshots.
    max: 2,
    connect_timeout: 5,
    query_timeout: 0,
    backoff: 0.1,
    fetch_types: false,
    // A prepared statement belongs to one session, and a pooler may give the next transaction another.
    prepare: false,
    // The driver would trust `in_hot_standby` in the greeting, which PgBouncer caches beyond a promotion.
    target_session_attrs: 'any',
    onnotice,
  });
}
