import type { Advice, FeatureUse } from '@lic/protocol/api';
import { hourMs } from '@lic/runtime/internal/durations';
import { plain } from '@lic/runtime/internal/text';
import type { Tone } from '../../parts/blocks.tsx';
import { countText, numberText } from '../../text/numbers.ts';

/** What a feature's counts are counts of. */
export const unitOf = ({ kind }: Pick<FeatureUse, 'kind'>): string =>
  kind === 'tokens' ? 'token' : kind === 'metered' ? 'unit' : 'seat';

/** Hours as a bare number. A short time is not rounded down to none. */
export function hoursText(ms: number): string {
  const hours = ms / hourMs;
  return ms > 0 && hours < 0.1 ? '< 0.1' : numberText(hours < 10 ? hours : Math.round(hours));
}

export const peopleText = (count: number): string => countText(count, 'person', 'people');

/** An amount in whole units of its currency, or with cents if `isExact`. */
export function moneyText(cents: number, currency: string, isExact = false): string {
  const digits = isExact ? 2 : 0;
  const options = { currency, minimumFractionDigits: digits, maximumFractionDigits: digits };
  return (cents / 100).toLocaleString('en', { style: 'currency', ...options });
}

/** What a change of the count costs or saves; empty without a price. */
export function yearlyText(cents: number | undefined, currency: string | undefined): string {
  if (!cents || currency === undefined) return '';
  return `${cents < 0 ? 'saves' : 'costs'} ${moneyText(Math.abs(cents), currency)} a year`;
}

/** The servers' advice in a few words. It is green only if nobody was short of a seat. */
export function actionOf(
  { action, decision, change, recommended }: Advice,
  peopleShort: number,
): { readonly tone: Tone | 'neutral'; readonly text: string } {
  if (decision === 'renew') {
    const changed = `, ${change > 0 ? 'buy' : 'drop'} ${numberText(Math.abs(change))}`;
    return { tone: 'warning', text: `Renew${change === 0 || change === recommended ? '' : changed}` };
  }
  if (action === 'cancel') return { tone: 'info', text: 'Cancel' };
  if (action === 'buy') return { tone: 'warning', text: `Buy ${numberText(change)}` };
  if (action === 'reduce') return { tone: 'info', text: `Drop ${numberText(-change)}` };
  if (action === 'keep') return { tone: peopleShort > 0 ? 'neutral' : 'good', text: 'Keep' };
  return { tone: 'neutral', text: 'No advice' };
}

/** The kind of a feature, with the figures that only this kind has. Empty for plain seats. */
export function kindText({ kind, pool, named, units }: FeatureUse): string {
  if (pool !== undefined)
    return plain(`Uses ${pool.kind === 'tokens' ? 'the token pool' : 'the suite'} ${pool.feature}`);
  if (named !== undefined) return `Named: ${countText(named.owners, 'owner')}, ${numberText(named.idle)} idle`;
  if (units !== undefined) return `Metered: ${countText(units.used, 'unit')} used`;
  return kind === 'tokens' ? 'Tokens' : kind === 'suite' ? 'Suite' : '';
}

/** As many as fit a line. */
const namesShown = 4;

/** The first names of a list, and how many more it has. */
export function namesText(names: readonly string[]): string {
  const more = names.length > namesShown ? ` and ${numberText(names.length - namesShown)} more` : '';
  return plain(names.slice(0, namesShown).join(', ')) + more;
}
