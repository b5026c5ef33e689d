// The rules and prices of the active policy that get another effect.
import type { Ledger, PolicyDocument, PolicyRule } from '@lic/core';
import { priceOf } from '@lic/core/internal/policy';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { pluralForm } from '@lic/runtime/internal/text';
import { changed, type Finding } from '../finding.ts';
import { examples } from './examples.ts';
import type { RecentUse } from './recent-use.ts';

export function policyChanges(ledger: Ledger, use: RecentUse): readonly Finding[] {
  const document = ledger.policy()?.document;
  if (document === undefined) return [];
  const findings = [projectRules(document), maxRules(document), changedPrices(document, use)];
  return findings.filter((finding) => finding !== undefined);
}

function projectRules({ rules }: PolicyDocument): Finding | undefined {
  const affected = rules.filter(({ by }) => by === 'project');
  if (affected.length === 0) return undefined;
  return changed(
    'policy',
    `Rules on projects (${linesOf(affected)}) begin to apply to users who set LM_PROJECT or LIC_PROJECT, once their product has the new client. Check these rules with \`lic policy show\`.`,
  );
}

function maxRules({ rules }: PolicyDocument): Finding | undefined {
  const affected = rules.filter(({ kind }) => kind === 'max');
  if (affected.length === 0) return undefined;
  return changed(
    'policy',
    `A checkout with a wait now waits for a \`max\` rule (${linesOf(affected)}), instead of failing with MAX_REACHED. If a job must fail immediately, remove its wait.`,
  );
}

function linesOf(rules: readonly PolicyRule[]): string {
  const lines = [...new Set(rules.map(({ line }) => String(line)))];
  return `${pluralForm(lines.length, 'line')} ${examples(lines)}`;
}

function changedPrices({ prices }: PolicyDocument, { policies, isWhole }: RecentUse): Finding | undefined {
  if (prices === undefined) return undefined;
  const repriced = new Set<string>();
  for (const text of policies) {
    const earlier = pricesIn(text);
    if (earlier?.currency !== prices.currency) continue;
    for (const { feature, version, amount, per } of earlier.features) {
      const active =
        version === undefined
          ? prices.features.find((one) => one.feature === feature && one.version === undefined)
          : priceOf(prices, { feature, version });
      if (active?.amount !== amount || active.per !== per) repriced.add(feature);
    }
  }
  if (repriced.size === 0 && isWhole) return undefined;
  const which = repriced.size === 0 ? '' : `, which changes the past costs of ${examples([...repriced])}`;
  return changed(
    'policy',
    `Reports now use the price that applied at the time${which}. If you ever corrected a price, add \`from: DAY\` to it once the upgrade is final.`,
  );
}

/** Reports also skip a policy that they can't parse. */
function pricesIn(text: string): PolicyDocument['prices'] {
  try {
    return text.includes('prices') ? parsePolicy(text).prices : undefined;
  } catch {
    return undefined;
  }
}
