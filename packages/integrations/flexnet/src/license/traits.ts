import type { LicenseFeature } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import type { Attributes } from './entries.ts';
import { readHostIds } from './host-ids.ts';
import { usedOfEntries, withoutCounterpart } from './keywords.ts';
import type { Notes } from './notes.ts';
import type { Word } from './words.ts';

type Sharing = NonNullable<LicenseFeature['sharedBy']>;

/** The keywords of a line, converted to properties of a license file. */
export interface Traits {
  readonly overdraft: number;
  readonly sharedBy: Sharing;
  /** The whole site shares one seat, so nothing is counted. */
  readonly isForSite: boolean;
  readonly lingerSeconds: number;
  /** 0 if the seats can't be borrowed. */
  readonly borrowSeconds: number;
  readonly vendorData: string | undefined;
  /** A HOSTID restricts the seats, which a lic license with servers can't express. */
  readonly isBound: boolean;
}

/**
 * FlexNet's library reports a display by itself. lic's clients don't, and a checkout without one would share with
 * nobody. So a display stands for one user on one host.
 */
const letters: Readonly<Record<string, Sharing>> = { U: ['user'], H: ['host'], D: ['user', 'host'], V: ['key'] };

/** Reads the keywords of a line, and notes those without a counterpart. */
export function readTraits(attributes: Attributes, isSuite: boolean, notes: Notes): Traits {
  noteOthers(attributes, usedOfEntries, notes);
  // For a suite without SUITE_DUP_GROUP, FlexNet uses DUP_GROUP.
  const group = (isSuite ? attributes.get('SUITE_DUP_GROUP') : undefined) ?? attributes.get('DUP_GROUP');
  const number = (key: string, most: number, unit: string): number => {
    const word = attributes.get(key);
    if (word === undefined) return 0;
    const value = /^\d+$/.test(word.value) ? Number(word.value) : undefined;
    if (value === undefined)
      notes.add(word.line, key, `This keyword was omitted: expected a number of ${unit}, got "${word.value}".`);
    else if (value > most)
      notes.add(word.line, key, `${value} ${unit} is more than a license allows. The value was reduced to ${most}.`);
    return Math.min(value ?? 0, most);
  };
  if (isSuite && group?.value.toUpperCase() === 'NONE')
    notes.add(
      group.line,
      group.key ?? 'SUITE_DUP_GROUP',
      'Suite seats are counted per user and host, not per checkout. One seat covers all features in the suite.',
    );
  const borrow = attributes.get('BORROW');
  // The default is a week.
  const hours = borrow?.value === '' ? 168 : number('BORROW', licenseLimits.borrowSecondsMax / 3600, 'hours');
  return {
    overdraft: number('OVERDRAFT', licenseLimits.countMax, 'seats'),
    ...readSharing(group, notes),
    lingerSeconds: number('LINGER', licenseLimits.keepSecondsMax, 'seconds'),
    borrowSeconds: hours * 3600,
    vendorData: readVendorData(attributes.get('VENDOR_STRING'), notes),
    isBound: (readHostIds(attributes.get('HOSTID')?.value)?.kind ?? 'anywhere') !== 'anywhere',
  };
}

/** Notes keywords that the terms don't use. */
export function noteOthers(attributes: Attributes, used: ReadonlySet<string>, notes: Notes): void {
  for (const [key, { line, spelling = key, value }] of attributes) {
    if (used.has(key)) continue;
    notes.add(
      line,
      spelling,
      withoutCounterpart[key] ?? `This keyword is not valid in a line of this type, so ${value || 'it'} was omitted.`,
    );
  }
}

function readSharing(word: Word | undefined, notes: Notes): Pick<Traits, 'sharedBy' | 'isForSite'> {
  const value = word?.value.toUpperCase() ?? 'NONE';
  if (word === undefined || value === 'NONE') return { sharedBy: [], isForSite: false };
  const key = word.key ?? 'DUP_GROUP';
  if (value === 'SITE') {
    notes.add(word.line, key, 'All users at the site share one seat, so the feature becomes "uncounted".');
    return { sharedBy: [], isForSite: true };
  }
  const sharedBy = [...new Set(value)].flatMap((letter) => letters[letter]);
  if (sharedBy.includes(undefined)) {
    notes.add(
      word.line,
      key,
      `${word.value} is not NONE, SITE or a combination of U, H, D and V. The seats are not shared.`,
    );
    return { sharedBy: [], isForSite: false };
  }
  if (value.includes('D'))
    notes.add(
      word.line,
      key,
      'Sharing by display (D) was converted to sharing by "user" and "host", because clients do not report a display automatically. To count each display separately, add "display" to sharedBy, and have the product pass the display at checkout.',
    );
  if (value.includes('V'))
    notes.add(
      word.line,
      key,
      'Sharing by a vendor-defined value (V) was converted to sharing by "key". The product must pass the value as "shareKey" at checkout.',
    );
  // A fixed order, so that equal groups have equal texts.
  const order = (['user', 'host', 'key'] as const).filter((by) => sharedBy.includes(by));
  return { sharedBy: order, isForSite: false };
}

function readVendorData(word: Word | undefined, notes: Notes): string | undefined {
  const text = word === undefined ? undefined : inOneLine(word.value);
  if (word === undefined || text === undefined || text === '') return undefined;
  if (text.length <= licenseLimits.vendorDataCharsMax) return text;
  notes.add(
    word.line,
    'VENDOR_STRING',
    `This keyword was omitted, because its value is longer than ${licenseLimits.vendorDataCharsMax} characters.`,
  );
  return undefined;
}

/** Text with single spaces between words. */
export function inOneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cs}\s]+/gu, ' ').trim();
}
