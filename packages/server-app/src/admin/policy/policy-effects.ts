import type { LicenseFeature } from '@lic/core';
import { ruleText } from '@lic/core/internal';
import { type LostRule, lostRules } from '@lic/core/internal/policy';
import { inSlices } from '@lic/overload';
import type { VerbResult } from '@lic/protocol/internal/api';
import { plural } from '@lic/runtime/internal/text';
import type { MemberContext } from '../../cluster/replica/context.ts';

/** The rules that a result lists, and the features that its message names. */
const listLimits = { rulesMax: 100, featuresMax: 5 } as const;

/** What a change of licenses does to the policy. Both are empty if every rule keeps its effect. */
interface PolicyEffects {
  readonly facts: Pick<VerbResult<'reload'>, 'lostRules' | 'lostRuleCount'>;
  /** For the message, which is all that the log of a pull shows. */
  readonly warnings: readonly string[];
}

/** Checks the active policy against the features that would be licensed from `timeMs` on. */
export async function policyEffects(
  { runtime, ledger }: Pick<MemberContext, 'runtime' | 'ledger'>,
  after: readonly LicenseFeature[],
  timeMs: number,
): Promise<PolicyEffects> {
  const policy = ledger.policy();
  const before = ledger.license()?.features ?? [];
  const lost = policy === null ? [] : await inSlices(runtime, lostRules(policy.document, { before, after, timeMs }));
  if (lost.length === 0) return { facts: {}, warnings: [] };
  const listed = lost
    .slice(0, listLimits.rulesMax)
    .map(({ rule, reason }) => ({ line: rule.line, message: `${ruleText(rule)}: ${reason}` }));
  return { facts: { lostRules: listed, lostRuleCount: lost.length }, warnings: [warningOf(lost)] };
}

function warningOf(lost: readonly LostRule[]): string {
  const features = [...new Set(lost.map(({ rule }) => `"${rule.feature}"`))];
  const named = features.slice(0, listLimits.featuresMax);
  const more = features.length > named.length ? ` and ${features.length - named.length} more` : '';
  const which = `of the policy for ${named.join(', ')}${more}`;
  return `Warning: ${plural(lost.length, 'rule')} ${which} will no longer have any effect.`;
}
