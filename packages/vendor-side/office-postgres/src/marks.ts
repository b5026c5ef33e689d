import type { Database } from '@lic/postgres';
import { runtime } from '@lic/runtime';

/**
 * Each change leaves a *mark*: an empty document of its own, whose name is unique. A server that has the mark has the
 * change, and all that were committed before it. No two changes write the same row, so none waits for another.
 *
 * Marks are documents, and not a table of their own, so that an office needs no migration and no further privilege.
 */
export const marksFolder = '.lic/health/marks';

/** The database keeps the marks of this many numbers. Concurrent changes share a number. */
export const marksKept = 10_000;
/** The change whose number is a multiple of this removes older marks. */
const pruneEvery = 100;
const numberDigits = 15;

/** What a mark's name, `NUMBER-TIMELINE-RANDOM`, says. */
export interface Mark {
  /** One more than the highest number that the change could see. */
  readonly number: number;
  /** The server's timeline. It is 0 if the role may not read it. */
  readonly timeline: number;
}

export function parseMark(name: string): Mark {
  const [number, timeline] = name.split('-');
  return { number: Number(number), timeline: Number(timeline) };
}

/**
 * SQL for the names of the newest marks, beginning with the highest. It walks the index backwards from the end of the
 * folder. With a plain condition on the folder, outdated statistics would make the planner sort all marks.
 */
export function selectNewestMarks(count: number): string {
  return `select name from (
    select folder, name from lic_documents where (folder, name) < ('${marksFolder}', '~')
    order by folder desc, name desc limit ${count}) as last where folder = '${marksFolder}'`;
}

/**
 * Adds the mark of the caller's transaction, and resolves to its name.
 *
 * The mark has a second job. A repeated request writes nothing else, but may have read a commit that a restart has kept
 * from the standby. Only a transaction that has written waits for the standby.
 */
export async function leaveMark(database: Database): Promise<string> {
  const suffix = `-${database.timeline ?? 0}-${Buffer.from(runtime.random(8)).toString('hex')}`;
  const [row] = await database.query<{ name: string }>(
    `insert into lic_documents (folder, name, contents)
     select '${marksFolder}', lpad((coalesce(left(max(name), ${numberDigits})::bigint, 0) + 1)::text, ${numberDigits}, '0') || $1, ''
     from (${selectNewestMarks(1)}) as newest returning name`,
    suffix,
  );
  if (row === undefined) throw new Error('Inserting a change marker into lic_documents returned no row.');

  const { number } = parseMark(row.name);
  if (number % pruneEvery === 0 && number > marksKept)
    await database.query(
      `delete from lic_documents where folder = '${marksFolder}' and name in (
         select name from lic_documents where folder = '${marksFolder}' and name < $1 for update skip locked)`,
      String(number - marksKept).padStart(numberDigits, '0'),
    );
  return row.name;
}
