import type { Ledger, License, PolicyDocument } from '@lic/core';
import { featureGraceEndMs } from '@lic/core/internal';
import { StaleRules } from '@lic/core/internal/policy';
import { type Notice, notice } from '@lic/protocol';
import { plural, pluralForm } from '@lic/runtime/internal/text';

/** The reasons that the notice gives, and the lines that it names for each. */
const namedMax = 3;
const rulesPerStep = 512;

/** The notices of a policy under a license, and the license times between which they stay the same. */
interface KnownNotices {
  readonly license: License;
  readonly notices: readonly Notice[];
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Every report needs the notices, and a policy may have 20 000 rules. */
const known = new WeakMap<PolicyDocument, KnownNotices>();

/**
 * One notice for all stale rules of the policy. It follows from the ledger alone, so it does not matter how the
 * licenses have changed. `timeMs`: license time.
 */
export function* staleRuleNotices(
  ledger: Pick<Ledger, 'license' | 'policy'>,
  timeMs: number,
): Generator<void, readonly Notice[]> {
  const license = ledger.license();
  const document = ledger.policy()?.document;
  if (license === null || document === undefined) return [];
  const last = known.get(document);
  if (last?.license === license && last.fromMs <= timeMs && timeMs < last.untilMs) return last.notices;
  const notices = yield* noticesOf(document, new StaleRules(license.features, timeMs));
  const untilMs = license.features
    .map(featureGraceEndMs)
    .reduce((next, endMs) => (endMs > timeMs ? Math.min(next, endMs) : next), Infinity);
  known.set(document, { license, notices, fromMs: timeMs, untilMs });
  return notices;
}

function* noticesOf({ rules }: PolicyDocument, stale: StaleRules): Generator<void, readonly Notice[]> {
  const linesByReason = new Map<string, Set<number>>();
  let count = 0;
  for (const [at, rule] of rules.entries()) {
    if (at % rulesPerStep === 0) yield;
    const reason = stale.reasonOf(rule);
    if (reason === undefined) continue;
    linesByReason.set(reason, (linesByReason.get(reason) ?? new Set<number>()).add(rule.line));
    count++;
  }
  if (count === 0) return [];
  const heading = `${plural(count, 'rule')} of the policy ${pluralForm(count, 'has', 'have')} no effect.`;
  const reasons = [...linesByReason].slice(0, namedMax).map(([reason, lines]) => `${linesText([...lines])}: ${reason}`);
  const rest = linesByReason.size > namedMax ? ['Rules for other features also have no effect.'] : [];
  return [notice('POLICY_STALE', [heading, ...reasons, ...rest].join(' '))];
}

function linesText(lines: readonly number[]): string {
  const more = lines.length > namedMax ? ` and ${lines.length - namedMax} more` : '';
  return `${pluralForm(lines.length, 'Line')} ${lines.slice(0, namedMax).join(', ')}${more}`;
}
