import {
  type Confirmation,
  type ConfirmRequest,
  runningMs,
  type StoreEpoch,
  type StoreState,
} from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { dayMs } from '@lic/runtime/internal/durations';
import { type GuardedState, guardedColumns, type StateGuard } from './state-guard.ts';
import { nowMs, schemaVersion, stamp } from './tables.ts';

const processKeptMs = 30 * dayMs;

/** SQL for the condition that the tables take writes. */
export const isWritable = `version = ${schemaVersion} and moved_to is null and copy is null`;

/** SQL for the store epoch in which takeovers and changes are made; null if none are. */
export const openStoreEpoch = `(select epoch from lic_hosting where ${isWritable} and not has_lost_commits)`;

/** SQL for the whole milliseconds since a time, by the database's clock. */
export function msSince(time: string): string {
  return `greatest(0, floor(date_part('epoch', clock_timestamp() - ${time}) * 1000))`;
}

/** Only a start adds a process's row, so it is enough that a start removes old ones. */
const confirmText = `with
  own as (
    insert into lic_hosting_processes as stored (id, beat, ledger_version_max, is_ready, confirmed_at)
    select $1, ($2::bigint = 0)::integer, $3::integer, $4::boolean, clock_timestamp() from lic_hosting where ${isWritable}
    on conflict (id) do update set
      beat = stored.beat + (stored.beat >= $2::bigint)::integer, ledger_version_max = excluded.ledger_version_max,
      is_ready = excluded.is_ready, confirmed_at = excluded.confirmed_at
    returning beat),
  pruned as (
    delete from lic_hosting_processes where $2::bigint = 0 and id in (
      select id from lic_hosting_processes where id <> $1 and confirmed_at < now() - interval '${processKeptMs} ms'
      for update skip locked))
  select ${guardedColumns}, has_lost_commits as "hasLostCommits", ledger_version as "ledgerVersion",
    ${nowMs}::float8 as "nowMs", (select beat::float8 from own) as beat,
    (select coalesce(json_agg(other), '[]') from (
      select id, ledger_version_max as "ledgerVersionMax", is_ready as "isReady", ${msSince('confirmed_at')} as "silentMs"
      from lic_hosting_processes where id <> $1 and confirmed_at >= now() - interval '${runningMs} ms') as other) as others,
    (select coalesce(json_agg(mark), '[]') from (
      select label, term, token, last_index as "lastIndex" from lic_hosting_customers where label = any ($5)) as mark) as customers
  from lic_hosting`;

type ConfirmRow = GuardedState & StoreState & Pick<Confirmation, 'beat' | 'customers'>;

export async function confirm(database: Database, guard: StateGuard, request: ConfirmRequest): Promise<Confirmation> {
  const { process, knownBeat, labels } = request;
  const values = [process.id, knownBeat, process.ledgerVersionMax, process.isReady].map(String);
  const [row] = await database.write<ConfirmRow>(confirmText, ...values, labels);
  const { beat, customers, version: _version, movedTo: _movedTo, copy: _copy, ...state } = guard.accept(row);
  return { beat, state, customers };
}

export async function reportLoss(database: Database, epoch: StoreEpoch): Promise<void> {
  await database.write('update lic_hosting set has_lost_commits = true where epoch = $1::bigint', String(epoch));
}

export async function raiseLedgerVersion(database: Database, version: number): Promise<void> {
  // The row is written in any case, since only a write waits until the standby has the version that it has found.
  await database.write(
    'update lic_hosting set ledger_version = greatest(ledger_version, $1::integer)',
    String(version),
  );
}

const restoreText = `update lic_hosting set epoch = greatest(${nowMs}, epoch + 1), has_lost_commits = false, stamp = ${stamp}`;

export async function declareRestore(database: Database): Promise<void> {
  await database.write(restoreText);
}

/** Declares a restore if the tables are a copy in which none was declared yet, and resolves to whether this call has. */
export async function declareRestoreOfCopy(database: Database): Promise<boolean> {
  const isCopy = `stamp is distinct from ${stamp}`;
  const found = await database.read(`select from lic_hosting where ${isCopy}`);
  if (found.length === 0) return false;
  const declared = await database.write(`${restoreText} where ${isCopy} returning epoch`);
  return declared.length > 0;
}
