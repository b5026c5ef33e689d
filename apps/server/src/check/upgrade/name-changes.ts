// The spellings that become one user when the upgrade is final.
import type { Ledger, LicenseFeature, PolicyDocument } from '@lic/core';
import { hasWildcard, NameTable, UserNames, withDefaultCase } from '@lic/core/internal/policy';
import { changed, type Finding } from '../finding.ts';
import { examples } from './examples.ts';
import type { RecentUse } from './recent-use.ts';

const noPolicy = { text: '', document: { groups: {}, hostGroups: {}, rules: [] } } as const;

/** How the policy's rules compare names before and after the upgrade. */
interface Readings {
  readonly before: UserNames;
  readonly after: UserNames;
}

export function nameChanges(ledger: Ledger, use: RecentUse): readonly Finding[] {
  const { text, document }: { text: string; document: PolicyDocument } = ledger.policy() ?? noPolicy;
  const readings = { before: new UserNames(document), after: new UserNames(withDefaultCase(document, text)) };
  const users = new Set(use.users);
  for (const { user } of ledger.grants()) users.add(user);
  for (const { user } of ledger.namedSeats()) users.add(user);
  const findings = [foldedCase(document, [...users], readings), joinedSeats(ledger, [...users], readings)];
  return findings.filter((finding) => finding !== undefined);
}

function foldedCase(document: PolicyDocument, users: readonly string[], readings: Readings): Finding | undefined {
  const { before, after } = readings;
  const ruled = document.rules.flatMap(({ by, name = '*' }) => (by === 'user' && name !== '*' ? name : []));
  const listed = [...ruled, ...Object.values(document.groups).flat()];
  const patterns = document.patterns === true ? [...new Set(listed.filter(hasWildcard))] : [];
  // One spelling stands for all that the rules treat as equal already.
  const separate = new Map([...listed, ...users].map((name) => [before.canonical(name), name]));
  const joined = [...spellingsOfOneUser([...separate.values()], after), ...newMatches(patterns, users, readings)];
  if (joined.length === 0) return undefined;
  return changed(
    'policy',
    `User names now match in any letter case, in rules, seats and reports. These become one user: ${examples(joined)}. If these are different people, apply a policy with \`ignoreCase: false\` before the upgrade.`,
  );
}

/** The users whom a pattern matches only once case is ignored. */
function newMatches(patterns: readonly string[], users: readonly string[], readings: Readings): readonly string[] {
  const before = matcher(patterns, readings.before);
  const after = matcher(patterns, readings.after);
  return users.flatMap((user) => {
    const matched = before(user);
    const pattern = after(user).find((one) => !matched.includes(one));
    return pattern === undefined ? [] : `${pattern} = ${user}`;
  });
}

function matcher(patterns: readonly string[], names: UserNames): (user: string) => readonly string[] {
  const table = new NameTable<string>(true);
  for (const pattern of patterns) table.add(names.canonical(pattern), pattern);
  return (user) => table.ofUser(user, names);
}

/** `domains` and `ignoreCase: true` used to apply to rules, but not to seats. */
function joinedSeats(ledger: Ledger, users: readonly string[], { before }: Readings): Finding | undefined {
  const features = ledger.license()?.features ?? [];
  const isByUser = ({ named, sharedBy = [], lingerSeconds }: LicenseFeature): boolean =>
    named !== undefined || sharedBy.includes('user') || lingerSeconds !== undefined;
  const hasLingerRule = ledger.policy()?.document.rules.some(({ kind }) => kind === 'linger') === true;
  const hasSeatsByUser = features.some(isByUser) || hasLingerRule;
  const joined = hasSeatsByUser ? spellingsOfOneUser(users, before) : [];
  if (joined.length === 0) return undefined;
  return changed(
    'policy',
    `\`domains\` and \`ignoreCase\` now also apply to named, shared and lingering seats, so a user's second seat becomes free. These become one user: ${examples(joined)}. If these are different people, change that setting before the upgrade.`,
  );
}

/** Each group of names that are equal for `names`, as `Ann = ann`. */
function spellingsOfOneUser(spellings: readonly string[], names: UserNames): readonly string[] {
  const byUser = new Map<string, string[]>();
  for (const spelling of spellings) {
    const user = names.canonical(spelling);
    const known = byUser.get(user) ?? [];
    known.push(spelling);
    byUser.set(user, known);
  }
  return [...byUser.values()].filter(({ length }) => length > 1).map((all) => all.sort().slice(0, 3).join(' = '));
}
