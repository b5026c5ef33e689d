import {
  type BorrowRule,
  type PolicyDocument,
  type PolicyRule,
  policyLimits,
  selectorKinds,
  subjectRuleKinds,
} from './document.ts';

const unprintable = /[\p{Cc}\p{Cs}]/u;

/**
 * Whether a value from the log is a well-formed policy within {@link policyLimits}. Contradicting rules are not
 * detected here: `checkPolicy` finds them before a policy is proposed.
 */
export function isPolicyDocument(value: unknown): value is PolicyDocument {
  if (!isObject(value) || !isGroups(value.groups) || !isGroups(value.hostGroups)) return false;
  if (value.ignoreCase !== undefined && value.ignoreCase !== true) return false;
  if (value.patterns !== undefined && value.patterns !== true) return false;
  if (value.domains !== undefined && !isDomains(value.domains)) return false;
  if (value.directoryGroups !== undefined && !isDirectoryGroups(value.directoryGroups)) return false;
  return (
    Array.isArray(value.rules) &&
    value.rules.length <= policyLimits.rulesMax &&
    value.rules.every((rule: unknown) => isObject(rule) && isRule(rule as Partial<PolicyRule>))
  );
}

function isRule({ line, feature, kind, by, name, count, ms, borrow }: Partial<Record<keyof PolicyRule, unknown>>) {
  if (!isCount(line) || !isPolicyName(feature)) return false;
  switch (kind) {
    case 'idle':
    case 'linger':
      return isWhole(ms, policyLimits.msMax);
    case 'overdraft':
      return isCount(count);
    case 'borrow':
      return isBorrow(borrow);
    default:
      return (
        isOneOf(subjectRuleKinds, kind) &&
        isOneOf(selectorKinds, by) &&
        isPolicyName(name) &&
        (!isOneOf(['max', 'reserve', 'priority'], kind) || isCount(count)) &&
        // A reservation for each user separately would exceed any number of seats.
        (kind !== 'reserve' || name !== '*')
      );
  }
}

function isBorrow(value: unknown): value is BorrowRule {
  if (!isObject(value)) return false;
  const { longestMs, countMax, keep } = value;
  return (
    (longestMs === undefined || isWhole(longestMs, policyLimits.msMax)) &&
    (countMax === undefined || isCount(countMax)) &&
    (keep === undefined || isCount(keep))
  );
}

function isGroups(value: unknown): boolean {
  if (!isObject(value)) return false;
  const groups = Object.entries(value);
  return (
    groups.length <= policyLimits.groupsMax &&
    groups.every(([name, members]) => isPolicyName(name) && Array.isArray(members) && members.every(isPolicyName)) &&
    groups.reduce((sum, [, members]) => sum + (members as readonly unknown[]).length, 0) <= policyLimits.membersMax
  );
}

/** Whether a value is valid as `domains`: a list of NetBIOS or DNS names. */
export function isDomains(value: unknown): value is readonly string[] {
  const isDomain = (name: unknown) => isMemberName(name) && !/[\\@*?/,;=]/.test(name);
  return Array.isArray(value) && value.length <= policyLimits.domainsMax && value.every(isDomain);
}

function isDirectoryGroups(value: unknown): boolean {
  if (!isObject(value)) return false;
  const names = Object.values(value);
  return names.length <= policyLimits.directoryGroupsMax && names.every(isDirectoryName);
}

/** Whether a value is valid as the name of a directory group. */
export function isDirectoryName(value: unknown): value is string {
  return isOneLine(value, policyLimits.directoryNameCharsMax);
}

/** Whether a value is valid as the name of a user or a nested group from a directory. */
export function isMemberName(value: unknown): value is string {
  return isOneLine(value, policyLimits.nameCharsMax);
}

function isOneLine(value: unknown, charsMax: number): boolean {
  return typeof value === 'string' && value !== '' && value.length <= charsMax && !unprintable.test(value);
}

function isOneOf(known: readonly string[], value: unknown): boolean {
  return typeof value === 'string' && known.includes(value);
}

function isCount(value: unknown): boolean {
  return isWhole(value, policyLimits.countMax);
}

function isWhole(value: unknown, most: number): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) <= most;
}

/** Whether a value is valid as a name in a policy: of a group, a member or the subject of a rule. */
export function isPolicyName(value: unknown): value is string {
  return (
    typeof value === 'string' && value !== '' && value.length <= policyLimits.nameCharsMax && !/\p{Cs}/u.test(value)
  );
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
