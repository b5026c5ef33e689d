import { parseUsageLine } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
import { countedIn } from '../../cluster/peers/first-consumptions.ts';
import type { Fork } from '../../cluster/peers/record-comparisons.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { joinedMembers } from '../../cluster/rivals/instance-members.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import type { RejoinTarget } from './rejoin-target.ts';
import { type Excerpt, seatsText, shownMax, UnsharedRecords } from './unshared-records.ts';

export interface RejoinPreviewParts extends Pick<ServerContext, 'self' | 'sightings'> {
  readonly ledger: Pick<ServerContext['ledger'], 'grants'>;
  readonly license: Pick<ServerContext['license'], 'readLicense'>;
  readonly roster: Pick<ServerContext['roster'], 'nameOf'>;
  readonly status: Pick<ServerContext['status'], 'view' | 'consensus'>;
  readonly comparisons: Pick<ServerContext['comparisons'], 'compareWith'>;
  readonly usage: Pick<UsageRecorder, 'read'> | undefined;
}

/** What a server would give up by joining another instance. */
export type GivenUp = NonNullable<VerbResult<'rejoin'>['givenUp']>;

/** The most records that a preview reads, so that it answers within the command's timeout. */
const readRecordsMax = 250_000;
/** The most grants that a preview counts, since the server does nothing else meanwhile. */
const countedGrantsMax = 50_000;

/** Finds what a server would give up by joining the target's instance. Changes nothing. */
export async function findGivenUp(parts: RejoinPreviewParts, target: RejoinTarget): Promise<GivenUp> {
  const other = target.server;
  const { self, license, roster, status, comparisons } = parts;
  const own = roster.nameOf(self);
  const unshared = new UnsharedRecords((file) => license.readLicense(file).id);
  const unknown: string[] = [];
  const fork = await comparisons.compareWith(other.id);
  if (fork === undefined) {
    unknown.push(
      `The usage records of ${own} and ${other.name} could not be compared, so only the seats that are currently checked out are listed. To compare the records, ${own} must be able to connect to ${other.name}, and both servers must have usage files and a version of \`lic\` that supports \`--join\`.`,
    );
  } else {
    if (!fork.isShared)
      unknown.push(
        `One of the two instances has deleted the usage records up to number ${fork.low}, so only later records were compared.`,
      );
    unknown.push(...(await readUnshared(parts, fork, unshared)));
  }
  const { state } = status.view();
  const hasQuorum = state === 'in-control' || state === 'standby';
  if (!hasQuorum)
    unknown.push(
      `${own} has no quorum, so it may be missing the latest changes in its instance. The list on another server of that instance may be longer.`,
    );
  // A server that has started without a quorum has not applied its log, but its usage files have the grants.
  const seats = hasQuorum || fork === undefined ? heldSeats(parts) : unshared.seats();
  if (seats.count === countedGrantsMax)
    unknown.push(`Only the first ${countedGrantsMax} checked-out seats were counted. The actual number may be higher.`);
  const sharedRecords = fork?.isShared === true ? fork.low : null;
  const listedBefore = wasListedBefore(parts, target);
  return { sharedRecords, seats, ...unshared.lists(), ...(listedBefore && { listedBefore }), unknown };
}

/**
 * A quorum has committed each record, so another member of this instance has it too. If all other members are in the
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

/** Returns a sentence if records are left unread. */
async function readUnshared(
  { usage }: RejoinPreviewParts,
  fork: Fork,
  unshared: UnsharedRecords,
): Promise<readonly string[]> {
  const from = fork.low + 1;
  const isCountedThere = countedIn(fork.consumptions ?? []);
  let next = from;
  try {
    for (;;) {
      const page = await usage?.read(next);
      if (page === undefined || next > page.records) return [];
      if (page.lines.length === 0 || next - from >= readRecordsMax)
        return [
          `Usage records ${next} to ${page.records} were not examined for this preview. They will be kept in the saved copy of the data.`,
        ];
      for (const line of page.lines) {
        const record = parseUsageLine(line);
        if (record !== undefined && !isCountedThere(record)) unshared.add(record);
      }
      next += page.lines.length;
    }
  } catch (error) {
    return [`The usage records from ${next} on can't be read: ${errorMessage(error)}`];
  }
}

function heldSeats({ ledger }: RejoinPreviewParts): Excerpt {
  const first: string[] = [];
  let count = 0;
  for (const grant of ledger.grants()) {
    // The grants of sessions come first.
    if (grant.state === 'lingering' || grant.state === 'borrowed' || count === countedGrantsMax) break;
    if (++count <= shownMax) first.push(seatsText(grant));
  }
  return { count, first };
}
