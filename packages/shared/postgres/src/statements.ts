import postgres from 'postgres';

/** A statement's parameter: `text`, `text[]` or `bytea`. */
export type Value = string | readonly (string | null)[] | Uint8Array;

/** SQL with its parameters. */
export interface Statement {
  readonly text: string;
  readonly values: readonly Value[];
}

const textOid = 25;
const textArrayOid = 1009;

/** Identifies one run of one server. A server can't stop being the primary without a restart, which changes this. */
export const selectRun = 'select extract(epoch from pg_postmaster_start_time())::text as run';

/** The driver's options for every connection. `Primary` tells a primary from a standby, so the driver need not. */
export const connectionOptions = {
  onnotice: false,
  fetch_types: false,
  unref_sockets: true,
  backoff: 0.1,
  target_session_attrs: 'any',
} as const;

/** Makes the driver's query for a statement. The driver sends it once it is awaited, or as a part of a batch. */
export function queryOf<Row extends object>(
  sql: postgres.Sql | postgres.ReservedSql,
  { text, values }: Statement,
): postgres.PendingQuery<Row[]> {
  // With these types, the driver need not ask the server for them.
  const typed = values.map((value) => {
    if (value instanceof Uint8Array) return value;
    return sql.typed(value, Array.isArray(value) ? textArrayOid : textOid);
  });
  return sql.unsafe<Row[]>(text, typed, { prepare: true, simple: false });
}

/** An error handler for a statement that a server may refuse: it throws only if the connection has failed. */
export function noRowsIfRefused(error: unknown): [] {
  if (error instanceof postgres.PostgresError && error.severity === 'ERROR') return [];
  throw error;
}
