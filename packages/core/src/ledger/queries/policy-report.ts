import {
  type PolicyDocument,
  type RequesterAttributes,
  type RuleView,
  ruleText,
  viewRule,
} from '../../policy/document.ts';
import { membershipsOf } from '../../policy/name-table.ts';
import { PolicyIndex, ruleSetsOf } from '../../policy/policy-index.ts';
import { type DirectoryIndex, type DirectoryLookup, UserGroups } from '../../policy/user-groups.ts';
import { seatsOf } from '../borrows/borrow-records.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { attributesOf } from '../policy/access.ts';
import { fittingSources } from '../pools/sources.ts';
import { FrozenView } from '../state/frozen-view.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import { type LedgerRecord, seatsAsked } from '../state/records.ts';

/** A client whose next checkout of a held or queued feature would be denied. */
export interface PolicyDenial {
  readonly user: string;
  readonly host: string;
  readonly feature: string;
  readonly code: 'EXCLUDED' | 'NOT_INCLUDED' | 'MAX_REACHED' | 'BORROW_NOT_ALLOWED';
  readonly rule: RuleView;
  /** `MAX_REACHED`: the held and queued seats that the rule counts. */
  readonly has?: number;
}

/** The changes that a policy would make if it were put into force now. */
export interface PolicyPreview {
  readonly added: readonly string[];
  readonly removed: readonly string[];
  readonly areGroupsChanged: boolean;
  /** Lists at most `policyDenialsMax` denials. `deniedCount` is the total. */
  readonly denied: readonly PolicyDenial[];
  readonly deniedCount: number;
}

/** Records checked between two yields. One takes milliseconds if thousands of rules match its holder. */
const recordsPerStep = 8;

/**
 * Checks all grants, borrows and queued checkouts against a policy, as of the first step. Changes nothing. O(grants +
 * queue entries). The ledger may apply commands between the steps.
 */
export function* previewPolicy(
  state: LedgerState,
  document: PolicyDocument,
  supposed?: DirectoryLookup,
): Generator<void, PolicyPreview> {
  const view = new FrozenView(state);
  try {
    const groups = new UserGroups(
      document,
      (name) => supposed?.(name) ?? state.directory.lookup(name),
      state.userNamesOf(document),
      yield* membershipsOf(document, 'groups'),
      indexWithout(state.directory, supposed),
    );
    const hosts = yield* membershipsOf(document, 'hostGroups');
    const scan = new PolicyScan(new PolicyIndex(document, groups, hosts, yield* ruleSetsOf(document)));
    yield;
    for (const kind of [kinds.grant, kinds.queued, kinds.borrow]) {
      let checked = 0;
      for (let record = view.next(kind); record !== undefined; record = view.next(kind)) {
        scan.check(record);
        if (++checked % recordsPerStep === 0) yield;
      }
    }
    yield;
    return { ...(yield* changesOf(state, document)), ...scan.found() };
  } finally {
    view.close();
  }
}

/** The ledger's index does not know the supposed members. */
function indexWithout(index: DirectoryIndex, supposed: DirectoryLookup | undefined): DirectoryIndex {
  return {
    get revision() {
      return index.revision;
    },
    covers: (group) => supposed?.(group) === undefined && index.covers(group),
    groupsWith: (key) => index.groupsWith(key),
  };
}

/** Evaluates a policy for one grant, borrow or queued checkout at a time, and collects the denials. */
class PolicyScan {
  readonly #index: PolicyIndex;
  readonly #denied = new Map<string, PolicyDenial>();

  constructor(index: PolicyIndex) {
    this.#index = index;
  }

  check(record: LedgerRecord): void {
    if (record.kind === kinds.queued) {
      const requester = attributesOf(record);
      // A checkout that waits for a limit counts toward no rule.
      const count = record.limitAt === undefined ? record.count : 0;
      this.#check(record.feature.name, requester, count, undefined);
      for (const source of fittingSources(record.feature, record))
        if (source.covered !== undefined)
          this.#check(source.pool.featureName, requester, count * source.covered.price, undefined);
    } else if (record.kind === kinds.grant || record.kind === kinds.borrow) {
      const taken = record.kind === kinds.grant ? record : seatsOf(record);
      const { pool, count, covered, share } = taken;
      const requester = attributesOf(taken);
      if (record.kind === kinds.borrow)
        for (const feature of [pool.featureName, ...(covered ? [covered.feature] : [])])
          this.#checkBorrower(feature, requester);
      this.#check(pool.featureName, requester, count, share?.serial);
      if (covered !== undefined) this.#check(covered.feature, requester, seatsAsked(taken), share?.serial);
    }
  }

  found(): Pick<PolicyPreview, 'denied' | 'deniedCount'> {
    return {
      denied: [...this.#denied.values()].slice(0, ledgerLimits.policyDenialsMax),
      deniedCount: this.#denied.size,
    };
  }

  #checkBorrower(feature: string, requester: RequesterAttributes): void {
    const barring = this.#index.borrowBarredBy(feature, requester);
    if (barring === undefined) return;
    const { user, host } = requester;
    this.#denied.set(JSON.stringify([user, host, feature]), {
      user,
      host,
      feature,
      code: 'BORROW_NOT_ALLOWED',
      rule: viewRule(barring),
    });
  }

  #check(feature: string, requester: RequesterAttributes, count: number, share: number | undefined): void {
    const verdict = this.#index.evaluate(feature, requester);
    const barring = verdict.excludedBy ?? verdict.notIncludedBy;
    const { user, host } = requester;
    if (barring !== undefined) {
      const code = verdict.excludedBy === undefined ? 'NOT_INCLUDED' : 'EXCLUDED';
      this.#denied.set(JSON.stringify([user, host, feature]), { user, host, feature, code, rule: viewRule(barring) });
    }
    for (const { counted, subject } of verdict.max) {
      counted.tally.add(subject, count, share);
      const has = counted.tally.of(subject);
      if (has <= counted.count) continue;
      const key = JSON.stringify([counted.rule.line, feature, subject]);
      this.#denied.set(key, { user, host, feature, code: 'MAX_REACHED', rule: viewRule(counted.rule), has });
    }
  }
}

/**
 * Compares a policy with the active one. It yields between steps, which take milliseconds if there are many rules.
 */
function* changesOf(
  state: LedgerState,
  document: PolicyDocument,
): Generator<void, Pick<PolicyPreview, 'added' | 'removed' | 'areGroupsChanged'>> {
  const before = state.policyDocument;
  const old = before?.rules.map(ruleText) ?? [];
  yield;
  const next = document.rules.map(ruleText);
  yield;
  const [oldSet, nextSet] = [new Set(old), new Set(next)];
  yield;
  const groupsOf = (one?: PolicyDocument) =>
    JSON.stringify([one?.groups ?? {}, one?.hostGroups ?? {}, one?.directoryGroups]);
  const oldGroups = groupsOf(before);
  yield;
  return {
    added: next.filter((text) => !oldSet.has(text)),
    removed: old.filter((text) => !nextSet.has(text)),
    areGroupsChanged: oldGroups !== groupsOf(document),
  };
}
