import { type License, licenseHash, type SeatTimeline, type Statement, seatTimelines } from '@lic/core';
import { incompleteReasons, licenseSetHash, monthSpan, poolKey, stepCount } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { plain } from '@lic/runtime/internal/text';
import type { RevokedList } from '../customers/revocations.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { type Finding, minuteText } from './finding.ts';

/** How long after the start of a first license its servers may start without a finding. */
const setupMs = 7 * dayMs;

/** What the office knows about the customer. */
export interface Issued {
  /** The customer's files, oldest first. */
  readonly files: readonly { readonly entry: LicenseEntry; readonly licenses: readonly License[] }[];
  /** The licenses of each file that the service has signed again with other servers. */
  readonly detours: readonly (readonly License[])[];
  /** What was revoked when the statement was signed. */
  readonly revoked: RevokedList;
  readonly nowMs: number;
}

/** Compares a statement with what was issued to its customer. Pure. */
export function findingsAgainstIssued(statement: Statement, issued: Issued): Finding[] {
  return [...ownFindings(statement, issued), ...licenseFindings(statement, issued), ...useFindings(statement, issued)];
}

function* ownFindings(statement: Statement, { files, nowMs }: Issued): Generator<Finding> {
  const { month, from, after, incomplete, incidents, signedAt } = statement;
  for (const reason of incomplete)
    yield { code: 'INCOMPLETE', message: `${incompleteReasons[reason]} The figures may be too low.` };
  const first = files.find(({ entry }) => entry.servers.length > 0);
  const licensedFromMs = Math.min(...(first?.entry.holdings ?? []).map((holding) => Date.parse(holding.from)));
  if (after.record === 0 && Date.parse(from) > Math.max(monthSpan(month).fromMs, licensedFromMs + setupMs)) {
    const message = `The usage record has no entries before ${minuteText(from)}. Either the servers were first started at that time, or their data was erased.`;
    yield { code: 'GAP', message };
  }
  for (const { code, times } of incidents)
    yield code === 'OTHER_INSTANCE'
      ? {
          code: 'SECOND_INSTANCE',
          message: `In ${month}, the servers detected that another server installation was using the same license.`,
        }
      : { code: 'INCIDENT', message: `The servers recorded ${code} ${times === 1 ? 'once' : `${times} times`}.` };
  if (Date.parse(signedAt) > nowMs + dayMs)
    yield {
      code: 'CLOCK_AHEAD',
      message: `The statement was signed at ${minuteText(signedAt)}, which is in the future.`,
    };
}

function* licenseFindings({ licenses, key }: Statement, { files, detours, revoked }: Issued): Generator<Finding> {
  const known = new Set(files.flatMap(({ entry }) => entry.ids));
  for (const { hash, ids } of licenses) {
    const unknown = ids.filter((id) => !known.has(id));
    if (unknown.length > 0) {
      const message = `The servers used licenses that this office did not issue to the customer: ${listed(unknown)}.`;
      yield { code: 'UNKNOWN_LICENSE', message };
    } else if (!wasIssued(ids, hash, files) && !detours.some((detour) => hashOf(ids, detour) === hash))
      yield {
        code: 'UNKNOWN_LICENSE',
        message: `The servers used ${listed(ids)} with license terms that the office did not issue.`,
      };
  }
  const used = [...new Set(licenses.flatMap(({ ids }) => ids))].filter((id) => revoked.licenses.includes(id));
  if (used.length > 0) yield { code: 'REVOKED', message: `The servers used revoked licenses: ${listed(used)}.` };
  if (revoked.serverKeys.includes(key))
    yield {
      code: 'REVOKED',
      message: `The statement was signed by a server (${key}) that was replaced or revoked, but is still running.`,
    };
}

/** Whether these licenses had this hash at some time. An id can be signed more than once. */
function wasIssued(ids: readonly string[], hash: string, files: Issued['files']): boolean {
  const hashes = new Map<string, string>();
  return files.some(({ entry, licenses }) => {
    for (const one of entry.signed ?? licenses.map((license) => ({ id: license.id, hash: licenseHash(license) })))
      hashes.set(one.id, one.hash);
    return licenseSetHash(ids.map((id) => hashes.get(id) ?? '')) === hash;
  });
}

/** The hash of those licenses of a file that have these ids. The others may have expired. */
function hashOf(ids: readonly string[], licenses: readonly License[]): string {
  return licenseSetHash(licenses.filter(({ id }) => ids.includes(id)).map(licenseHash));
}

const listed = (ids: readonly string[]): string => plain(ids.map((id) => `"${id}"`).join(', '));

function* useFindings({ month, seats, units, licenses }: Statement, { files }: Issued): Generator<Finding> {
  const { fromMs, toMs } = monthSpan(month);
  const limitsOf = (some: Issued['files']): Map<string, number> => {
    const limits = new Map<string, number>();
    for (const timeline of some.flatMap((file) => seatTimelines(file.licenses, fromMs))) {
      const pool = poolKey(timeline.feature, timeline.version);
      limits.set(pool, Math.max(limits.get(pool) ?? 0, limitOf(timeline, toMs)));
    }
    return limits;
  };
  const issuedBefore = (ms: number) => files.filter(({ entry }) => Date.parse(entry.at) < ms);
  // The newest file at the start of the month, and those issued in it.
  const current = limitsOf(issuedBefore(toMs).slice(Math.max(0, issuedBefore(fromMs).length - 1)));
  // An older file still counts for versions that its successors have replaced.
  const named = new Set(licenses.flatMap(({ ids }) => ids));
  const loaded = limitsOf(
    files.filter(({ entry }) => (entry.signed?.map(({ id }) => id) ?? entry.ids).some((id) => named.has(id))),
  );
  for (const row of [...seats, ...units]) {
    const pool = poolKey(row.feature, row.version);
    const limit = current.get(pool) ?? loaded.get(pool) ?? 0;
    const [use, what] = 'peak' in row ? [row.peak, 'seats were in use simultaneously'] : [row.used, 'units were used'];
    if (use <= limit) continue;
    const message = `${row.feature} ${row.version}: ${use} ${what}, but at most ${limit} are licensed, including overdraft.`;
    yield { code: 'BEYOND_LICENSE', message };
  }
}

/** The most seats at one time, or the most units in all, from the timeline's start until `toMs`. */
function limitOf({ steps, metered }: SeatTimeline, toMs: number): number {
  const within = steps.filter(({ fromMs }) => fromMs < toMs);
  const most = Math.max(0, ...within.map((step) => stepCount(step) + (step.overdraft ?? 0)));
  return metered === 'day' ? (most * (toMs - (within[0]?.fromMs ?? toMs))) / dayMs : most;
}
