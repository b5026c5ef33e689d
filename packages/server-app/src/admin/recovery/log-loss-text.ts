import { type AccessChange, isEarlierPart } from './access-changes.ts';
import type { LogLoss } from './log-loss.ts';
import { type Excerpt, shownMax } from './unshared-records.ts';

const timeText = (ms: number): string => new Date(ms).toISOString();

/** Whether the log or the usage files show entries beyond the kept ones. */
function isKnownLoss({ keptIndex, lastIndex, recordedUntilMs }: LogLoss): boolean {
  return lastIndex > keptIndex || recordedUntilMs !== undefined;
}

/** How much of the log is lost, in one sentence. */
export function lossSentence(loss: LogLoss): string {
  const { keptIndex, lastIndex, keptAtMs } = loss;
  if (!isKnownLoss(loss)) return `The log is intact up to entry ${keptIndex}, and no later entry is known.`;
  const entries =
    lastIndex > keptIndex ? `Log entries ${keptIndex + 1} to ${lastIndex}` : `All log entries after ${keptIndex}`;
  return keptAtMs === undefined
    ? `${entries} are lost, so the server starts from its license file, without administrators or a policy.`
    : `${entries} are lost: the changes since ${timeText(keptAtMs)}.`;
}

/** What is lost and what is repeated, each with what to do about it. */
export function lossLines(loss: LogLoss): readonly string[] {
  if (!isKnownLoss(loss)) return [];
  const { records, administrators } = loss;
  const repeated = loss.repeated.filter((change) => !isEarlierPart(change));
  const lists = records.lists();
  const policies = repeated.filter(({ kind }) => kind === 'policy' || kind === 'policyPart');
  const isPolicyRepeated = policies.length >= lists.policy.count;
  const names = administrators.map(({ name, role }) => `${name} (${role})`);
  return [
    ...section('Lost seats', records.seats(), 'Their users must check them out again.'),
    ...section('Lost borrows', lists.borrows, 'Have each user run `lic borrow FEATURE --present`.'),
    ...section('Lost returns of borrows', lists.returned, 'Run these commands after the recovery.'),
    ...section('Lost consumption', lists.consumed, 'Record these units again with `lic consume`.'),
    ...section('Lost changes to licenses', lists.licenses, 'Reapply them with `lic license add` or `lic reload`.'),
    ...section(
      'Lost changes to named users and personal keys',
      lists.users,
      'Reapply them with `lic name` and `lic user`.',
    ),
    ...(isPolicyRepeated ? [] : section('Lost changes to the policy', lists.policy, 'Rerun `lic policy apply`.')),
    ...section('Changes of access that the recovery repeats', {
      count: repeated.length,
      first: repeated.slice(0, shownMax).map(changeText),
    }),
    ...(names.length === 0 ? [] : [`Administrators after the recovery: ${names.join(', ')}`]),
    `Note: ${sourceSentence(loss)}`,
  ];
}

function sourceSentence({ recordedUntilMs, failure }: LogLoss): string {
  const check = 'Check the administrators and the policy after the recovery.';
  if (failure !== undefined) return `The lost part could not be examined completely (${failure}). ${check}`;
  if (recordedUntilMs === undefined)
    return `The usage files have no record of the lost entries, so the unreadable ones are unknown. ${check}`;
  return `The lists come from the usage files, which end at ${timeText(recordedUntilMs)}.`;
}

function changeText(change: AccessChange): string {
  if (change.kind === 'policy' || change.kind === 'policyPart') return 'a policy was applied';
  if (change.kind === 'userRemove') return `the personal key of ${change.names.join(', ')} has ended`;
  if (change.kind === 'userRequire') return `personal keys became ${change.on ? 'required' : 'optional'}`;
  const { name, right } = change;
  return right === undefined ? `${name} was removed` : `${name} was given the role ${right.role}`;
}

function section(title: string, { count, first }: Excerpt, advice?: string): readonly string[] {
  if (count === 0) return [];
  const more = count > first.length ? [`and ${count - first.length} more`] : [];
  const entries = [...first, ...more].map((entry) => `  - ${entry}`);
  return [`${title} (${count}):`, ...entries, ...(advice === undefined ? [] : [`  ${advice}`])];
}
