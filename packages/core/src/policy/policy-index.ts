import { allSteps } from '../steps/all-steps.ts';
import type { PolicyDocument, PolicyRule, RequesterAttributes, SettingKind } from './document.ts';
import { membershipsOf } from './name-table.ts';
import { type CountedRule, newCounted, Reservations, ReserveList } from './reservations.ts';
import { type Memberships, RuleSet } from './rule-set.ts';
import { dimensionOf, type SubjectRule } from './rule-subjects.ts';
import { UserGroups } from './user-groups.ts';
import { foldDocument } from './user-names.ts';

/** A `max` or `reserve` rule that applies to a requester, and the subject whose seats it counts. */
export interface Counted {
  readonly counted: CountedRule;
  readonly subject: string;
}

/** The rules that apply to one feature, and the seats that they count. */
export interface FeaturePolicy {
  readonly own: RuleSet;
  /** The rules for every feature (`*`). */
  readonly star: RuleSet;
  /** The `max` rules that have applied to somebody. */
  readonly counted: Map<SubjectRule, CountedRule>;
  readonly reservations: Reservations;
}

/**
 * The verdict of a feature's rules on a requester. The counts in it are the policy's own, so they change with later
 * grants.
 */
export interface Verdict {
  /** The first `exclude` rule that applies. */
  readonly excludedBy: PolicyRule | undefined;
  /** The first rule of the `include` list that applies, if it does not name the requester. */
  readonly notIncludedBy: PolicyRule | undefined;
  readonly max: readonly Counted[];
  readonly reserve: readonly Counted[];
  readonly priority: number;
  readonly priorityBy: PolicyRule | undefined;
}

/** Indexes the rules by feature, with one rule in each step. */
export function* ruleSetsOf(document: PolicyDocument): Generator<void, ReadonlyMap<string, RuleSet>> {
  const { rules } = foldDocument({ ...document, groups: {}, hostGroups: {} });
  const sets = new Map<string, RuleSet>();
  for (const rule of rules) {
    yield;
    const set = sets.get(rule.feature) ?? new RuleSet(document.patterns === true);
    sets.set(rule.feature, set);
    set.add(rule);
  }
  return sets;
}

/**
 * A policy, indexed by subject. The rules for a requester are found by hash, in time that does not depend on the number
 * of rules.
 */
export class PolicyIndex {
  readonly document: PolicyDocument;
  readonly #sets: ReadonlyMap<string, RuleSet>;
  readonly #features = new Map<string, FeaturePolicy>();
  readonly #memberships: Memberships;
  readonly #star: RuleSet;
  readonly #starReserves: ReserveList;
  #last: { readonly feature: string; readonly requester: RequesterAttributes; readonly verdict: Verdict } | undefined;

  constructor(
    document: PolicyDocument,
    users = new UserGroups(document),
    hosts = allSteps(membershipsOf(document, 'hostGroups')),
    sets = allSteps(ruleSetsOf(document)),
  ) {
    this.document = document;
    this.#memberships = { users, hosts };
    this.#sets = sets;
    this.#star = this.#sets.get('*') ?? new RuleSet();
    this.#starReserves = new ReserveList(this.#star.reserves);
  }

  /** The rules that apply to a feature, and the seats that they count. */
  of(feature: string): FeaturePolicy {
    let found = this.#features.get(feature);
    if (found === undefined) {
      const own = this.#sets.get(feature) ?? new RuleSet();
      const reservations = new Reservations(new ReserveList(own.reserves), this.#starReserves);
      found = { own, star: this.#star, counted: new Map(), reservations };
      this.#features.set(feature, found);
    }
    return found;
  }

  /**
   * Applies a feature's rules to a requester. The last verdict is cached, because one command asks for it several
   * times.
   */
  evaluate(feature: string, requester: RequesterAttributes): Verdict {
    const last = this.#last;
    if (last !== undefined && last.feature === feature && isSame(last.requester, requester)) return last.verdict;
    const verdict = this.#evaluate(this.of(feature), this.#folded(requester));
    this.#last = { feature, requester, verdict };
    return verdict;
  }

  /**
   * The rule that forbids a requester to borrow: the first `excludeBorrow` that applies, or else the first rule of an
   * `includeBorrow` list that does not name the requester.
   */
  borrowBarredBy(feature: string, requester: RequesterAttributes): PolicyRule | undefined {
    const { own, star } = this.of(feature);
    const found: SubjectRule[] = [];
    for (const set of [own, star]) set.find(this.#folded(requester), this.#memberships, (rule) => found.push(rule));
    const [excludedBy] = found.filter(({ kind }) => kind === 'excludeBorrow').sort((a, b) => a.line - b.line);
    const list = own.firstIncludeBorrow ?? star.firstIncludeBorrow;
    const isListed = found.some((rule) => rule.kind === 'includeBorrow' && rule.feature === list?.feature);
    return excludedBy ?? (isListed ? undefined : list);
  }

  /**
   * Drops the cached verdict. Must be called when the members of a directory group or the ledger version have changed.
   */
  groupsChanged(): void {
    this.#last = undefined;
  }

  /** Whether the feature has rules that count seats: `max` or `reserve`. */
  counts(feature: string): boolean {
    return this.#star.isCounting || this.#sets.get(feature)?.isCounting === true;
  }

  /** The feature's own setting, or else the one for every feature. */
  setting(feature: string, kind: SettingKind): PolicyRule | undefined {
    return this.#sets.get(feature)?.settings.get(kind) ?? this.#star.settings.get(kind);
  }

  #folded(requester: RequesterAttributes): RequesterAttributes {
    const { names } = this.#memberships.users;
    const user = names.folded(requester.user);
    const host = names.foldedHost(requester.host);
    const via = requester.via && names.folded(requester.via);
    return user === requester.user && host === requester.host && via === requester.via
      ? requester
      : { ...requester, user, host, via };
  }

  #evaluate(policy: FeaturePolicy, requester: RequesterAttributes): Verdict {
    const verdict = new VerdictBuilder(policy, requester, this.#memberships);
    // The feature's own rules come first: its `include` list and priorities replace those for every feature.
    verdict.collect(policy.own);
    verdict.collect(policy.star);
    return verdict;
  }
}

/** Collects the rules that apply to a requester. */
class VerdictBuilder implements Verdict {
  readonly #policy: FeaturePolicy;
  readonly #requester: RequesterAttributes;
  readonly #memberships: Memberships;
  excludedBy: SubjectRule | undefined;
  notIncludedBy: PolicyRule | undefined;
  readonly max: Counted[] = [];
  readonly reserve: Counted[] = [];
  priorityBy: SubjectRule | undefined;
  #hasList = false;
  #isListed = false;
  #highestPriorityBy: SubjectRule | undefined;

  constructor(policy: FeaturePolicy, requester: RequesterAttributes, memberships: Memberships) {
    this.#memberships = memberships;
    this.#policy = policy;
    this.#requester = requester;
  }

  get priority(): number {
    return this.priorityBy?.count ?? 0;
  }

  collect(set: RuleSet): void {
    this.#isListed = false;
    this.#highestPriorityBy = undefined;
    set.find(this.#requester, this.#memberships, (rule) => this.#add(rule));
    const { via } = this.#requester;
    if (via !== undefined) set.find(accountOf(via), this.#memberships, (rule) => this.#addForService(rule));
    this.priorityBy ??= this.#highestPriorityBy;
    if (this.#hasList || set.firstInclude === undefined) return;
    this.#hasList = true;
    if (!this.#isListed) this.notIncludedBy = set.firstInclude;
  }

  #add(rule: SubjectRule): void {
    switch (rule.kind) {
      case 'exclude':
        if (this.excludedBy === undefined || rule.line < this.excludedBy.line) this.excludedBy = rule;
        return;
      case 'include':
        this.#isListed = true;
        return;
      case 'excludeBorrow':
      case 'includeBorrow':
        return;
      case 'max':
        this.#count(this.max, rule);
        return;
      case 'reserve':
        this.#count(this.reserve, rule);
        return;
      case 'priority': {
        const best = this.#highestPriorityBy;
        if (best === undefined || rule.count! > best.count! || (rule.count === best.count && rule.line < best.line))
          this.#highestPriorityBy = rule;
      }
    }
  }

  /**
   * A rule that names a service's account bars or caps all that the service asks for. A `*` rule doesn't, or a limit
   * for each user would be that of the whole service.
   */
  #addForService(rule: SubjectRule): void {
    if (rule.name === '*' || dimensionOf[rule.by] !== 'user') return;
    const isCounted = this.max.some(({ counted }) => counted.rule === rule);
    if (rule.kind === 'exclude' || (rule.kind === 'max' && !isCounted)) this.#add(rule);
  }

  /** Inserts the rule in the order of lines. The list is short, and most rules are found in this order. */
  #count(list: Counted[], rule: SubjectRule): void {
    let at = list.length;
    while (at > 0 && list[at - 1]!.counted.rule.line > rule.line) at--;
    const counted = {
      counted: countedOf(this.#policy, rule),
      subject: subjectOf(rule, this.#requester, this.#memberships),
    };
    if (at === list.length) list.push(counted);
    else list.splice(at, 0, counted);
  }
}

/** A requester whom only rules on users and groups can name. */
function accountOf(user: string): RequesterAttributes {
  return { user, host: '', project: '', product: '', display: '', address: '' };
}

function isSame(a: RequesterAttributes, b: RequesterAttributes): boolean {
  return (
    a.user === b.user &&
    a.via === b.via &&
    a.host === b.host &&
    a.address === b.address &&
    a.display === b.display &&
    a.project === b.project &&
    a.product === b.product
  );
}

/**
 * The subject whose seats a rule counts. A `*` rule counts each user, host and so on separately. Other rules count all
 * their subjects together, as ''.
 */
function subjectOf({ by, name }: SubjectRule, requester: RequesterAttributes, { users }: Memberships): string {
  if (name !== '*' || by === 'group' || by === 'hostGroup') return '';
  return by === 'user' ? users.names.canonical(requester.user) : requester[by];
}

function countedOf({ counted, reservations }: FeaturePolicy, rule: SubjectRule): CountedRule {
  if (rule.kind === 'reserve') return reservations.countedOf(rule);
  let found = counted.get(rule);
  if (found === undefined) {
    found = newCounted(rule, -1);
    counted.set(rule, found);
  }
  return found;
}
