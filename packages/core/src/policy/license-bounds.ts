import { parseVersion } from '../license/feature-versions.ts';
import type { LicenseFeature } from '../license/license.ts';
import { featureNames, type SuppliedFeature, unpackFeatures } from '../license/packages.ts';
import {
  isBorrowerKind,
  type PolicyDocument,
  type PolicyRule,
  policyLimits,
  ruleText,
  settingKinds,
} from './document.ts';
import { policyCauseText } from './issue-causes.ts';
import type { PolicyIssue } from './issues.ts';
import { MaxDefaults } from './max-defaults.ts';
import { reservedShare } from './reservations.ts';

/** One version of a feature, summed over all license files. */
interface Licensed {
  readonly name: string;
  readonly count: number;
  readonly overdraft: number;
  readonly lingerSeconds: number;
  readonly borrow: LicenseFeature['borrow'];
  readonly model: Model;
}

/** The license model: floating seats, seats with named users, or metered units. */
type Model = 'seats' | 'named' | 'metered';

/** Kinds of rules that have no effect on features of a model, and why. */
const withoutEffect: Readonly<
  Record<Model, { readonly kinds: ReadonlySet<PolicyRule['kind']>; readonly why: string }>
> = {
  seats: { kinds: new Set(), why: '' },
  named: {
    kinds: new Set(['reserve', 'priority', 'linger'] as const),
    why: 'its seats are assigned to named users, so there is no contention for them.',
  },
  metered: {
    kinds: new Set([
      'max',
      'reserve',
      'priority',
      'idle',
      'linger',
      'borrow',
      'includeBorrow',
      'excludeBorrow',
    ] as const),
    why: 'the feature is metered: its units are consumed, so they are never held or queued for.',
  },
};

/** A suite or a pool of tokens that licenses a feature in addition to the feature's own seats. */
interface Covering {
  readonly name: string;
  readonly kind: 'suite' | 'tokens';
  /** How many seats of the feature it can provide, with overdraft. */
  readonly seats: number;
}

/** Rules for the seats of a pool, whichever feature they are checked out as. */
const seatRuleKinds: ReadonlySet<PolicyRule['kind']> = new Set(['reserve', 'linger', 'overdraft', 'borrow'] as const);

const noBorrowingText = 'the license does not allow borrowing.';

/**
 * Finds rules without effect under a license. A policy can only restrict a license, so a rule that restricts nothing
 * has no effect.
 */
export class LicenseBounds {
  readonly #pools: ReadonlyMap<string, readonly Licensed[]>;
  readonly #features: readonly LicenseFeature[];
  #names: readonly string[] | undefined;
  readonly #covering: ReadonlyMap<string, readonly Covering[]>;
  readonly #packages: ReadonlySet<string>;
  readonly #settings = new Map<string, PolicyRule>();
  readonly #maxDefaults: MaxDefaults;

  constructor(features: readonly LicenseFeature[], policy: Pick<PolicyDocument, 'rules' | 'patterns'>) {
    const supplied = unpackFeatures(features);
    this.#pools = poolsOf(supplied);
    this.#covering = coveringOf(supplied);
    this.#features = features;
    this.#packages = new Set(supplied.flatMap(({ fromPackage }) => fromPackage ?? []));
    this.#maxDefaults = new MaxDefaults(policy);
    for (const rule of policy.rules) if (isSetting(rule)) this.#settings.set(`${rule.kind} ${rule.feature}`, rule);
  }

  /** Names of the licensed features. */
  get names(): readonly string[] {
    this.#names ??= [...featureNames(this.#features)];
    return this.#names;
  }

  /** Why no product can check out a feature of this name; undefined if one can. */
  unknownFeature(name: string): string | undefined {
    if (this.#packages.has(name) && !this.#pools.has(name))
      return `"${name}" is a package: write rules for the features in it.`;
    const isKnown = name === '*' || this.#pools.has(name) || this.#covering.has(name);
    return isKnown ? undefined : `the license has no feature "${name}", so the rule can never match.`;
  }

  /** Why the license has nothing that a rule for one feature could apply to, whatever its subject and its numbers. */
  mismatchOf({ feature, kind }: PolicyRule): string | undefined {
    const pools = this.#pools.get(feature) ?? [];
    const [pool] = pools;
    if (pool !== undefined) return canAffect(kind, pools) ? undefined : withoutEffect[pool.model].why;
    const [covering] = this.#covering.get(feature) ?? [];
    if (covering === undefined || !seatRuleKinds.has(kind)) return this.unknownFeature(feature);
    const used = covering.kind === 'suite' ? 'seats' : 'tokens';
    return `"${feature}" has no seats of its own: write this rule for "${covering.name}", whose ${used} it uses.`;
  }

  /** Why a rule has no effect under the license; empty if it has one. */
  problemsOf(rule: PolicyRule): readonly string[] {
    const mismatch = this.mismatchOf(rule);
    if (mismatch !== undefined) return [mismatch];
    const all = this.#featuresOf(rule);
    const [covering] = this.#covering.get(rule.feature) ?? [];
    if (all.length === 0 && covering !== undefined) return this.#problemsOfCovered(rule);
    const features = all.filter((pools) => canAffect(rule.kind, pools));
    const [unaffected] = all.flat();
    if (features.length === 0 && unaffected !== undefined) return [withoutEffect[unaffected.model].why];
    if (features.length === 0)
      return rule.feature === '*' && this.#pools.size > 0
        ? ['each feature has its own rule of this kind, which replaces this one.']
        : [];
    // A feature may also be borrowed from a suite or tokens.
    if (isBorrowerKind(rule.kind))
      return covering !== undefined || features.flat().some(({ borrow }) => borrow !== undefined)
        ? []
        : [noBorrowingText];
    const problem = this.#problemOf(rule, features);
    return rule.kind === 'borrow' ? this.#borrow(rule, features) : problem === undefined ? [] : [problem];
  }

  /** Checks a rule for a feature that is licensed only by a suite or tokens. */
  #problemsOfCovered(rule: PolicyRule): readonly string[] {
    const problem = rule.kind === 'max' ? this.#unreachable(rule) : undefined;
    return problem === undefined ? [] : [problem];
  }

  #unreachable(rule: PolicyRule): string | undefined {
    const seats = Math.max(...(rule.feature === '*' ? this.names : [rule.feature]).map((name) => this.#seatsFor(name)));
    const hasEffect = rule.count! < seats || this.#maxDefaults.replacedBy(rule) < seats;
    return hasEffect ? undefined : `there are ${seats} seats, so this limit can never be reached.`;
  }

  /** The most seats of a feature that can be in use: its own, and the seats that suites and tokens can provide. */
  #seatsFor(name: string): number {
    const own = (this.#pools.get(name) ?? []).map((pool) => pool.count + this.#overdraftOf(pool));
    return sum([...own, ...(this.#covering.get(name) ?? []).map(({ seats }) => seats)]);
  }

  #problemOf(rule: PolicyRule, features: readonly (readonly Licensed[])[]): string | undefined {
    const pools = features.flat();
    switch (rule.kind) {
      case 'overdraft': {
        const most = Math.max(...pools.map(({ overdraft }) => overdraft));
        return rule.count! < most || (rule.count === most && this.#replaces(rule))
          ? undefined
          : `the license allows an overdraft of ${most} seats. A policy can only reduce it.`;
      }
      case 'linger': {
        const licensed = pools.map(({ lingerSeconds }) => lingerSeconds * 1000);
        // A `*` rule has an effect if it extends lingering for one feature. A rule for a single feature must not be
        // shorter than the license in any version: that would be a mistake.
        const most = Math.max(...licensed);
        const isLonger =
          rule.feature === '*'
            ? rule.ms! > Math.min(...licensed)
            : rule.ms! >= most && licensed.some((ms) => ms < rule.ms!);
        return isLonger || (rule.ms === most && this.#replaces(rule))
          ? undefined
          : `the license sets a linger time of ${most / 1000} s. A policy can only extend it.`;
      }
      case 'max':
        return this.#unreachable(rule);
      case 'reserve':
      case 'priority':
        return pools.every(({ count }) => count === Number.POSITIVE_INFINITY)
          ? 'the feature is uncounted, so requests are never queued.'
          : undefined;
      default:
        return undefined;
    }
  }

  #borrow(rule: PolicyRule, features: readonly (readonly Licensed[])[]): readonly string[] {
    const borrowable = features
      .map((pools) => pools.filter(({ borrow }) => borrow !== undefined))
      .filter((pools) => pools.length > 0);
    if (borrowable.length === 0) return [noBorrowingText];
    const { longestMs, countMax, keep = 0 } = rule.borrow!;
    const longest = Math.max(...borrowable.flat().map(({ borrow }) => borrow!.longestSeconds * 1000));
    const most = Math.max(...borrowable.map((pools) => sum(pools.map(({ borrow }) => borrow!.countMax))));
    // `keep` is compared with the largest feature that can be borrowed: a `*` rule that has an effect there is useful.
    const seats = Math.max(...borrowable.map((pools) => sum(pools.map(({ count }) => count))));
    const isWithin = (asked: number | undefined, licensed: number) =>
      asked === undefined || asked < licensed || (asked === licensed && this.#replaces(rule));
    if (longestMs === undefined && countMax === undefined && keep === 0 && !this.#replaces(rule))
      return ['the rule sets no limit.'];
    return [
      isWithin(longestMs, longest)
        ? undefined
        : `the license allows borrowing for ${longest / 1000} s. A policy can only shorten this time.`,
      isWithin(countMax, most)
        ? undefined
        : `the license allows ${most} borrowed seats. A policy can only reduce this number.`,
      keep > 0 && seats === Number.POSITIVE_INFINITY
        ? 'the feature is uncounted, so this many seats are always free.'
        : undefined,
      keep > 0 && keep >= seats
        ? `there are ${seats} seats, so none could be borrowed. If that is intended, write "countMax: 0".`
        : undefined,
      keep < seats && (countMax ?? 0) > seats - keep
        ? `with ${keep} of ${seats} seats kept free, ${countMax} can never be borrowed.`
        : undefined,
    ].filter((problem) => problem !== undefined);
  }

  /**
   * Finds reservations that are not met in full, because earlier ones leave too few seats. It stops after `rulesMax`
   * remarks, since rules for every feature could fill the memory with one for each rule and feature.
   */
  overReserved(rules: readonly PolicyRule[]): readonly PolicyIssue[] {
    const reserved = new Map<string, number>();
    let found = 0;
    const ordered = [
      ...rules.filter(({ feature }) => feature !== '*'),
      ...rules.filter(({ feature }) => feature === '*'),
    ];
    return ordered.flatMap((rule) => {
      if (rule.kind !== 'reserve' || found >= policyLimits.rulesMax) return [];
      const names =
        rule.feature === '*'
          ? this.names.filter((name) => canAffect(rule.kind, this.#pools.get(name)))
          : [rule.feature];
      return names.flatMap((name) => {
        const pools = this.#pools.get(name);
        if (pools === undefined) return [];
        const free = sum(pools.map((pool) => pool.count + this.#overdraftOf(pool)));
        const ahead = reserved.get(name) ?? 0;
        reserved.set(name, ahead + rule.count!);
        const share = reservedShare({ free, ahead, unused: rule.count! });
        if (share === rule.count) return [];
        found++;
        const cause = { code: 'RESERVATION_NOT_MET', values: { feature: name, unreserved: share } } as const;
        return [{ line: rule.line, message: `${ruleText(rule)}: ${policyCauseText(cause)}`, isRemark: true, cause }];
      });
    });
  }

  /** The pools of each feature that the rule applies to. */
  #featuresOf(rule: PolicyRule): readonly (readonly Licensed[])[] {
    if (rule.feature !== '*') return [this.#pools.get(rule.feature) ?? []].filter((pools) => pools.length > 0);
    const all = [...this.#pools.keys()];
    const names = isSetting(rule) ? all.filter((name) => !this.#settings.has(`${rule.kind} ${name}`)) : all;
    return names.map((name) => this.#pools.get(name)!);
  }

  /**
   * Whether a feature's own rule replaces one for every feature. It may then repeat what the license says, to exempt
   * the feature.
   */
  #replaces({ kind, feature }: PolicyRule): boolean {
    return feature !== '*' && this.#settings.has(`${kind} *`);
  }

  #overdraftOf({ name, overdraft }: Licensed): number {
    const rule = this.#settings.get(`overdraft ${name}`) ?? this.#settings.get('overdraft *');
    return Math.min(overdraft, rule?.count ?? overdraft);
  }
}

/** Whether rules of this kind can have an effect on at least one version of a feature. */
function canAffect(kind: PolicyRule['kind'], pools: readonly Licensed[] = []): boolean {
  return pools.length === 0 || pools.some(({ model }) => !withoutEffect[model].kinds.has(kind));
}

function coveringOf(features: readonly SuppliedFeature[]): ReadonlyMap<string, readonly Covering[]> {
  const covering = new Map<string, Covering[]>();
  for (const { name, count, overdraft = 0, suite = [], tokens = [] } of features) {
    const priced = [...suite.map((one) => ({ ...one, tokens: 1 })), ...tokens];
    // A checkout without a version takes the one that costs the fewest tokens.
    for (const feature of new Set(priced.map((one) => one.name))) {
      const price = Math.min(...priced.filter((one) => one.name === feature).map((one) => one.tokens));
      const seats = count === 'uncounted' ? Number.POSITIVE_INFINITY : Math.floor((count + overdraft) / price);
      const kind = suite.length > 0 ? 'suite' : 'tokens';
      covering.set(feature, [...(covering.get(feature) ?? []), { name, kind, seats }]);
    }
  }
  return covering;
}

function poolsOf(features: readonly SuppliedFeature[]): ReadonlyMap<string, readonly Licensed[]> {
  const pools = new Map<string, Map<string, Licensed>>();
  for (const { name, version, count, overdraft = 0, lingerSeconds = 0, borrow, metered, named } of features) {
    const versions = pools.get(name) ?? new Map<string, Licensed>();
    pools.set(name, versions);
    const key = parseVersion(version).join('.');
    const before = versions.get(key);
    versions.set(key, {
      name,
      count: (before?.count ?? 0) + (count === 'uncounted' ? Number.POSITIVE_INFINITY : count),
      overdraft: (before?.overdraft ?? 0) + overdraft,
      lingerSeconds,
      borrow,
      model: metered !== undefined ? 'metered' : named !== undefined ? 'named' : 'seats',
    });
  }
  return new Map([...pools].map(([name, versions]) => [name, [...versions.values()]]));
}

function isSetting({ kind }: PolicyRule): boolean {
  return (settingKinds as readonly string[]).includes(kind);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
