import { copyRecordSchema, type PlaceState, sharedLimits } from '@lic/hosting/internal';
import type { Database } from '@lic/postgres';
import { tablesIncomplete } from '../errors.ts';
import { msSince } from '../state.ts';
import { assertKnownVersion, type GuardedState, guardedColumns } from '../state-guard.ts';
import { areTablesWhole, hasTables, nowMs, stamp } from '../tables.ts';

/** Undefined if the database has no tables of hosted seats. */
export async function readPlaceState(database: Database): Promise<PlaceState | undefined> {
  if (!(await hasTables(database))) return undefined;
  if (!(await areTablesWhole(database))) throw tablesIncomplete(database.name);
  const [row] = await database.query<GuardedState & { isOriginal: boolean }>(
    `select ${guardedColumns}, stamp is not distinct from ${stamp} and not has_lost_commits as "isOriginal"
     from lic_hosting`,
  );
  if (row === undefined) throw tablesIncomplete(database.name);
  assertKnownVersion(database.name, row.version);
  if (row.copy === null) return { kind: 'live', lossNoticedAtMs: row.isOriginal ? row.epoch : undefined };
  return { kind: row.movedTo === null ? 'unfinished' : 'retired', copy: copyRecordSchema.parse(row.copy) };
}

/** Changes the state in the caller's transaction. */
export async function writePlaceState(database: Database, state: PlaceState): Promise<void> {
  if (state.kind !== 'live') {
    const movedTo = state.kind === 'retired' ? `$1::jsonb ->> 'to'` : 'null';
    await database.query(`update lic_hosting set copy = $1::jsonb, moved_to = ${movedTo}`, JSON.stringify(state.copy));
    return;
  }
  const open = 'update lic_hosting set copy = null, moved_to = null, has_lost_commits = false';
  // Without a stamp, the first process declares a restore. So that is dated after all that the source has granted.
  if (state.lossNoticedAtMs === undefined)
    await database.query(`${open}, stamp = null, epoch = greatest(${nowMs}, epoch + 1)`);
  else await database.query(`${open}, stamp = ${stamp}, epoch = $1::bigint`, String(Math.ceil(state.lossNoticedAtMs)));
}

/** When any process has last written, and whether it counts as alive for that. Undefined if none ever has. */
export async function lastConfirmation(database: Database): Promise<{ at: string; isRecent: boolean } | undefined> {
  const [row] = await database.query<{ at: string; isRecent: boolean }>(
    `select confirmed_at::text as at, ${msSince('confirmed_at')} < ${sharedLimits.aliveMs} as "isRecent"
     from lic_hosting_processes where confirmed_at <= clock_timestamp() order by confirmed_at desc limit 1`,
  );
  return row;
}
