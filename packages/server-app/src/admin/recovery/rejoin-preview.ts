import { parseUsageLine } from '@lic/core';
import { errorMessage } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/api';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import type { RejoinTarget } from './rejoin-target.ts';
import { type Excerpt, seatsText, shownMax, UnsharedRecords } from './unshared-records.ts';

export interface RejoinPreviewParts
  extends Pick<ServerContext, 'self' | 'ledger' | 'license' | 'roster' | 'status' | 'comparisons'> {
  readonly usage: Pick<UsageRecorder, 'read'> | undefined;
}

type GivenUp = NonNullable<VerbResult<'rejoin'>['givenUp']>;

/** The most records that a preview reads, so that it answers within the command's timeout. */
const readRecordsMax = 250_000;
/** The most grants that a preview counts, since the server does nothing else meanwhile. */
const countedGrantsMax = 50_000;

/** Finds what a server would give up by joining the target's instance. Changes nothing. */
export async function findGivenUp(parts: RejoinPreviewParts, { server: other }: RejoinTarget): Promise<GivenUp> {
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
    unknown.push(...(await readUnshared(parts, fork.low + 1, unshared)));
  }
  const { state } = status.view();
  const hasQuorum = state === 'in-control' || state === 'standby';
  if (!hasQuorum)
    unknown.push(
      `${own} has no quorum, so it may be missing the latest changes in its instance. Check this list on each server of that instance.`,
    );
  // A server that has started without a quorum has not applied its log, but its usage files have the grants.
  const seats = hasQuorum || fork === undefined ? heldSeats(parts) : unshared.seats();
  if (seats.count === countedGrantsMax)
    unknown.push(`Only the first ${countedGrantsMax} checked-out seats were counted. The actual number may be higher.`);
  const sharedRecords = fork?.isShared === true ? fork.low : null;
  return { sharedRecords, seats, ...unshared.lists(), unknown };
}

/** Returns a sentence if records are left unread. */
async function readUnshared(
  { usage }: RejoinPreviewParts,
  from: number,
  unshared: UnsharedRecords,
): Promise<readonly string[]> {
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
        if (record !== undefined) unshared.add(record);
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

const sections = [
  [
    'seats',
    'Held seats',
    'These seats will be revoked, unless the sessions that hold them also exist on the other instance. Tell the listed users to save their work and check out their seats again.',
  ],
  [
    'borrows',
    'Borrows',
    'These borrowed seats remain usable, but the servers count them as free until each user runs `lic borrow FEATURE --present`.',
  ],
  [
    'consumed',
    'Consumed units',
    'These units will no longer count as consumed. Either keep the saved copy of the usage files for your vendor, or record the consumption again with `lic consume`.',
  ],
  [
    'licenses',
    'Changes to licenses',
    'After the repair, reapply these changes with `lic license add` or `lic reload`.',
  ],
  [
    'policy',
    'Changes to the policy',
    'After the repair, reapply the most recent change with `lic policy apply`. The policy text is in the usage record entry for that change.',
  ],
  [
    'administrators',
    'Changes to administrators',
    'After the repair, reapply these changes with `lic admin add` and `lic admin remove`. Until you do, any administrator who was removed will have access again.',
  ],
  [
    'users',
    'Changes to named users and personal keys',
    'After the repair, reapply these changes with `lic name` and `lic user`.',
  ],
] as const;

/** The lists for people, each with what to do about it. */
export function givenUpLines(givenUp: GivenUp, { server, join }: Record<'server' | 'join', string>): string[] {
  const lists = sections.flatMap(([key, title, advice]) => {
    const { count, first } = givenUp[key];
    if (count === 0) return [];
    const more = count > first.length ? [`and ${count - first.length} more`] : [];
    return [`${title} (${count}):`, ...[...first, ...more].map((entry) => `  - ${entry}`), `  ${advice}`];
  });
  const heading =
    lists.length > 0
      ? `Nothing is merged. The instance of ${server} loses the following:`
      : `No checkouts, borrowed seats, consumed units or changes were found that exist on ${server} but not on ${join}.`;
  return [heading, ...lists, ...givenUp.unknown.map((sentence) => `Note: ${sentence}`)];
}
