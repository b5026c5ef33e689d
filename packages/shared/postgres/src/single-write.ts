import { runtime } from '@lic/runtime';
import { type Connections, standbyMissing } from './connections.ts';
import { Fault } from './faults.ts';
import { queryOf, type Statement, selectRun } from './statements.ts';

/** Under a stricter default, a statement that has waited for a row would fail instead of checking the row again. */
const setIsolation = { text: `set transaction_isolation = 'read committed'`, values: [] };

/**
 * The settings end with the transaction, so they are safe behind a pooler. A warning is the only sign that the commit's
 * wait for the standby was cancelled.
 */
const settingsText = `${selectRun},
  set_config('lock_timeout', $1, true) as lock_timeout,
  set_config('plan_cache_mode', 'force_generic_plan', true) as plan_cache_mode,
  set_config('client_min_messages', 'warning', true) as client_min_messages,
  case when current_setting('synchronous_commit') in ('off', 'local')
    then set_config('synchronous_commit', 'on', true) end as synchronous_commit`;

/**
 * Runs one statement as a transaction of its own, in one round trip, and never repeats it. It throws a `Fault`.
 *
 * @param waitMs How long it may wait for a connection, and for each lock.
 */
export async function writeOnce<Row extends object>(
  connections: Connections,
  statement: Statement,
  waitMs: number,
): Promise<Row[]> {
  const { pools, sql } = await connections.use(
    async (pools) => ({ pools, sql: await connections.reserve(pools, { isChange: true }) }),
    runtime.monotonic() + waitMs,
  );
  const { cancelledWaits } = pools;
  // A batch is one transaction. Only its last statement takes locks, so the server has all of it before it holds any.
  const batch = sql.batch([
    queryOf(sql, setIsolation),
    queryOf<{ run: string }>(sql, { text: settingsText, values: [String(waitMs)] }),
    queryOf<Row>(sql, statement),
  ]);
  // A write that was abandoned keeps its connection until the server answers.
  const committed = pools.trackCommit(batch).finally(() => sql.release());
  try {
    const [, [settings], rows] = await connections.watchdog.watch(committed, { isChange: true });
    connections.assertSameRun(pools, settings?.run);
    // The driver does not say on which connection a wait was cancelled, so it may have been this one.
    if (pools.cancelledWaits !== cancelledWaits) throw standbyMissing();
    return rows;
  } catch (error) {
    if (error instanceof Fault && error.kind === 'unavailable') connections.doubtPrimary();
    throw error;
  }
}
