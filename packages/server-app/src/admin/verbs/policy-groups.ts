import type { PolicyDocument, PolicyRule } from '@lic/core';
import { ruleText } from '@lic/core/internal';
import type { DirectoryViews } from '@lic/core/internal/ledger';
import type { UserGroup } from '@lic/core/internal/policy';
import type { PolicyIssue } from '@lic/core/internal/policy-text';
import { plural } from '@lic/runtime/internal/text';
import { unreadableText } from '../directory/group-outcome.ts';
import { activeMemberCount, type GroupUpdate } from '../directory/group-update.ts';
import type { ReviewedPolicy } from '../policy/review.ts';

/** The groups that a policy links to a directory group, or no longer does, as lines of its preview. */
export function* directoryChanges(
  ledger: DirectoryViews,
  document: PolicyDocument,
  read: readonly GroupUpdate[],
): Generator<void, Record<'added' | 'removed', string[]>> {
  const [before, after] = [new Map(ledger.directoryLinks()), new Map(Object.entries(document.directoryGroups ?? {}))];
  function* onlyIn(links: typeof before, others: typeof before): Generator<void, string[]> {
    const texts: string[] = [];
    for (const [name, directory] of links) {
      if (others.get(name) === directory) continue;
      const members = read.find((update) => update.directory === directory)?.members;
      const count = yield* activeMemberCount(members ? { isRead: true, members } : ledger.directoryGroup(directory));
      texts.push(`group ${name}: the directory group "${directory}", with ${plural(count, 'member')}`);
    }
    return texts;
  }
  return { added: yield* onlyIn(after, before), removed: yield* onlyIn(before, after) };
}

/** Warnings about the new directory groups of a policy that could be read only in part. */
export function directoryWarnings(
  { document, directoryLines }: ReviewedPolicy,
  read: readonly GroupUpdate[],
): PolicyIssue[] {
  const gaps = new Map(read.flatMap(({ directory, unreadable }) => (unreadable ? [[directory, unreadable]] : [])));
  return [...directoryLines].flatMap(([name, line]) => {
    const unreadable = gaps.get(document.directoryGroups?.[name] ?? '');
    if (unreadable === undefined) return [];
    const effect = unreadable.mayHideUsers ? ' Its rules do not apply to the users in those entries.' : '';
    return { line, message: `group ${name}: ${unreadableText(unreadable)}${effect}` };
  });
}

/** Lines of `lic policy explain`: the groups through which a user is included in a feature, and why the user is in each. */
export function groupLines(
  rules: readonly PolicyRule[],
  user: string,
  feature: string,
  groups: readonly UserGroup[],
): string[] {
  const includesOf = (name: string) => rules.filter((rule) => rule.kind === 'include' && rule.feature === name);
  const own = includesOf(feature);
  const memberOf = new Set(groups.flatMap(({ name, onlyExcludes }) => (onlyExcludes ? [] : name)));
  const including = (own.length > 0 ? own : includesOf('*')).filter(
    ({ by, name = '' }) => by === 'group' && memberOf.has(name),
  );
  return [
    ...including.map((rule) => `  line ${rule.line}: ${ruleText(rule)}: includes ${user}`),
    ...groups.map((group) => `  ${groupText(user, group)}`),
  ];
}

function groupText(user: string, { name, directory, through, onlyExcludes }: UserGroup): string {
  if (onlyExcludes === 'otherDomain')
    return `group ${name}: the policy's "domains" does not include the domain of ${user}, so only exclusions apply`;
  if (directory === undefined) return `group ${name}: the policy lists ${user}`;
  if (onlyExcludes === 'unread')
    return `group ${name}: the directory group "${directory}" could not be read, so its exclusions apply to everybody`;
  const nested = through === undefined ? '' : `, through its nested group "${through}"`;
  const disabled =
    onlyExcludes === 'disabled' ? '; the account is disabled, unreadable or unconfirmed, so only exclusions apply' : '';
  return `group ${name}: ${user} is in the directory group "${directory}"${nested}${disabled}`;
}
