import { plain, print, printError, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import type { UnsignedReason, UsageVerdict } from '@lic/core';
import { plural, pluralForm } from '@lic/runtime/internal/text';

const recordsText = (count: number): string => plural(count, 'record');

const allowHint = 'To accept records without a verified signature, add --allow-unsigned.';

/** Says why a check has failed although the chain is unbroken. */
export const unverifiedText = `The usage record could not be verified. ${allowHint}`;

/** Prints the result of a check. `isVendorKnown`: the licenses in the record were verified, too. */
export function showVerdict(verdict: UsageVerdict, isVendorKnown: boolean): void {
  const { valid, records, first, last, licenses, broken } = verdict;
  if (broken !== null) {
    const { code, message, source, line, expected, found } = broken;
    print(`${style('red', 'Broken')}: ${plain(message)} (${code})`);
    showFacts([
      ['where', plain(`${source}, line ${line}`)],
      ['expected', plain(expected)],
      ['found', plain(found)],
    ]);
    if (code === 'SIGNATURES_MISSING') print(allowHint);
    if (records === 0) return;
    print(`Up to that point, the chain contains ${recordsText(records)}:`);
  } else if (valid) print(`${style('green', 'The usage record is valid')}: ${recordsText(records)}.`);
  else print(unsignedText(verdict, process.stdout));
  if (first === null || last === null) return;
  const begin = first.record === 1 ? 'the start of the chain' : 'older ones are missing';
  showFacts([
    ['from', `record ${first.record}, ${plain(momentText(first.at))}: ${begin}`],
    ['to', `record ${last.record}, ${plain(momentText(last.at))}`],
    ['signed', signedText(verdict)],
    ['licenses', licensesText(licenses, isVendorKnown)],
    ['newest', `${last.record}:${last.hash}`],
  ]);
}

/** Warns on standard error that the output is made from a broken or unsigned record. */
export function warnIfNotValid(verdict: UsageVerdict): void {
  const { valid, broken } = verdict;
  if (broken !== null) {
    const { message, code, source, line } = broken;
    const what = style('red', 'The usage record is not valid', process.stderr);
    printError(`${what} at ${plain(`${source}, line ${line}: ${message}`)} (${code})`);
    if (code === 'SIGNATURES_MISSING') printError(allowHint);
  } else if (!valid) printError(unsignedText(verdict, process.stderr));
}

const unsignedAdvice: Readonly<Record<UnsignedReason, string>> = {
  NO_SIGNATURE: 'To get signed records, run `lic report export` while the servers have a quorum.',
  NO_LICENSE: 'The signing key is not listed in any known license. Use --license FILE.',
  NO_VENDOR_KEY: "Signatures can't be verified without the vendor's key. Use --vendor-key KEY.",
};

function unsignedText({ records, unsignedRecords, unsignedReason }: UsageVerdict, stream: NodeJS.WriteStream): string {
  const reason = unsignedReason ?? 'NO_SIGNATURE';
  const count = `${unsignedRecords} of ${recordsText(records)} ${pluralForm(unsignedRecords, 'has', 'have')}`;
  const what = `${count} no verified signature, and may have been altered or forged.`;
  return `${style('yellow', 'Unsigned records', stream)}: ${what} ${unsignedAdvice[reason]} (${reason})`;
}

function signedText({ signed, unsigned }: UsageVerdict): string {
  if (signed === null) return style('yellow', 'not signed');
  const { record, server, key, at } = signed;
  const rest = unsigned === null ? '' : `; unsigned from record ${unsigned.record} on`;
  return `up to record ${record}, by ${plain(server ?? `the unknown key ${key}`)}, ${plain(momentText(at))}${rest}`;
}

function licensesText(licenses: number, isVendorKnown: boolean): string {
  if (licenses === 0) return 'none here';
  return isVendorKnown ? `${licenses}, signed by the vendor` : `${licenses}, not checked: use --vendor-key KEY`;
}

function showFacts(facts: readonly (readonly [name: string, text: string])[]): void {
  for (const [name, text] of facts) print(`  ${name.padEnd(9)} ${text}`);
}
