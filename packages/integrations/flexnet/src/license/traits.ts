import type { LicenseFeature } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import type { Decision } from './decisions.ts';
import type { Attributes } from './entries.ts';
import { readHostIds } from './host-ids.ts';
import { restrictions, unknownKeyword, usedOfEntries, withoutCounterpart } from './keywords.ts';
import type { Notes } from './notes.ts';
import type { Seats } from './seats.ts';
import { inOneLine, type Word } from './words.ts';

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
  readonly decisions: readonly Decision[];
}

/**
 * FlexNet's library reports a display automatically. lic's clients don't, and a checkout without one would share with
 * nobody. So a display stands for one user on one host.
 */
const letters: Readonly<Record<string, Sharing>> = { U: ['user'], H: ['host'], D: ['user', 'host'], V: ['key'] };

type Decide = (word: Word, why: string) => void;

/** Reads the keywords of a line, and notes those without a counterpart. */
export function readTraits({ entry: { attributes }, count, suite }: Seats, notes: Notes): Traits {
  const decisions = readOthers(attributes, usedOfEntries, notes);
  const decide: Decide = ({ line, key = 'VENDOR_STRING' }, why) => decisions.push({ line, keyword: key, why });
  const number = (key: string, most: number, unit: string): number => {
    const word = attributes.get(key);
    if (word === undefined) return 0;
    const value = /^\d+$/.test(word.value) ? Number(word.value) : undefined;
    if (value === undefined)
      decide(word, `This keyword was omitted: expected a number of ${unit}, got "${word.value}".`);
    else if (value > most)
      decide(word, `${value} ${unit} is more than a license allows. The value was reduced to ${most}.`);
    return Math.min(value ?? 0, most);
  };
  // For a suite without SUITE_DUP_GROUP, FlexNet uses DUP_GROUP.
  const group = (suite === undefined ? undefined : attributes.get('SUITE_DUP_GROUP')) ?? attributes.get('DUP_GROUP');
  const borrow = attributes.get('BORROW');
  // The default is a week.
  const hours = borrow?.value === '' ? 168 : number('BORROW', licenseLimits.borrowSecondsMax / 3600, 'hours');
  if (borrow !== undefined && hours > 0)
    notes.add(
      borrow.line,
      'BORROW',
      'Borrowed seats cannot be returned early ("returnsMax": 0), because a FlexNet license does not grant that. If your vendor daemon allowed early returns, raise or remove the limit.',
    );
  return {
    overdraft: number('OVERDRAFT', licenseLimits.countMax, 'seats'),
    // Sharing makes no difference to uncounted seats.
    ...readSharing(group, count === 'uncounted' ? () => {} : decide, notes),
    lingerSeconds: number('LINGER', licenseLimits.keepSecondsMax, 'seconds'),
    borrowSeconds: hours * 3600,
    vendorData: readVendorData(attributes.get('VENDOR_STRING'), decide),
    isBound: (readHostIds(attributes.get('HOSTID')?.value)?.kind ?? 'anywhere') !== 'anywhere',
    decisions,
  };
}

/** Notes the keywords that the terms don't need, and returns a decision for each other one that they don't use. */
export function readOthers(attributes: Attributes, used: ReadonlySet<string>, notes: Notes): Decision[] {
  const decisions: Decision[] = [];
  for (const [key, { line, spelling = key }] of attributes) {
    if (used.has(key)) continue;
    const why = withoutCounterpart[key];
    if (why === undefined) decisions.push({ line, keyword: spelling, why: restrictions.get(key) ?? unknownKeyword });
    else notes.add(line, spelling, why);
  }
  return decisions;
}

/**
 * A lic suite has one kind of sharing, whereas FlexNet counts the suite and each of its features separately. That makes
 * no difference if checkouts that share a seat of the suite also share the seats of its features.
 */
export function suiteDecisions({ entry: { line, attributes }, count, suite, isReserved }: Seats): readonly Decision[] {
  if (suite === undefined || count === 'uncounted') return [];
  const ofFeatures = attributes.get('DUP_GROUP')?.value.toUpperCase() ?? 'NONE';
  const ofSuite = attributes.get('SUITE_DUP_GROUP')?.value.toUpperCase() ?? ofFeatures;
  if (ofSuite === 'NONE') {
    const why =
      "FlexNet reserves the other features of this suite for the user who checks out one of them. lic can't do that for seats that are not shared. Consider sharing by user and host.";
    return isReserved === true ? [{ line, keyword: 'DUP_GROUP', why }] : [];
  }
  if (ofFeatures === 'SITE' || [...ofFeatures].every((letter) => ofSuite.includes(letter))) return [];
  const why = `In lic, one seat of a suite covers any number of checkouts that match in "sharedBy". FlexNet also counts each feature of the suite, with DUP_GROUP=${ofFeatures}, so the same checkouts may need more seats.`;
  return [{ line, keyword: 'SUITE_DUP_GROUP', why }];
}

function readSharing(word: Word | undefined, decide: Decide, notes: Notes): Pick<Traits, 'sharedBy' | 'isForSite'> {
  const value = word?.value.toUpperCase() ?? 'NONE';
  if (word === undefined || value === 'NONE') return { sharedBy: [], isForSite: false };
  const key = word.key ?? 'DUP_GROUP';
  if (value === 'SITE') {
    decide(
      word,
      'All users at the site share the seats, so the feature becomes "uncounted". Unlike in FlexNet, one checkout can then take more seats than the line has. Accept that if the product always requests one seat.',
    );
    return { sharedBy: [], isForSite: true };
  }
  const sharedBy = [...new Set(value)].flatMap((letter) => letters[letter]);
  if (sharedBy.includes(undefined)) {
    decide(word, `${word.value} is not NONE, SITE or a combination of U, H, D and V. The seats are not shared.`);
    return { sharedBy: [], isForSite: false };
  }
  if (value.includes('D'))
    decide(
      word,
      'Sharing by display (D) was converted to sharing by "user" and "host", because clients do not report a display automatically. Accept that, or add "display" to sharedBy and have the product pass the display at checkout.',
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

function readVendorData(word: Word | undefined, decide: Decide): string | undefined {
  const text = word === undefined ? undefined : inOneLine(word.value);
  if (word === undefined || text === undefined || text === '') return undefined;
  if (text.length <= licenseLimits.vendorDataCharsMax) return text;
  decide(
    word,
    `This keyword was omitted, because its value is longer than ${licenseLimits.vendorDataCharsMax} characters.`,
  );
  return undefined;
}
