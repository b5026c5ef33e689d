import type { DirectoryViews } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import { plural } from '@lic/runtime/internal/text';
import { inQuerySlices } from '../../options/query-slices.ts';
import type { GroupOutcome } from '../directory/group-outcome.ts';
import { activeMemberCount } from '../directory/group-update.ts';
import type { OutcomeOf, Verb, VerbContext } from './verbs.ts';

export const directoryShow: Verb<'directoryShow'> = (context) => report(context);

export const directorySync: Verb<'directorySync'> = async (context) => {
  context.directory.request();
  return report(context);
};

export const directoryConfirm: Verb<'directoryConfirm'> = async (context, { groups }) => {
  const links = new Map(context.ledger.directoryLinks());
  const confirmed = groups.map((group) => {
    const directory = links.get(group);
    if (directory !== undefined) return directory;
    const message = `The policy has no directory group "${group}". \`lic directory show\` lists the groups.`;
    throw new LicError('ADMIN_FAILED', message, { details: { reason: 'UNKNOWN_GROUP', group } });
  });
  context.directory.request(confirmed);
  return report(context);
};

async function report(context: VerbContext): Promise<OutcomeOf<'directoryShow'>> {
  const { directory: sync, ledger, options } = context;
  const { isRunning, last } = await sync.outcome();
  const links = ledger.directoryLinks();
  const counts = await inQuerySlices(context, memberCounts(ledger, links));
  const groups = links.map(([name, directory], at) => {
    const stored = ledger.directoryGroup(directory);
    const outcome = last?.groups.get(directory);
    const unsynced = { state: stored?.isRead ? 'stored' : 'unread', joined: 0, left: 0 } as const;
    return { name, directory, members: counts[at]!, ...(outcome ? factsOf(outcome) : unsynced) };
  });
  const failure =
    options.directory?.() === undefined
      ? "The `directory` setting is missing from the leader's configuration."
      : last?.failure;
  const troubled = groups.filter(({ state }) => state === 'unconfirmed' || state === 'failed').length;
  const facts = { isRunning, ...(last && { at: new Date(last.atMs).toISOString() }), ...(failure && { failure }) };
  return { message: messageOf(facts, groups.length, troubled), result: { ...facts, groups } };
}

function* memberCounts(
  ledger: DirectoryViews,
  links: ReturnType<DirectoryViews['directoryLinks']>,
): Generator<void, number[]> {
  const counts: number[] = [];
  for (const [, directory] of links) counts.push(yield* activeMemberCount(ledger.directoryGroup(directory)));
  return counts;
}

function factsOf({ state, names, ...rest }: GroupOutcome) {
  const facts = { ...rest, ...(names && { problem: `${rest.problem} ${names}` }) };
  // The result has no state of its own for this, but a flag.
  return state === 'incomplete' ? ({ ...facts, state: 'failed', isIncomplete: true } as const) : { ...facts, state };
}

function messageOf(
  facts: { isRunning: boolean; at?: string; failure?: string },
  groups: number,
  troubled: number,
): string {
  const { isRunning, at, failure } = facts;
  if (isRunning) return 'A directory sync is in progress.';
  if (failure !== undefined) return groups === 0 ? failure : `${failure} The last known member lists remain active.`;
  if (groups === 0) return 'The policy has no directory groups.';
  if (at === undefined) return 'The leader has not synced the directory yet.';
  const read = `The directory was last synced at ${at.slice(0, 19).replace('T', ' ')} UTC.`;
  if (troubled === 0) return read;
  return `${read} ${plural(troubled, 'group is', 'groups are')} not up to date.`;
}
