import { withoutDomain } from '../borrow/host-name.ts';
import { type PolicyDocument, type PolicyRule, ruleText } from './document.ts';
import type { PolicyIssue } from './issues.ts';
import { NameTable } from './name-table.ts';
import { nameWarningsMax } from './name-warnings.ts';
import { hasWildcard } from './patterns.ts';
import { memberFolding } from './user-names.ts';

/** A host's name or pattern in a policy. */
interface NamedHost {
  readonly name: string;
  /** The rule that names it, or the first rule for its group. */
  readonly rule: PolicyRule;
  /** Identifies the group or the list of rules that has the name. */
  readonly list: string;
}

/**
 * Warns about each named host that misses a holder's host only because of the domain, unless its list has the holder's
 * spelling too. Looks at one name or holder in each step.
 */
export function* hostWarnings(
  document: PolicyDocument,
  holders: Iterable<{ readonly host: string }>,
): Generator<void, readonly PolicyIssue[]> {
  const fold = memberFolding(document, 'hostGroups');
  const hasPatterns = document.patterns === true;
  const listsByName = new NameTable<string>(hasPatterns);
  const byShortName = new NameTable<NamedHost>(hasPatterns);
  let namesHosts = false;
  for (const named of namedHosts(document)) {
    const name = fold(named.name);
    listsByName.add(name, named.list);
    byShortName.add(hasPatterns && hasWildcard(name) ? name : withoutDomain(name), named);
    namesHosts = true;
    yield;
  }
  if (!namesHosts) return [];

  const seen = new Set<string>();
  const missed = new Map<NamedHost, string>();
  for (const { host } of holders) {
    yield;
    if (seen.has(host)) continue;
    seen.add(host);
    const matching = new Set(listsByName.of(fold(host)));
    for (const named of byShortName.of(withoutDomain(fold(host))))
      if (!matching.has(named.list) && missed.size < nameWarningsMax) missed.set(named, host);
  }
  return [...missed].map(([named, host]) => warningOf(named, host)).sort((a, b) => a.line - b.line);
}

function* namedHosts({ rules, hostGroups }: PolicyDocument): Generator<NamedHost> {
  const groups = new Set<string>();
  for (const rule of rules) {
    const { by, name = '', kind, feature } = rule;
    if (by === 'host' && name !== '*') yield { name, rule, list: `${kind} ${feature}` };
    if (by !== 'hostGroup' || groups.has(name)) continue;
    groups.add(name);
    for (const member of hostGroups[name] ?? []) yield { name: member, rule, list: `hostGroup ${name}` };
  }
}

function warningOf({ name, rule }: NamedHost, host: string): PolicyIssue {
  const problem = `"${name}" does not match "${host}", which holds a seat, because the domain is part of the host name`;
  return { line: rule.line, message: `${ruleText(rule)}: ${problem}. If it is the same machine, add "${host}".` };
}
