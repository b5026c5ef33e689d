import { plural } from '@lic/runtime/internal/text';
import type { License, LicenseFeature } from './license.ts';
import { endText, featureEndMs, featureGraceEndMs, featureSupportEndMs } from './validity.ts';

/** One term of a license, for people. `key`: its field in the file. */
export interface DescribedTerm {
  readonly key: string;
  readonly label: string;
  /** One line for each fact. */
  readonly texts: readonly string[];
}

type Texts = string | readonly (string | false | undefined)[];
/** A label and a wording for every field, so that a new field does not compile without them. */
type Wording<Source> = {
  readonly [Key in keyof Source]-?: readonly [string, (value: NonNullable<Source[Key]>, source: Source) => Texts];
};

const nameOf = ({ name, version }: { readonly name: string; readonly version: string }) => `${name} ${version}`;
const daysText = (days: number) => plural(days, 'day');

const featureWording: Wording<Omit<LicenseFeature, 'name' | 'version'>> = {
  count: ['Count', String],
  package: ['Package', (all) => all.map((one) => `each provides ${one.seats ?? 1} of ${nameOf(one)}`)],
  suite: ['Suite', (all) => `a seat is valid for ${all.map(nameOf).join(', ')}`],
  partOf: ['Part of', (suite) => `the suite ${suite}, whose seats it uses`],
  tokens: ['Tokens', (all) => all.map((one) => `${one.tokens} per seat of ${nameOf(one)}`)],
  metered: ['Metered', (per) => `units are consumed and ${per === 'once' ? 'never renewed' : `renewed each ${per}`}`],
  startsAt: ['Starts', (at) => `${at.slice(0, 16).replace('T', ' ')} UTC`],
  expiresAt: ['Valid until', (expiresAt) => endText(featureEndMs({ expiresAt }))],
  days: ['Trial', (days) => `${daysText(days)} from first use`],
  borrow: [
    'Borrowing',
    ({ countMax, longestSeconds, returnsMax, returnsPer }) => [
      `up to ${countMax} may be borrowed, for at most ${secondsText(longestSeconds)}`,
      returnsMax === 0 && "borrowed seats can't be returned early",
      returnsPer && `up to ${returnsMax} may be returned early each ${returnsPer}`,
    ],
  ],
  named: [
    'Named users',
    ({ changesMax, per }) => `each seat belongs to a named user; up to ${changesMax} may be reassigned each ${per}`,
  ],
  sharedBy: ['Sharing', (keys) => `checkouts with the same ${keys.join(' and ')} share a seat`],
  sharersMax: ['Sharing limit', (count) => `at most ${plural(count, 'checkout')} per seat`],
  overdraft: ['Overdraft', (count) => `up to ${count} more may be used as overdraft`],
  vendorData: ['Vendor data', (data) => `data for the product: ${data}`],
  graceDays: [
    'Grace',
    (graceDays, { days, expiresAt }) =>
      days === undefined && expiresAt !== undefined
        ? `${daysText(graceDays)} of grace, until ${endText(featureGraceEndMs({ expiresAt, graceDays }))}`
        : `${daysText(graceDays)} of grace`,
  ],
  supportedUntil: [
    'Maintenance',
    (supportedUntil) => `for releases until ${endText(featureSupportEndMs({ supportedUntil }))}`,
  ],
  lingerSeconds: ['Linger', (seconds) => `a seat stays reserved for ${secondsText(seconds)} after checkin`],
  minimumSeconds: ['Minimum use', (seconds) => `a seat is held for at least ${secondsText(seconds)}`],
  leaseSeconds: ['Lease', (seconds) => `the lease lasts ${secondsText(seconds)}`],
  reclaim: [
    'Reclaim',
    (when) =>
      when === 'lease'
        ? 'an unresponsive client loses its seat after the lease expires'
        : 'a seat is freed as soon as its client disconnects',
  ],
};

const licenseWording: Wording<Omit<License, 'features'>> = {
  id: ['Id', String],
  vendor: ['Vendor', String],
  licensee: ['Licensee', String],
  issuedAt: ['Issued', (at) => `${at.slice(0, 16).replace('T', ' ')} UTC`],
  supersedes: ['Supersedes', (ids) => ids],
  servers: [
    'Servers',
    (all) =>
      all.map(
        ({ rank, name, address, key, hostId }) =>
          `${name}: rank ${rank}, ${address}, key ${key}${hostId === undefined ? '' : `, only on the machine ${hostId}`}`,
      ),
  ],
  hostId: ['Machine', String],
  signature: ['Signature', ({ alg, keyId }) => `${alg}, by the vendor key ${keyId}`],
  lic: ['File format', String],
};

/** All terms of an entry in a license's `features`, except its name and version. */
export const describeFeature = (feature: LicenseFeature): DescribedTerm[] => described(featureWording, feature);

/** All terms of a license, except its features. */
export const describeLicense = (license: License): DescribedTerm[] => described(licenseWording, license);

function described<Source extends object>(wording: Wording<Source>, source: NoInfer<Source>): DescribedTerm[] {
  return (Object.keys(wording) as (keyof Source & string)[]).flatMap((key) => {
    const value = source[key];
    if (value === undefined || value === null) return [];
    const [label, textsOf] = wording[key] as readonly [string, (value: unknown, source: Source) => Texts];
    const texts = [textsOf(value, source)].flat().filter((text) => typeof text === 'string');
    return texts.length === 0 ? [] : { key, label, texts };
  });
}

/** An exact duration: `90 s`, `2 h 5 min`, `7 d`. */
function secondsText(seconds: number): string {
  if (seconds % 60 !== 0) return `${seconds} s`;
  const minutes = seconds / 60;
  const parts = { d: Math.floor(minutes / 1440), h: Math.floor(minutes / 60) % 24, min: minutes % 60 };
  return Object.entries(parts)
    .flatMap(([unit, count]) => (count === 0 ? [] : `${count} ${unit}`))
    .join(' ');
}
