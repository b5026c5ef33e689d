import type { Advice, FeatureUse, Usage } from '@lic/protocol/api';
import { plain, print, style } from '../../output/print.ts';
import { type SortColumn, sortedBy } from './feature-order.ts';
import { amountText, countText, hoursText, showSection, warningText } from './report-texts.ts';

/** Prints the table of all features, and then the reasons for its advice. */
export function showFeatures({ features = [], costs, target }: Usage, column: SortColumn): void {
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
  print(style('dim', '95%, 99%: the count that sufficed for that share of the busy time'));
  print(style('dim', 'SHORT: people who waited or were denied for lack of seats; POLICY: people denied by the policy'));
  const aim = target === undefined ? '' : `, for a target of ${target} % of requests served at once`;
  showReasons(`Reasons${aim}`, sorted, costs?.currency ?? '');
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

/** Features with the same reason share a line. */
function showReasons(title: string, features: readonly FeatureUse[], currency: string): void {
  const versions = new Map<string, Set<string>>();
  for (const { feature, version } of features) versions.set(feature, (versions.get(feature) ?? new Set()).add(version));
  const byText = new Map<string, { names: string[]; cents: number; reason: string; gain: string }>();
  for (const { feature, version, advice, lastUsedAt } of features) {
    if (advice === undefined) continue;
    const [reason, gain] = [`${evidenceText(advice, lastUsedAt)}: ${advice.text}`, gainText(advice, currency)];
    const same = byText.get(reason + gain) ?? { names: [], cents: 0, reason, gain };
    same.names.push(plain(versions.get(feature)!.size > 1 ? `${feature} ${version}` : feature));
    same.cents += advice.centsPerYear ?? 0;
    byText.set(reason + gain, same);
  }
  if (byText.size > 0) print('');
  if (byText.size > 0) print(style('bold', title));
  for (const { names, cents, reason, gain } of byText.values()) {
    const amount = `${amountText(Math.abs(cents))} ${plain(currency)}`;
    const money = cents === 0 ? '' : ` The advice ${cents < 0 ? 'saves' : 'costs'} ${amount} a year.`;
    print(`${style('bold', names.join(', '))}${plain(reason)}${money}${plain(gain)}`);
  }
}

function evidenceText({ evidenceDays: days }: Advice, lastUsedAt: string | undefined): string {
  if (days === undefined) return '';
  const last = lastUsedAt === undefined ? 'no use on record' : `last used ${lastUsedAt.split('T')[0]}`;
  return ` (${days} ${days === 1 ? 'day' : 'days'}, ${last})`;
}

/** What a purchase gains, with the price of each. */
function gainText({ gain }: Advice, currency: string): string {
  const { people = 0, waitedMs = 0, centsPerPerson, centsPerHour } = gain ?? {};
  const price = (cents: number | undefined, per: string) => (cents ? ` (${amountText(cents)} ${currency} ${per})` : '');
  const gains = [
    people > 0 &&
      `${people} ${people === 1 ? 'person' : 'people'} no longer short${price(centsPerPerson, 'a year each')}`,
    waitedMs > 0 && `${hoursText(waitedMs)} h less waiting${price(centsPerHour, 'an hour')}`,
  ].filter(Boolean);
  return gains.length === 0 ? '' : ` Gain: ${gains.join(', ')}.`;
}
