import type { PolicyDocument, SelectorKind } from './document.ts';
import type { PolicyIssueCause } from './issue-causes.ts';
import { MaxDefaults } from './max-defaults.ts';
import { dimensionOf, isGroup, Membership, RulesBySubject, type Subject, type SubjectRule } from './rule-subjects.ts';

/** Everyone has a user and a host, so a rule for either `*` applies to everyone. */
const everybody: readonly Subject[] = [
  { by: 'user', name: '*' },
  { by: 'host', name: '*' },
];

/** The kinds of rules that say who may check a feature out, and who may borrow it. */
const lists = {
  checkout: { include: 'include', exclude: 'exclude' },
  borrow: { include: 'includeBorrow', exclude: 'excludeBorrow' },
} as const;

/** A `max` rule on a service's account counts the seats of its users. `include` and `*` rules ignore that account. */
function mayCapService({ kind, by, name }: SubjectRule): boolean {
  return kind === 'max' && dimensionOf[by] === 'user' && name !== '*';
}

/**
 * Finds rules that contradict each other or can never match. It looks rules up by hash, since a policy may have 20 000
 * of them.
 */
export class RuleConflicts {
  readonly #kinds: (typeof lists)[keyof typeof lists];
  readonly #membership: Membership;
  readonly #lists = new Map<string, SubjectRule[]>();
  readonly #includes: RulesBySubject;
  /** Feature → the property that all rules of its `include` list match; undefined if they match different ones. */
  readonly #listDimensions = new Map<string, SelectorKind | undefined>();
  readonly #names: readonly string[];
  readonly #excludes: RulesBySubject;
  readonly #max: RulesBySubject;
  readonly #maxRules: readonly SubjectRule[];
  readonly #maxDefaults: MaxDefaults;

  /**
   * @param rules Sorted by line.
   * @param names The licensed features.
   * @param use Selects the `include` and `exclude` lists that the rules are compared with.
   */
  constructor(
    document: PolicyDocument,
    rules: readonly SubjectRule[],
    names: readonly string[],
    use: keyof typeof lists,
  ) {
    this.#kinds = lists[use];
    const of = (kind: SubjectRule['kind']) => rules.filter((rule) => rule.kind === kind);
    this.#membership = new Membership(document);
    this.#names = names;
    this.#excludes = new RulesBySubject(this.#membership, of(this.#kinds.exclude));
    this.#maxRules = of('max');
    this.#maxDefaults = new MaxDefaults(document);
    this.#max = new RulesBySubject(this.#membership, this.#maxRules);
    this.#includes = new RulesBySubject(this.#membership, of(this.#kinds.include));
    for (const rule of of(this.#kinds.include)) {
      const list = this.#lists.get(rule.feature);
      if (list === undefined) this.#lists.set(rule.feature, [rule]);
      else list.push(rule);
    }
  }

  /** Why a rule can never match, or contradicts another; undefined if it does neither. */
  problemOf(rule: SubjectRule): PolicyIssueCause | undefined {
    if (mayCapService(rule)) return this.#excluded(rule) ?? this.#redundant(rule, (other) => other.name !== '*');
    return this.#excluded(rule) ?? this.#notIncluded(rule) ?? this.#limited(rule);
  }

  /**
   * Reports a `max` rule that has no effect, but is no error: it may be meant for a service, or its group may grow until
   * the members' own limits reach it.
   */
  remarkOn(rule: SubjectRule): PolicyIssueCause | undefined {
    if (!mayCapService(rule)) return this.#outOfReach(rule);
    const cause = this.#notIncluded(rule) ?? this.#redundant(rule) ?? this.#outOfReach(rule);
    return cause && ({ ...cause, values: { ...cause.values, except: 'service' } } as PolicyIssueCause);
  }

  #outOfReach(rule: SubjectRule): PolicyIssueCause | undefined {
    const total = rule.kind === 'max' ? this.#shortfallTotal(rule) : undefined;
    return total === undefined ? undefined : { code: 'LIMIT_OUT_OF_REACH', values: { total } };
  }

  /** Reports a rule whose subject is excluded. It never matches, because `exclude` takes precedence. */
  #excluded(rule: SubjectRule): PolicyIssueCause | undefined {
    if (rule.kind === this.#kinds.exclude) return undefined;
    for (const feature of new Set([rule.feature, '*'])) {
      const by = this.#excluder(feature, rule);
      if (by === undefined) continue;
      const subject = by.by === rule.by && by.name === rule.name ? 'same' : 'covered';
      return { code: 'SUBJECT_EXCLUDED', values: { otherLine: by.line, kind: this.#kinds.exclude, subject } };
    }
    return undefined;
  }

  /**
   * The rule that excludes the whole subject. If all members of a group are excluded by rules of their own, the first
   * of these.
   */
  #excluder(feature: string, subject: Subject): SubjectRule | undefined {
    for (const all of everybody) {
      const rule = this.#excludes.get(feature, all);
      if (rule !== undefined) return rule;
    }
    const [rule] = this.#excludes.covering(feature, subject);
    if (rule !== undefined || !isGroup(subject.by) || this.#membership.isOpen(subject)) return rule;
    let first: SubjectRule | undefined;
    for (const member of this.#membership.each(subject)) {
      const [excludes] = this.#excludes.covering(feature, member);
      if (excludes === undefined) return undefined;
      first ??= excludes;
    }
    return first;
  }

  /**
   * Reports a rule whose subject an `include` list denies, but only if the list and the rule match the same property.
   * Otherwise subjects of the rule may be on the list by another property.
   */
  #notIncluded(rule: SubjectRule): PolicyIssueCause | undefined {
    if (rule.kind === this.#kinds.include) return this.#replaced(rule);
    if (rule.kind === this.#kinds.exclude) return undefined;
    const isOfAll = rule.feature === '*' && this.#names.some((name) => this.#lists.has(name));
    const feature = this.#lists.has(rule.feature) ? rule.feature : '*';
    const list = this.#lists.get(feature);
    if (isOfAll || list === undefined || rule.name === '*' || this.#membership.isOpen(rule)) return undefined;
    if (!this.#isListBy(feature, list, dimensionOf[rule.by])) return undefined;
    return this.#isNamed(feature, rule)
      ? undefined
      : { code: 'SUBJECT_NOT_INCLUDED', values: { otherLine: list[0]!.line } };
  }

  /** Whether all rules of an `include` list match this property, each with known names. */
  #isListBy(feature: string, list: readonly SubjectRule[], dimension: SelectorKind): boolean {
    let common = this.#listDimensions.get(feature);
    if (common === undefined) {
      const isOpen = (rule: SubjectRule) => rule.name === '*' || this.#membership.isOpen(rule);
      const dimensions = new Set(list.map((rule) => (isOpen(rule) ? undefined : dimensionOf[rule.by])));
      common = dimensions.size === 1 ? [...dimensions][0] : undefined;
      this.#listDimensions.set(feature, common);
    }
    return common === dimension;
  }

  /** Reports an `include` rule for every feature if each feature has its own list, which replaces it. */
  #replaced({ feature }: SubjectRule): PolicyIssueCause | undefined {
    return feature === '*' && this.#names.length > 0 && this.#names.every((name) => this.#lists.has(name))
      ? { code: 'LIST_REPLACED', values: { kind: this.#kinds.include } }
      : undefined;
  }

  /** Whether an `include` list for the same property names the subject, a part of it or one of its members. */
  #isNamed(feature: string, subject: Subject): boolean {
    if (this.#includes.covering(feature, subject).length > 0 || this.#includes.isWithin(feature, subject)) return true;
    for (const member of this.#membership.each(subject))
      if (this.#includes.covering(feature, member).length > 0) return true;
    return false;
  }

  #limited(rule: SubjectRule): PolicyIssueCause | undefined {
    if (rule.kind === 'max') return this.#redundant(rule);
    return rule.kind === 'reserve' ? this.#overLimit(rule) : undefined;
  }

  /**
   * Reports a `max` rule as redundant if another one applies to its whole subject, and is higher neither than the rule
   * nor than the `*` limit that the rule replaces.
   *
   * @param isCompared Selects the other rules.
   */
  #redundant(
    rule: SubjectRule,
    isCompared: (other: SubjectRule) => boolean = () => true,
  ): PolicyIssueCause | undefined {
    const lowest = Math.min(rule.count!, this.#maxDefaults.replacedBy(rule));
    const stricterIn = (feature: string) =>
      this.#max
        .covering(feature, rule)
        .find((other) => other !== rule && isCompared(other) && other.count! <= lowest && this.#isForEach(other, rule));
    const features = rule.feature === '*' ? [] : ['*'];
    const other = [rule.feature, ...features].map(stricterIn).find((one) => one !== undefined);
    if (other !== undefined) return { code: 'LIMIT_REDUNDANT', values: { otherLine: other.line, limit: other.count! } };
    const [first] = rule.feature === '*' ? this.#names : [];
    return first !== undefined && this.#names.every((name) => stricterIn(name) !== undefined)
      ? { code: 'LIMIT_REDUNDANT', values: { otherLine: stricterIn(first)!.line } }
      : undefined;
  }

  /**
   * Whether `other` applies to everyone whom `rule` limits. A `*` limit does not apply to subjects that have a higher
   * limit by name.
   */
  #isForEach(other: SubjectRule, rule: SubjectRule): boolean {
    if (rule.name !== '*') return true;
    return !this.#maxRules.some(
      ({ feature, by, name, count }) =>
        feature === other.feature && by === other.by && name !== '*' && count! > rule.count!,
    );
  }

  /** Reports reserved seats that exceed the `max` limits of their subjects, and so could never be used. */
  #overLimit(rule: SubjectRule): PolicyIssueCause | undefined {
    const features = new Set([rule.feature, '*']);
    const [least] = [...features]
      .flatMap((feature) => this.#max.covering(feature, rule))
      .sort((a, b) => a.count! - b.count!);
    if (least !== undefined && least.count! < rule.count!)
      return { code: 'RESERVATION_OVER_LIMIT', values: { otherLine: least.line, usable: least.count! } };
    const total = this.#shortfallTotal(rule);
    if (total === undefined) return undefined;
    return { code: 'RESERVATION_OVER_LIMIT', values: { usable: total } };
  }

  /** The sum of the `max` limits of a group's members, if it is below the count of the group's rule. */
  #shortfallTotal(rule: SubjectRule): number | undefined {
    if (!isGroup(rule.by) || this.#membership.isOpen(rule)) return undefined;
    let total = 0;
    for (const member of this.#membership.each(rule)) {
      const limitIn = (feature: string) => this.#max.own(feature, member)?.count ?? Number.POSITIVE_INFINITY;
      total += Math.min(limitIn(rule.feature), limitIn('*'));
      if (total >= rule.count!) return undefined;
    }
    return total;
  }
}
