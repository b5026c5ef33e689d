import { readRange } from './addresses.ts';
import {
  type PolicyDocument,
  type PolicyRule,
  type SelectorKind,
  type SubjectRuleKind,
  subjectRuleKinds,
} from './document.ts';
import { hasWildcard, isPatternSubject } from './patterns.ts';

/** The subject of a rule. */
export interface Subject {
  readonly by: SelectorKind;
  readonly name: string;
}

/** A rule that applies to a subject, unlike a setting. */
export type SubjectRule = PolicyRule & Subject & { readonly kind: SubjectRuleKind };

export function isSubjectRule(rule: PolicyRule): rule is SubjectRule {
  return (subjectRuleKinds as readonly string[]).includes(rule.kind);
}

/** The property of a requester that a selector matches. Groups match users or hosts. */
export const dimensionOf: Readonly<Record<SelectorKind, SelectorKind>> = {
  user: 'user',
  group: 'user',
  host: 'host',
  hostGroup: 'host',
  display: 'display',
  address: 'address',
  project: 'project',
  product: 'product',
};

/** Group members, and the groups of each member. */
export class Membership {
  readonly #members: Readonly<Record<'group' | 'hostGroup', Readonly<Record<string, readonly string[]>>>>;
  readonly #groups = { user: new Map<string, string[]>(), host: new Map<string, string[]>() };
  readonly #open: Readonly<Record<'group' | 'hostGroup', ReadonlySet<string>>>;
  readonly #hasPatterns: boolean;

  constructor({ groups, hostGroups, directoryGroups = {}, patterns }: PolicyDocument) {
    this.#hasPatterns = patterns === true;
    const openIn = (all: PolicyDocument['groups']) =>
      Object.entries(all).flatMap(([name, members]) =>
        members.length === 0 || (this.#hasPatterns && members.some(hasWildcard)) ? name : [],
      );
    this.#open = {
      group: new Set([...Object.keys(directoryGroups), ...openIn(groups)]),
      hostGroup: new Set(openIn(hostGroups)),
    };
    this.#members = { group: groups, hostGroup: hostGroups };
    for (const [of, all] of [
      ['user', groups],
      ['host', hostGroups],
    ] as const)
      for (const [group, members] of Object.entries(all))
        for (const member of members) {
          const groupsOfMember = this.#groups[of].get(member);
          if (groupsOfMember === undefined) this.#groups[of].set(member, [group]);
          else groupsOfMember.push(group);
        }
  }

  /**
   * Whether the policy does not list all members of a subject: a pattern, or a group that has one, comes from the
   * directory, or is empty for now. Nothing can be concluded from its members.
   */
  isOpen({ by, name }: Subject): boolean {
    if (by === 'group' || by === 'hostGroup') return this.#open[by].has(name);
    return this.#hasPatterns && isPatternSubject({ by, name });
  }

  /** The members of a group. Any other subject is returned as its only member. */
  *each(subject: Subject): Iterable<Subject> {
    const { by, name } = subject;
    if (by !== 'group' && by !== 'hostGroup') yield subject;
    else if (Object.hasOwn(this.#members[by], name))
      for (const member of this.#members[by][name]!) yield { by: dimensionOf[by], name: member };
  }

  /** The groups of a user or host. */
  groupsOf({ by, name }: Subject): readonly Subject[] {
    if (by !== 'user' && by !== 'host') return [];
    const group = by === 'user' ? 'group' : 'hostGroup';
    return (this.#groups[by].get(name) ?? []).map((one) => ({ by: group, name: one }));
  }
}

/** Whether a selector names a group. */
export function isGroup(by: SelectorKind): boolean {
  return by === 'group' || by === 'hostGroup';
}

/** Rules of one kind, indexed by feature and subject. */
export class RulesBySubject {
  readonly #membership: Membership;
  readonly #rules = new Map<string, SubjectRule>();
  readonly #lengths = new Set<number>();
  /** Prefix length → the address ranges of all rules, shortened to this length. */
  readonly #shortened = new Map<number, ReadonlySet<string>>();

  constructor(membership: Membership, rules: readonly SubjectRule[]) {
    this.#membership = membership;
    for (const rule of rules) {
      const key = subjectKey(rule.feature, rule);
      if (!this.#rules.has(key)) this.#rules.set(key, rule);
      const range = rule.by === 'address' ? readRange(rule.name) : undefined;
      if (range !== undefined) this.#lengths.add(range.length);
    }
  }

  /** The rule for exactly this subject. */
  get(feature: string, subject: Subject): SubjectRule | undefined {
    return this.#rules.get(subjectKey(feature, subject));
  }

  /** The rule with this selector that applies to a subject: the one with its name, or else `*`. */
  own(feature: string, { by, name }: Subject): SubjectRule | undefined {
    const isSeveral = isGroup(by) || this.#membership.isOpen({ by, name });
    return this.get(feature, { by, name }) ?? (isSeveral ? undefined : this.get(feature, { by, name: '*' }));
  }

  /** Whether a rule applies to this address range or a part of it. */
  isWithin(feature: string, { by, name }: Subject): boolean {
    const range = by === 'address' ? readRange(name) : undefined;
    if (range === undefined) return false;
    let shortened = this.#shortened.get(range.length);
    if (shortened === undefined) {
      shortened = new Set(
        [...this.#rules.values()].flatMap((rule) => {
          const narrow = rule.by === 'address' ? readRange(rule.name) : undefined;
          if (narrow === undefined || narrow.length < range.length) return [];
          return [rangeKey(rule.feature, range.length, narrow.prefix >> BigInt(narrow.length - range.length))];
        }),
      );
      this.#shortened.set(range.length, shortened);
    }
    return shortened.has(rangeKey(feature, range.length, range.prefix));
  }

  /**
   * Rules that apply to the whole subject: its own, those of its groups, and those of wider address ranges. For a
   * group, the rules of its members are not included.
   */
  covering(feature: string, subject: Subject): readonly SubjectRule[] {
    if (this.#rules.size === 0) return [];
    const range = subject.by === 'address' ? readRange(subject.name) : undefined;
    const wider =
      range === undefined
        ? []
        : [...this.#lengths]
            .filter((length) => length < range.length)
            .map((length) => this.#rules.get(rangeKey(feature, length, range.prefix >> BigInt(range.length - length))));
    const groups = this.#membership.groupsOf(subject).map((group) => this.get(feature, group));
    return [this.own(feature, subject), ...groups, ...wider].filter((rule) => rule !== undefined);
  }
}

/** A key for a feature and a subject. It is the same for all spellings of an address. */
export function subjectKey(feature: string, { by, name }: Subject): string {
  const range = by === 'address' ? readRange(name) : undefined;
  return range === undefined ? JSON.stringify([feature, by, name]) : rangeKey(feature, range.length, range.prefix);
}

function rangeKey(feature: string, length: number, prefix: bigint): string {
  return JSON.stringify([feature, 'address', length, prefix.toString(36)]);
}
