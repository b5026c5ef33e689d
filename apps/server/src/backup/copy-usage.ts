import { chainStart } from '@lic/core/internal';
import { isLicError } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
import { type ChainEnd, followers } from '@lic/server-app';
import { endAt, markOf, nextReadable } from '@lic/server-app/internal';

type UsagePage = VerbResult<'usage'>;

/** Stands in a backup for records whose file no server has any more. Readers see it as a damaged line. */
export const goneRecordsLine = '{"gone":"The files of these usage records were removed from the running servers."}';

/** One server's copy of the usage record. */
export interface UsageCopy {
  readonly server: string;
  /** The lines from this record on. */
  read(from: number): Promise<UsagePage>;
}

/** A record that is damaged or missing on one server, and was taken from another. */
export interface DamagedCopy {
  readonly server: string;
  readonly record: number;
}

/**
 * Copies the usage record up to record `last`. Each part comes from the first copy in which it continues the hash
 * chain. If no copy does, the damaged lines are passed on unchanged, followed by the next readable record.
 *
 * @throws The error of the first copy, if no copy can be read any more.
 */
export async function* copyUsage(
  copies: readonly UsageCopy[],
  last: number,
  onDamaged: (damaged: DamagedCopy) => void,
): AsyncGenerator<readonly string[]> {
  const failures = new Map<UsageCopy, unknown>();
  for (let end: ChainEnd = { records: 0, hash: chainStart }; end.records < last; ) {
    const record = end.records + 1;
    const { lines, unusable } = await readNext(copies, end, failures);
    if (lines.length > 0) {
      // A copy that begins later is not damaged: `usage.keepDays` deletes old files.
      for (const [{ server }, { first }] of unusable) if (first <= record) onDamaged({ server, record });
      const wanted = lines.slice(0, last - end.records);
      yield wanted;
      end = endAt(wanted.at(-1)!);
    } else {
      if (unusable.size === 0) throw [...failures.values()][0];
      const pages = [...unusable.values()];
      const next = Math.min(...pages.map((page) => nextReadable(page, record)));
      const { lines: damaged } = pages.find((page) => nextReadable(page, record) === next)!;
      const at = damaged.findLastIndex((line) => markOf(line)?.records === next);
      yield damaged.slice(0, at < 0 ? 1 : at);
      end = { records: next - 1, hash: '' };
    }
  }
}

/**
 * Returns the lines that follow `end`, and the pages of the copies that could not supply them. A copy that fails is
 * added to `failures` and is not read again.
 */
async function readNext(copies: readonly UsageCopy[], end: ChainEnd, failures: Map<UsageCopy, unknown>) {
  const unusable = new Map<UsageCopy, UsagePage>();
  for (const copy of copies.filter((one) => !failures.has(one))) {
    const page = await readOrSkip(copy, end.records + 1).catch((error: unknown) => void failures.set(copy, error));
    if (page === undefined) continue;
    const lines = followers(page.lines, end);
    if (lines.length > 0) return { lines, unusable };
    unusable.set(copy, page);
  }
  return { lines: [], unusable };
}

/** A removed file counts as damage, so that the ledger can be saved from servers that have lost their data directories. */
async function readOrSkip(copy: UsageCopy, from: number): Promise<UsagePage> {
  try {
    return await copy.read(from);
  } catch (error) {
    if (!isLicError(error) || error.details['reason'] !== 'USAGE_FILE_GONE') throw error;
    const { next } = error.details;
    const first = typeof next === 'number' && next > from ? next : Number.POSITIVE_INFINITY;
    return { first, records: first, lines: [goneRecordsLine] };
  }
}
