import type { LicenseFeature } from '../license/license.ts';
import { featureNames, unpackFeatures } from '../license/packages.ts';
import { featureEndMs, featureGraceEndMs, featureStartMs } from '../license/validity.ts';
import type { PolicyDocument, PolicyRule } from './document.ts';
import { LicenseBounds } from './license-bounds.ts';
import { presentFeatures } from './present-features.ts';
import { StaleRules } from './stale-rules.ts';

/** The licensed features before and after a change of licenses. */
export interface FeatureChange {
  readonly before: readonly LicenseFeature[];
  readonly after: readonly LicenseFeature[];
  /** The license time of the change. */
  readonly timeMs: number;
}

/** A rule that has no effect after a change of licenses, or less than before. */
export interface LostRule {
  readonly rule: PolicyRule;
  readonly reason: string;
}

/**
 * The rules that are stale after a change of licenses, and others that lose their effect by it, in the order of their
 * lines. Checks one rule in each step.
 */
export function* lostRules(document: PolicyDocument, change: FeatureChange): Generator<void, readonly LostRule[]> {
  const { before, after, timeMs } = change;
  const renewedMs = renewedAtMs(after, timeMs);
  const stale = new StaleRules(after, renewedMs);
  yield;
  const boundsBefore = new LicenseBounds(presentFeatures(before, timeMs), document);
  yield;
  const boundsAfter = new LicenseBounds(presentFeatures(after, timeMs), document);
  yield;
  const uncovered = uncoveredFeatures(change, renewedMs);
  const newProblemOf = (rule: PolicyRule): string | undefined => {
    const [problem] = boundsAfter.problemsOf(rule);
    return problem !== undefined && boundsBefore.problemsOf(rule).length === 0 ? problem : undefined;
  };
  const lost: LostRule[] = [];
  for (const rule of document.rules) {
    yield;
    const reason = stale.reasonOf(rule) ?? newProblemOf(rule) ?? uncovered.get(rule.feature);
    if (reason !== undefined) lost.push({ rule, reason });
  }
  return lost.sort((a, b) => a.rule.line - b.rule.line);
}

/** The time at which a renewal that is loaded in advance has replaced what it renews; `timeMs` if there is none. */
function renewedAtMs(features: readonly LicenseFeature[], timeMs: number): number {
  const lastStartMs = Math.max(timeMs, ...features.map(featureStartMs));
  if (lastStartMs === timeMs) return timeMs;
  const renewed = features.filter((one) => featureEndMs(one) <= lastStartMs);
  return Math.max(lastStartMs, ...renewed.map(featureGraceEndMs));
}

/** For each suite or token pool that stops covering a feature which stays licensed: why its rules now miss it. */
function uncoveredFeatures({ before, after, timeMs }: FeatureChange, renewedMs: number): ReadonlyMap<string, string> {
  const unexpired = (features: readonly LicenseFeature[], atMs: number) =>
    features.filter((one) => atMs < featureGraceEndMs(one));
  const remaining = unexpired(after, renewedMs);
  const licensed = featureNames(remaining);
  const coveredAfter = coveredFeatures(remaining);
  const reasons = new Map<string, string>();
  for (const [pool, covered] of coveredFeatures(unexpired(before, timeMs))) {
    const [first, ...others] = [...covered].filter((name) => licensed.has(name) && !coveredAfter.get(pool)?.has(name));
    if (first === undefined) continue;
    const names = others.length > 0 ? `"${first}" and ${others.length} more` : `"${first}"`;
    reasons.set(pool, `the rule no longer applies to ${names}, which "${pool}" no longer covers.`);
  }
  return reasons;
}

function coveredFeatures(features: readonly LicenseFeature[]): ReadonlyMap<string, ReadonlySet<string>> {
  const covered = new Map<string, Set<string>>();
  for (const { name, suite = [], tokens = [] } of unpackFeatures(features))
    for (const one of [...suite, ...tokens]) covered.set(name, (covered.get(name) ?? new Set<string>()).add(one.name));
  return covered;
}
