import type { PolicyDocument, PolicyRule } from './document.ts';

/** Whether a name is a pattern in a policy that says `patterns: true`. */
export function hasWildcard(name: string): boolean {
  return name.includes('*') || name.includes('?');
}

/** Whether the subject of a rule is a pattern. A lone `*` is not: it stands for each user or host separately. */
export function isPatternSubject({ by, name = '' }: Pick<PolicyRule, 'by' | 'name'>): boolean {
  return (by === 'user' || by === 'host') && name !== '*' && hasWildcard(name);
}

/** The number of different patterns in a policy. */
export function patternCount({ patterns, groups, hostGroups, rules }: PolicyDocument): number {
  if (patterns !== true) return 0;
  const members = [...Object.values(groups), ...Object.values(hostGroups)].flat();
  return new Set([...members.filter(hasWildcard), ...rules.filter(isPatternSubject).map(({ name }) => name)]).size;
}

/**
 * Matches code points: `*` stands for any number of them, and `?` for one. Only the last `*` is ever retried, so it is
 * O(pattern × name), where a regular expression could stall all servers.
 */
export function matchesPattern(pattern: readonly string[], name: readonly string[]): boolean {
  let [inPattern, inName, afterStar, starEnd] = [0, 0, -1, 0];
  while (inName < name.length) {
    const wanted = pattern[inPattern++];
    if (wanted === '*') {
      afterStar = inPattern;
      starEnd = inName;
    } else if (wanted === '?' || wanted === name[inName]) inName++;
    else if (afterStar === -1) return false;
    else {
      inPattern = afterStar;
      inName = ++starEnd;
    }
  }
  while (pattern[inPattern] === '*') inPattern++;
  return inPattern === pattern.length;
}
