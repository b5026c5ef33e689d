import { plural } from '@lic/interfaces';
import type { WireDenial } from '@lic/protocol';

/** What was denied, and what its license counts. */
interface Subject {
  readonly feature: string | undefined;
  readonly noun: 'seat' | 'unit';
}

/**
 * Puts the rule of a denial into words. Its `where` and `text` are stored by the ledger, so their form is stable.
 * Undefined for a state of the servers, which the message already describes.
 */
export function denialRuleLine(rule: NonNullable<WireDenial['rule']>, subject: Subject): string | undefined {
  const { source, where, text } = rule;
  if (source === 'policy') return `Policy ${where}: ${text}`;
  if (source === 'server') return /^\d+$/.test(text) ? `Server limit: ${text} (${where})` : undefined;
  const [, name = '', field = ''] = /^features\[(.*)\]\.(\w+)/.exec(where) ?? [];
  if (field === 'name') return `Licensed features: ${text}`;
  if (['version', 'suite', 'tokens'].includes(field)) return `Licensed versions: ${text}`;
  // The text has one entry for each pool: `12.0: 5`, or `credits 1.0: 300` for a suite or tokens.
  const entries = [...text.matchAll(/(?:^|, )(?:(\S+) )?([\d.]+): (.*?)(?=, (?:\S+ )?[\d.]+: | \.\.\.$|$)/g)];
  if (entries.length === 0) return `License: ${where} = ${text}`;
  const terms = entries.map(([, poolName = name, version, value = '']) => {
    const pool = `${poolName} ${version}`;
    if (field !== 'count') return termText(field, pool, value);
    return countText(pool, value, poolName === subject.feature ? subject.noun : undefined);
  });
  const label = field === 'count' ? 'License limit' : 'License terms';
  return `${label}: ${terms.join('; ')}${text.endsWith(' ...') ? '; ...' : ''}`;
}

/** `noun` is undefined for another feature's pool, which may count seats or tokens. */
function countText(pool: string, value: string, noun: string | undefined): string {
  const [count, overdraft] = numbersIn(value);
  if (count === undefined) return `${pool} is uncounted`;
  const licensed = noun === undefined ? `${pool} has a count of ${count}` : `${plural(count, noun)} of ${pool}`;
  return overdraft === undefined ? licensed : `${licensed}, plus an overdraft of ${overdraft}`;
}

function termText(field: string, pool: string, value: string): string {
  const [first = 0, second = 0] = numbersIn(value);
  const lastWord = value.split(' ').at(-1);
  switch (field) {
    case 'supportedUntil':
      return lastWord === 'ever' ? `${pool} covers all releases` : `${pool} covers ${value}`;
    case 'startsAt':
      return lastWord === 'ever' ? `${pool} has no start date` : `${pool} is valid from ${lastWord}`;
    case 'expiresAt':
      return lastWord === 'ever' ? `${pool} does not expire` : `${pool} is valid until ${lastWord}`;
    case 'named':
      if (value === 'for all') return `${pool} has floating seats`;
      return `${pool} allows ${plural(first, 'named user')} and ${plural(second, 'reassignment')} per ${lastWord}`;
    case 'borrow':
      if (value === 'none') return `${pool} can't be borrowed`;
      return `${plural(first, 'seat')} of ${pool} can be borrowed for up to ${second} s`;
    case 'metered':
      if (value === 'none') return `${pool} is not metered`;
      return value === 'once' ? `${pool} is metered` : `${pool} is metered per ${value}`;
    default:
      return `${pool}: ${value}`;
  }
}

function numbersIn(value: string): readonly number[] {
  return (value.match(/\d+/g) ?? []).map(Number);
}
