import { plain, print, style } from '@lic/common/src/output/print.ts';
import type { Advice, FeatureUse, Usage } from '@lic/protocol/api';
import { adviceDetails, adviceSentence } from '@lic/protocol/internal/api';
import { type SortColumn, sortedBy } from './feature-order.ts';
import { amountText, countText, hoursText, showSection, warningText } from './report-texts.ts';

/** Prints the table of all features, and then the advice on each, with its reasons if they are wanted. */
export function showFeatures({ features, costs, target }: Usage, column: SortColumn, withReasons = false): void {
  const cents = new Map(costs?.features.map((cost) => [`${cost.feature} ${cost.version}`, cost.cents]));
  const centsOf = ({ feature, version, pool }: FeatureUse) => (pool ? undefined : cents.get(`${feature} ${version}`));
  const sorted = sortedBy(column, features, centsOf);
  const head = ['FEATURE', 'VERSION', 'KIND', 'LICENSED>', 'PEAK>', '95%>', '99%>', 'FULL H>', 'SHORT>', 'POLICY>'];
  showSection({
    title: 'Features',
    head: [...head, ...(costs ? [`COST ${plain(costs.currency)}>`] : []), 'RECOMMENDED>', 'ADVICE', 'DUE'],
    rows: sorted.map((use) => {
      const cost = centsOf(use);
      const priced = costs ? [cost === undefined ? '-' : amountText(cost)] : [];
      return [
        ...figuresOf(use),
        ...priced,
        recommendedText(use.advice),
        adviceText(use.advice),
        plain(use.advice?.due ?? ''),
      ];
    }),
  });
  if (sorted.length === 0) return;
  print(style('dim', '95%, 99%: seats needed to cover that share of the busy time; FULL H: hours without a free seat'));
  print(style('dim', 'SHORT: people who waited or were denied for lack of seats; POLICY: people denied by the policy'));
  if (sorted.every(({ advice }) => advice === undefined)) return;
  print('');
  print(style('bold', `Advice, for a target of ${target}% of requests served immediately`));
  showAdvice(sorted, costs?.currency ?? '', withReasons);
  if (!withReasons) print(style('dim', 'Add --reasons to see the reason for each recommendation.'));
}

function figuresOf(use: FeatureUse): string[] {
  const { feature, version, kind, pool, units, licensed, peak, fullMs } = use;
  const level = (value: number) => (kind === 'metered' ? '-' : String(value));
  return [
    plain(feature),
    plain(version),
    pool ? `in ${plain(pool.feature)}` : units?.per && units.per !== 'once' ? `units/${units.per}` : kind,
    licensed === null ? '-' : countText(licensed),
    String(peak),
    level(use.level95),
    level(use.level99),
    warningText(fullMs, hoursText(fullMs)),
    warningText(use.peopleShort),
    warningText(use.denied.policy.people),
  ];
}

function recommendedText(advice: Advice | undefined): string {
  const { recommended, range } = advice ?? {};
  return `${recommended ?? '-'}${range ? ` (${range.low} to ${range.high})` : ''}`;
}

function adviceText(advice: Advice | undefined): string {
  if (advice?.decision !== 'renew') return actionText(advice);
  const { change, recommended } = advice;
  return `${style('yellow', 'renew')}${change === 0 || change === recommended ? '' : `, ${actionText(advice)}`}`;
}

function actionText(advice: Advice | undefined): string {
  if (advice === undefined || advice.action === 'none') return '';
  const { action, change } = advice;
  if (action === 'buy') return style('red', `buy ${change}`);
  return action === 'keep' ? action : style('cyan', action === 'cancel' ? action : `reduce by ${-change}`);
}

function showAdvice(features: readonly FeatureUse[], currency: string, withReasons: boolean): void {
  const versions = new Map<string, Set<string>>();
  for (const { feature, version } of features) versions.set(feature, (versions.get(feature) ?? new Set()).add(version));
  const money = (cents: number) => `${amountText(cents)} ${currency}`;
  for (const use of features) {
    const { feature, version, advice, lastUsedAt } = use;
    if (advice === undefined) continue;
    const name = versions.get(feature)!.size > 1 ? `${feature} ${version}` : feature;
    print(`${style('bold', plain(name))}: ${plain(adviceSentence(use, advice))}`);
    if (!withReasons) continue;
    for (const text of adviceDetails(advice, { lastUsedOn: lastUsedAt?.slice(0, 10), money }))
      print(`  ${plain(text)}`);
  }
}
