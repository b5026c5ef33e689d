import { LicError } from '@lic/interfaces';
import postgres from 'postgres';

type Value = string | number | Uint8Array | Uint8Array[];

/** The connections to the primary. They are opened when a statement needs them, and so again after a failure. */
export interface Connections {
  /** A template tag that runs one statement as a durable transaction. If it rejects, the outcome is unknown. */
  run<Row extends object>(strings: TemplateStringsArray, ...values: Value[]): Promise<Row[]>;
  close(): Promise<void>;
}

/** With an unencoded `@`, `/`, `?` or `#`, a part of the password would count as a host, and so appear in errors. */
const urlPattern = /^(?<base>postgres(?:ql)?:\/\/(?:[^@/?#]*@)?(?<hosts>[^@/?]*)[^@?]*)(?<query>\?[^@]*)?$/;

const typeIds = { bytea: 17, bigint: 20, text: 25, byteaArray: 1001 };

/** Throws `OPTION_INVALID` for an invalid URL. */
export function openConnections(url: string, timeoutMs: number): Connections {
  const { driverUrl, searchPath } = parseUrl(url);
  let cancelledWaits = 0;
  const newPool = (): postgres.Sql =>
    createPool(driverUrl, ({ routine }) => {
      if (routine === 'SyncRepWaitForLSN') cancelledWaits += 1;
    });
  let pool: postgres.Sql | undefined = newPool();
  let isClosed = false;

  return {
    async run<Row extends object>(strings: TemplateStringsArray, ...values: Value[]) {
      if (isClosed) throw new Error('the connections are closed');
      pool ??= newPool();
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
        const [, rows] = await sql.batch([
          sql`select set_config('synchronous_commit', 'on', true), set_config('client_min_messages', 'warning', true),
            set_config('lock_timeout', ${typed(`${timeoutMs / 2}ms`)}, true),
            set_config('search_path', coalesce(nullif(${typed(searchPath)}, ''), current_setting('search_path')), true)`,
          sql<Row[]>(strings, ...values.map(typed)),
        ]);
        // PostgreSQL reports a cancelled wait as a success, with only a warning.
        if (cancelledWaits !== cancelledBefore) throw new Error('the wait for the synchronous standby was cancelled');
        return rows;
      } catch (error) {
        throw isOverdue ? new Error(`no answer within ${timeoutMs / 1000} s`) : error;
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

/** Takes `search_path` out of the URL, because PgBouncer refuses it as a parameter of a connection. */
function parseUrl(url: string): { driverUrl: string; searchPath: string } {
  const { base, hosts, query } = urlPattern.exec(url)?.groups ?? {};
  if (!hosts?.split(',').every((host) => URL.canParse(`postgres://${host}`))) throw invalidUrl();
  const parameters = new URLSearchParams(query);
  const searchPath = parameters.get('search_path') ?? '';
  parameters.delete('search_path');
  return { driverUrl: `${base}?${parameters}`, searchPath };
}

function createPool(url: string, onnotice: (notice: postgres.Notice) => void): postgres.Sql {
  try {
    return postgres(url, {
      // The second connection saves snapshots.
      max: 2,
      connect_timeout: 5,
      query_timeout: 0,
      backoff: 0.1,
      fetch_types: false,
      // A prepared statement belongs to one session, and a pooler may give the next transaction another.
      prepare: false,
      // A standby that lags would look like a restored log.
      target_session_attrs: 'primary',
      onnotice,
    });
  } catch (error) {
    // The driver's other errors may quote the password.
    if (!(error instanceof Error && 'syscall' in error)) throw invalidUrl();
    throw new LicError('OPTION_INVALID', `The consensus setting "url" names an unreadable file: ${error.message}.`);
  }
}

function invalidUrl(): LicError {
  const form = 'postgres://USER:PASSWORD@HOST:PORT[,HOST:PORT]/DATABASE, with special characters percent-encoded';
  return new LicError('OPTION_INVALID', `The consensus setting "url" must have the form ${form}.`);
}
