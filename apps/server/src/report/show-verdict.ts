import type { UsageVerdict } from '@lic/core';
import { plain, print, printError, style } from '../output/print.ts';
import { momentText } from '../output/readable.ts';

const recordsText = (count: number): string => `${count} ${count === 1 ? 'record' : 'records'}`;

/** Prints the result of a check. `isVendorKnown`: the licenses in the record were verified, too. */
export function showVerdict(verdict: UsageVerdict, isVendorKnown: boolean): void {
  const { records, first, last, signed, licenses, broken } = verdict;
  if (broken !== null) {
    const { code, message, source, line, expected, found } = broken;
    print(`${style('red', 'Broken')}: ${plain(message)} (${code})`);
    showFacts([
      ['where', plain(`${source}, line ${line}`)],
      ['expected', plain(expected)],
      ['found', plain(found)],
    ]);
    if (records === 0) return;
    print(`Before that ${recordsText(records)} ${records === 1 ? 'is' : 'are'} valid:`);
  } else print(`${style('green', 'The usage record is valid')}: ${recordsText(records)}.`);
  if (first === null || last === null) return;
  const begin = first.record === 1 ? 'the first of all' : 'older ones are missing';
  showFacts([
    ['from', `record ${first.record}, ${plain(momentText(first.at))}: ${begin}`],
    ['to', `record ${last.record}, ${plain(momentText(last.at))}`],
    ['signed', signedText(verdict)],
    ...lateText(verdict),
    ['licenses', licensesText(licenses, isVendorKnown)],
    ...(signed !== null && signed.server === null
      ? [['', 'The signing keys are unknown. Use --license FILE.'] as const]
      : []),
    ['newest', `${last.record}:${last.hash}`],
  ]);
}

/** Warns on standard error that the output is made from an invalid record. */
export function warnOfBreak({ broken }: UsageVerdict): void {
  if (broken === null) return;
  const { message, code, source, line } = broken;
  const what = style('red', 'The usage record is not valid', process.stderr);
  printError(`${what} at ${plain(`${source}, line ${line}: ${message}`)} (${code})`);
}

function signedText({ signed, last }: UsageVerdict): string {
  if (signed === null)
    return style('yellow', 'not signed: anyone with write access to the files could have changed them');
  const { record, server, key, at } = signed;
  // The signature itself is a record, too, and needs none.
  const newer = (last?.record ?? record) - record - 1;
  const rest = newer <= 0 ? '' : `; ${recordsText(newer)} after it not yet`;
  return `up to record ${record}, by ${plain(server ?? key)}, ${plain(momentText(at))}${rest}`;
}

/** Servers sign within minutes, so a longer time without a signature is suspicious, ms. */
const unsignedMsMax = 3_600_000;

function lateText({ unsigned, last }: UsageVerdict): readonly (readonly [string, string])[] {
  if (unsigned === null || last === null || Date.parse(last.at) - Date.parse(unsigned.at) < unsignedMsMax) return [];
  const since = `record ${unsigned.record}, ${plain(momentText(unsigned.at))}`;
  return [['', style('yellow', `Servers sign within minutes: find out why there is no signature since ${since}.`)]];
}

function licensesText(licenses: number, isVendorKnown: boolean): string {
  if (licenses === 0) return 'none here';
  return isVendorKnown ? `${licenses}, signed by the vendor` : `${licenses}, not checked: use --vendor-key KEY`;
}

function showFacts(facts: readonly (readonly [name: string, text: string])[]): void {
  for (const [name, text] of facts) print(`  ${name.padEnd(9)} ${text}`);
}
