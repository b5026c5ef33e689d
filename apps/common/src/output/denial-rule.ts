import type { WireDenial } from '@lic/protocol';
import { plural } from '@lic/runtime/internal/text';
import { readLicenseRule, type StoredTerm } from './stored-wording.ts';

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
  const { field, terms, isCut } = readLicenseRule(rule);
  if (field === 'name') return `Licensed features: ${text}`;
  if (['version', 'suite', 'tokens'].includes(field)) return `Licensed versions: ${text}`;
  if (terms.length === 0) return `License: ${where} = ${text}`;
  const texts = terms.map((term) => {
    if (field !== 'count') return termText(field, term);
    return countText(term, term.feature === subject.feature ? subject.noun : undefined);
  });
  const label = field === 'count' ? 'License limit' : 'License terms';
  return `${label}: ${texts.join('; ')}${isCut ? '; ...' : ''}`;
}

/** `noun` is undefined for another feature's pool, which may count seats or tokens. */
function countText({ feature, version, numbers }: StoredTerm, noun: string | undefined): string {
  const pool = `${feature} ${version}`;
  const [count, overdraft] = numbers;
  if (count === undefined) return `${pool} is uncounted`;
  const licensed = noun === undefined ? `${pool} has a count of ${count}` : `${plural(count, noun)} of ${pool}`;
  return overdraft === undefined ? licensed : `${licensed}, plus an overdraft of ${overdraft}`;
}

function termText(field: string, { feature, version, value, isAbsent, numbers, lastWord }: StoredTerm): string {
  const pool = `${feature} ${version}`;
  const [first = 0, second = 0] = numbers;
  switch (field) {
    case 'supportedUntil':
      return isAbsent ? `${pool} covers all releases` : `${pool} covers ${value}`;
    case 'startsAt':
      return isAbsent ? `${pool} has no start date` : `${pool} is valid from ${lastWord}`;
    case 'expiresAt':
      return isAbsent ? `${pool} does not expire` : `${pool} is valid until ${lastWord}`;
    case 'named':
      if (isAbsent) return `${pool} has floating seats`;
      return `${pool} allows ${plural(first, 'named user')} and ${plural(second, 'reassignment')} per ${lastWord}`;
    case 'borrow':
      if (isAbsent) return `${pool} can't be borrowed`;
      return `${plural(first, 'seat')} of ${pool} can be borrowed for up to ${second} s`;
    case 'metered':
      if (isAbsent) return `${pool} is not metered`;
      return value === 'once' ? `${pool} is metered` : `${pool} is metered per ${value}`;
    default:
      return `${pool}: ${value}`;
  }
}
