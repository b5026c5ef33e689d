import { AddressTable } from './address-table.ts';
import { readRange } from './addresses.ts';
import type { PolicyRule, RequesterAttributes, SelectorKind, SettingKind } from './document.ts';
import { NameTable } from './name-table.ts';
import { isSubjectRule, type SubjectRule } from './rule-subjects.ts';
import { isQualified } from './user-domains.ts';
import type { UserGroups } from './user-groups.ts';
import type { UserNames } from './user-names.ts';

/** The groups of each user and host, by name. */
export interface Memberships {
  readonly users: UserGroups;
  readonly hosts: NameTable<string>;
}

/**
 * The rules for one feature, or for every feature, indexed by subject. Finding the rules for a requester takes one hash
 * lookup for each of its properties, whatever the number of rules, and one comparison for each pattern.
 */
export class RuleSet {
  readonly #named = new Map<SelectorKind, NamedRules>();
  readonly #ranges = new AddressTable<SubjectRule[]>();
  #hasRanges = false;
  readonly settings = new Map<SettingKind, PolicyRule>();
  readonly reserves: SubjectRule[] = [];
  firstInclude: PolicyRule | undefined;
  firstIncludeBorrow: PolicyRule | undefined;
  /** Whether there are rules that count seats: `max` or `reserve`. */
  isCounting = false;
  readonly #hasPatterns: boolean;

  constructor(hasPatterns = false) {
    this.#hasPatterns = hasPatterns;
  }

  add(rule: PolicyRule): void {
    if (!isSubjectRule(rule)) {
      this.settings.set(rule.kind as SettingKind, rule);
      return;
    }
    if (rule.kind === 'include') this.firstInclude ??= rule;
    if (rule.kind === 'includeBorrow') this.firstIncludeBorrow ??= rule;
    if (rule.kind === 'reserve') this.reserves.push(rule);
    if (rule.kind === 'max' || rule.kind === 'reserve') this.isCounting = true;
    const range = rule.by === 'address' && rule.name !== '*' ? readRange(rule.name) : undefined;
    if (range !== undefined) {
      this.#hasRanges = true;
      this.#ranges.at(range, () => []).push(rule);
      return;
    }
    let named = this.#named.get(rule.by);
    if (named === undefined) {
      named = new NamedRules(this.#hasPatterns && (rule.by === 'user' || rule.by === 'host'));
      this.#named.set(rule.by, named);
    }
    named.add(rule);
  }

  /**
   * Calls `visit` with all rules that apply to the requester. A `*` rule applies if no other rule of its kind names the
   * requester by the same property. Like a group, a pattern does not replace it.
   */
  find(requester: RequesterAttributes, groupsOf: Memberships, visit: (rule: SubjectRule) => void): void {
    for (const [by, rules] of this.#named) {
      if (by === 'group') rules.ofGroups(requester.user, groupsOf.users, visit);
      else if (by === 'hostGroup') rules.ofAll(groupsOf.hosts.of(requester.host), visit);
      else if (by === 'user' && isQualified(requester.user))
        rules.ofQualified(requester.user, groupsOf.users.names, visit);
      else if (by !== 'address' && requester[by] !== '') rules.of(requester[by], visit);
    }
    if (this.#hasRanges || this.#named.has('address')) this.#findByAddress(requester.address, visit);
  }

  #findByAddress(address: string, visit: (rule: SubjectRule) => void): void {
    const named: SubjectRule[] = [];
    const isAddress = this.#ranges.each(address, (rules) => {
      for (const rule of rules) {
        named.push(rule);
        visit(rule);
      }
    });
    if (isAddress) for (const rule of this.#named.get('address')?.starRulesBeside(named) ?? []) visit(rule);
  }
}

const isExclusion = ({ kind }: SubjectRule): boolean => kind === 'exclude' || kind === 'excludeBorrow';

/** The rules with one selector, by the name of their subject. */
class NamedRules {
  readonly #rules: NameTable<SubjectRule>;
  readonly #starRules: SubjectRule[] = [];

  constructor(hasPatterns: boolean) {
    this.#rules = new NameTable(hasPatterns);
  }

  add(rule: SubjectRule): void {
    if (rule.name === '*') this.#starRules.push(rule);
    else this.#rules.add(rule.name, rule);
  }

  /** Calls `visit` with the rules for this name. For kinds without one, calls it with the `*` rules. */
  of(name: string, visit: (rule: SubjectRule) => void): void {
    for (const rule of this.#rules.of(name)) visit(rule);
    for (const rule of this.starRulesBeside(this.#rules.exactly(name))) visit(rule);
  }

  /** Like `of`, for a user's name with a domain. An exclusion may be visited twice. */
  ofQualified(user: string, names: UserNames, visit: (rule: SubjectRule) => void): void {
    for (const rule of this.#rules.ofUser(user, names)) visit(rule);
    for (const rule of this.starRulesBeside(this.#rules.exactly(names.canonical(user)))) visit(rule);
    for (const alias of names.excludedAs(user))
      for (const rule of this.#rules.of(alias).filter(isExclusion)) visit(rule);
  }

  /** Calls `visit` with the rules for these groups. There are no `*` rules for groups. */
  ofAll(names: readonly string[], visit: (rule: SubjectRule) => void): void {
    for (const name of names) for (const rule of this.#rules.exactly(name)) visit(rule);
  }

  /** Calls `visit` with the rules for the groups of a user. */
  ofGroups(user: string, groups: UserGroups, visit: (rule: SubjectRule) => void): void {
    if (groups.links.length === 0 && !isQualified(user)) this.ofAll(groups.of(user), visit);
    else
      for (const { name, onlyExcludes } of groups.explain(user))
        for (const rule of this.#rules.exactly(name)) if (onlyExcludes === undefined || isExclusion(rule)) visit(rule);
  }

  starRulesBeside(named: readonly SubjectRule[]): readonly SubjectRule[] {
    if (named.length === 0 || this.#starRules.length === 0) return this.#starRules;
    return this.#starRules.filter(({ kind }) => !named.some((rule) => rule.kind === kind));
  }
}
