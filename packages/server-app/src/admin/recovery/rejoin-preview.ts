import { parseUsageLine } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
import { hourMs } from '@lic/runtime/internal/durations';
import type { ReadableRecord } from '../../cluster/peers/record-comparisons.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { joinedMembers } from '../../cluster/rivals/instance-members.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import { type LostUnits, lostUnits, type UnitRecord } from './lost-units.ts';
import type { RejoinTarget } from './rejoin-target.ts';
import { hasQuorum, type ReplayedLog, type ReplayedLogParts, replayLog } from './replayed-log.ts';
import { type Excerpt, seatsText, shownMax, UnsharedRecords } from './unshared-records.ts';

export interface RejoinPreviewParts extends ReplayedLogParts, Pick<ServerContext, 'self' | 'sightings'> {
  readonly roster: Pick<ServerContext['roster'], 'nameOf'>;
  readonly comparisons: Pick<ServerContext['comparisons'], 'findFork' | 'unitsAt'>;
  readonly usage: Pick<UsageRecorder, 'open' | 'read'> | undefined;
}

/** What a server would give up by joining another instance. */
export type GivenUp = NonNullable<VerbResult<'rejoin'>['givenUp']>;

/** The most records that a preview reads, so that it answers within the command's timeout. */
const readRecordsMax = 250_000;
/** The most grants that a preview counts, since the server does nothing else meanwhile. */
const countedGrantsMax = 50_000;
/** How long after a consumption its repeat is looked for, ms. That allows for the clocks of two instances to differ. */
const repeatMsMax = hourMs;
/** The lines of the replayed log in one page. */
const pageLines = 1_000;

/** Finds what a server would give up by joining the target's instance. Changes nothing. */
export async function findGivenUp(parts: RejoinPreviewParts, target: RejoinTarget): Promise<GivenUp> {
  const other = target.server;
  const { self, license, roster, status, comparisons } = parts;
  const own = roster.nameOf(self);
  const unshared = new UnsharedRecords((file) => license.readLicense(file).id);
  const unknown: string[] = [];
  const log = await replayLog(parts);
  const record = await wholeRecord(parts, log);
  const fork = record && (await comparisons.findFork(other.id, record));
  if (record === undefined || fork === undefined) {
    unknown.push(
      `The usage records of ${own} and ${other.name} could not be compared, so only the seats that are currently checked out are listed. To compare the records, ${own} must be able to connect to ${other.name}, and both servers must have usage files and a version of \`lic\` that supports \`--join\`.`,
    );
  } else {
    if (!fork.isShared)
      unknown.push(
        `One of the two instances has deleted the usage records up to number ${fork.low}, so only later records were compared.`,
      );
    unknown.push(...(await readUnshared(record, fork.low + 1, unshared)));
  }
  const { units, doubts } = await compareUnits(parts, other, { from: (fork?.low ?? 0) + 1, own: unshared.unitRecords });
  unknown.push(...doubts);
  if (!log.isWhole)
    unknown.push(`A part of the log of ${own} can't be read, so the lists may lack its latest changes.`);
  if (!hasQuorum(status))
    unknown.push(
      `${own} has no quorum, so it may be missing the latest changes in its instance, and its log may end with requests that were never answered. The list on another server of that instance may differ.`,
    );
  // Without a quorum nothing is reclaimed, so the ledger still has the grants from before the instances parted.
  const seats = hasQuorum(status) || fork === undefined ? heldSeats(log) : unshared.seats();
  if (seats.count === countedGrantsMax)
    unknown.push(`Only the first ${countedGrantsMax} checked-out seats were counted. The actual number may be higher.`);
  const sharedRecords = fork?.isShared === true ? fork.low : null;
  const listedBefore = wasListedBefore(parts, target);
  return { sharedRecords, seats, ...unshared.lists(units), ...(listedBefore && { listedBefore }), unknown };
}

/**
 * Another member of this instance has each committed record too. If all other members are in the
 * target's instance, which lacks the record, then one of them has given it up before this server.
 */
function wasListedBefore(
  { self, status, sightings }: RejoinPreviewParts,
  target: RejoinTarget,
): GivenUp['listedBefore'] {
  const consensus = status.consensus?.status();
  if (consensus === undefined) return 'possibly';
  const others = joinedMembers(consensus).filter((id) => id !== self);
  if (others.length === 0) return undefined;
  return others.every((id) => sightings.last(id)?.instance === target.instance) ? 'yes' : 'possibly';
}

/** The usage files, continued by the records that only the log has. Undefined if there are no files to read. */
async function wholeRecord({ usage }: RejoinPreviewParts, log: ReplayedLog): Promise<ReadableRecord | undefined> {
  const files = await usage?.open().catch(() => undefined);
  if (usage === undefined || files === undefined) return undefined;
  const records = Math.max(files.records, log.from + log.lines.length - 1);
  const read = async (n: number) => {
    const at = n - log.from;
    const isInLog = at >= 0 && at < log.lines.length;
    return { records, lines: isInLog ? log.lines.slice(at, at + pageLines) : (await usage.read(n)).lines };
  };
  return { first: Math.min(files.first || log.from, log.from), records, read };
}

async function compareUnits(
  { comparisons }: RejoinPreviewParts,
  { id, name }: RejoinTarget['server'],
  { from, own }: { readonly from: number; readonly own: readonly UnitRecord[] },
): Promise<{ readonly units: LostUnits; readonly doubts: readonly string[] }> {
  if (own.length === 0) return { units: lostUnits(own), doubts: [] };
  const lacksIds = own.some(({ kind, request }) => kind === 'consumed' && request === undefined);
  const untilMs = own.reduce((latestMs, { at }) => Math.max(latestMs, Date.parse(at) || 0), 0) + repeatMsMax;
  const theirs = await comparisons.unitsAt(id, { from, untilMs, lacksIds });
  const units = lostUnits(own, theirs);
  const isGuessed = theirs.lacksIds || (lacksIds && theirs.units.length > 0);
  const doubts = [
    !theirs.isComplete &&
      `${name} did not report all its consumptions in time, so it may have counted some of the listed units too. Rerun the command before you record them again.`,
    isGuessed &&
      `The consumed units are an estimate, because usage records from before ledger version 16 have no request ids. A listed request may have been repeated at ${name}, and one that only resembles a request there is left out (left out: ${units.guessed}).`,
  ];
  return { units, doubts: doubts.filter((doubt) => doubt !== false) };
}

/** Returns a sentence if records are left unread. */
async function readUnshared(
  { read, records }: ReadableRecord,
  from: number,
  unshared: UnsharedRecords,
): Promise<readonly string[]> {
  let next = from;
  try {
    while (next <= records) {
      const page = await read(next);
      if (page.lines.length === 0 || next - from >= readRecordsMax)
        return [
          `Usage records ${next} to ${records} were not examined for this preview. They will be kept in the saved copy of the data.`,
        ];
      for (const line of page.lines) {
        const record = parseUsageLine(line);
        if (record !== undefined) unshared.add(record);
      }
      next += page.lines.length;
    }
    return [];
  } catch (error) {
    return [`The usage records from ${next} on can't be read: ${errorMessage(error)}`];
  }
}

function heldSeats({ ledger }: ReplayedLog): Excerpt {
  const first: string[] = [];
  let count = 0;
  for (const grant of ledger.grants()) {
    // The grants of sessions come first.
    if (grant.state === 'lingering' || grant.state === 'borrowed' || count === countedGrantsMax) break;
    if (++count <= shownMax) first.push(seatsText(grant));
  }
  return { count, first };
}
