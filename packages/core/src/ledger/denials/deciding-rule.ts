import type { Denial, DenialRule } from '../contract/denial.ts';
import { type DenialCodeEntry, denialCodes } from '../contract/denial-codes.ts';
import { termsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { Need } from '../pools/claims.ts';
import { fittingSources, versionOf } from '../pools/sources.ts';
import { grantsPerSessionMax, queuePerFeatureMax } from '../state/checkout-limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Feature, Pool, Source } from '../state/records.ts';

/** The maximum number of names that a rule lists. */
const namesMax = 10;

/**
 * Adds the rule that decided, and the earliest known time at which more seats are free. O(pools of the feature). Does
 * nothing before `termsVersion`: denials are part of the state, and servers of earlier ledger versions store neither
 * field.
 */
export function withRule(state: LedgerState, denial: Denial, need: Need = anything): Denial {
  if (state.version < termsVersion) return denial;
  const feature = state.features.get(denial.feature);
  const earliestMs = earliestOf(state, denial, feature === undefined ? [] : fittingSources(feature, need));
  return {
    ...denial,
    rule: denial.rule ?? ruleOf(state, denial, feature),
    ...(earliestMs === undefined ? {} : { earliestMs }),
  };
}

const anything: Need = { version: undefined, releasedAtMs: undefined };

function ruleOf(state: LedgerState, denial: Denial, feature: Feature | undefined): DenialRule {
  const { code } = denial;
  const { source, field = '', states }: DenialCodeEntry = denialCodes[code];
  if (source !== 'license') return { source, where: field, text: states ?? String(activeLimit(state, field)) };
  const sources = feature?.sources ?? [];
  // A feature without seats of its own is licensed by the suite or tokens that cover it.
  const [first] = sources;
  const name = first?.pool.featureName ?? denial.feature;
  const said = code === 'VERSION_NOT_LICENSED' && first?.covered !== undefined ? listOf(first.pool) : field;
  const where = code === 'UNKNOWN_FEATURE' ? `features[].${field}` : `features[${name}].${said}`;
  return { source, where, text: sources.length === 0 ? listed(featureNames(state)) : licenseText(field, sources) };
}

/** Some limits depend on the ledger version, and all its servers must store the same text. */
function activeLimit(state: LedgerState, field: string): number {
  if (field === 'grantsPerSessionMax') return grantsPerSessionMax(state);
  if (field === 'queuePerFeatureMax') return queuePerFeatureMax(state);
  return ledgerLimits[field as keyof typeof ledgerLimits];
}

/** The value of a field of the license, for each of the pools. */
function licenseText(field: string, sources: readonly Source[]): string {
  const ofEach = (of: (pool: Pool) => string) =>
    listed(sources.slice(0, namesMax + 1).map(({ pool, covered }) => `${nameIn(pool, covered)}: ${of(pool)}`));
  switch (field.split('.')[0]) {
    case 'version':
      return listed([...new Set(sources.map((source) => versionOf(source).text))]);
    case 'supportedUntil':
      return ofEach(({ supportEndMs }) => `releases before ${instant(supportEndMs)}`);
    case 'startsAt':
      return ofEach(({ parts }) => `from ${instant(Math.min(...parts.map(({ startsAtMs }) => startsAtMs)))}`);
    case 'expiresAt':
      return ofEach(({ parts }) => `to ${instant(Math.max(...parts.map(({ endsAtMs }) => endsAtMs)))}`);
    case 'named':
      return ofEach(({ count, names: { terms } }) =>
        terms === undefined ? 'for all' : `${count} users, ${terms.changesMax} changes a ${terms.per}`,
      );
    case 'borrow':
      return ofEach(({ borrow }) =>
        borrow === undefined ? 'none' : `${borrow.countMax} for ${borrow.longestMs / 1000} s`,
      );
    case 'metered':
      return ofEach(({ units }) => units?.per ?? 'none');
    default:
      return ofEach((pool) => {
        const { count, overdraft } = pool.units ?? pool;
        return Number.isFinite(count)
          ? `${count}${overdraft > 0 ? ` and ${overdraft} of overdraft` : ''}`
          : 'uncounted';
      });
  }
}

function listOf({ isOfTokens }: Pool): 'suite' | 'tokens' {
  return isOfTokens ? 'tokens' : 'suite';
}

function nameIn({ featureName, version }: Pool, covered: Source['covered']): string {
  return covered === undefined ? version.text : `${featureName} ${version.text}`;
}

/** The names of the first licensed features, in the license's order, which is the same on all servers. */
function featureNames(state: LedgerState): readonly string[] {
  const names = new Set<string>();
  for (const { featureName } of state.licensed) {
    names.add(featureName);
    if (names.size > namesMax) break;
  }
  return [...names];
}

function listed(names: readonly string[]): string {
  return names.length > namesMax ? `${names.slice(0, namesMax).join(', ')} ...` : names.join(', ');
}

/**
 * The next time at which lingering or borrowed seats become free, or a licensed period begins. Checkins can't be
 * foreseen.
 */
function earliestOf(state: LedgerState, { code, leftMs }: Denial, fitting: readonly Source[]): number | undefined {
  if (leftMs !== undefined) return state.timeMs + leftMs;
  const { needsSeats }: DenialCodeEntry = denialCodes[code];
  if (needsSeats !== true) return undefined;
  let earliestMs = Number.POSITIVE_INFINITY;
  for (const { parts, knownEnds } of fitting.map(({ pool }) => pool)) {
    earliestMs = Math.min(earliestMs, knownEnds.first()?.untilMs ?? earliestMs);
    for (const { startsAtMs } of parts) if (startsAtMs > state.timeMs) earliestMs = Math.min(earliestMs, startsAtMs);
  }
  return Number.isFinite(earliestMs) ? earliestMs : undefined;
}

function instant(ms: number): string {
  return Number.isFinite(ms) ? new Date(ms).toISOString() : 'ever';
}
