import { LicError } from '@lic/interfaces';
import { sha256Hex } from '#crypto';
import { show } from './checks/issues.ts';
import { agreeOnMetering } from './checks/meter-checks.ts';
import { parseVersion } from './feature-versions.ts';
import type { License } from './license.ts';
import { type SuppliedFeature, unpackFeatures } from './packages.ts';

/**
 * Fields that may differ between entries of the same feature and version. Their seats add up, each while its entry is
 * in effect.
 */
const variableFields: ReadonlySet<string> = new Set([
  'name',
  'version',
  'count',
  'overdraft',
  'startsAt',
  'expiresAt',
  'days',
  'graceDays',
  'fromPackage',
] satisfies (keyof SuppliedFeature)[]);

/**
 * Fields that may differ for units that are metered `once`. All entries add to a single stock, so their dates must
 * agree.
 */
const variableFieldsOfStock: ReadonlySet<string> = new Set([
  'name',
  'version',
  'count',
  'overdraft',
] satisfies (keyof SuppliedFeature)[]);

/**
 * The first field whose difference keeps seats of the same feature and version from adding up. Undefined if they add
 * up.
 */
export const conflictingField = (one: SuppliedFeature, other: SuppliedFeature): keyof SuppliedFeature | undefined => {
  const fields = new Set([...Object.keys(one), ...Object.keys(other)]) as Set<keyof SuppliedFeature>;
  const mayDiffer = one.metered === 'once' ? variableFieldsOfStock : variableFields;
  return [...fields].find(
    (field) => !mayDiffer.has(field) && JSON.stringify(one[field]) !== JSON.stringify(other[field]),
  );
};

/**
 * Identifies the licenses of a triad. This is the hash of a single license, or else SHA-256 over the sorted hashes,
 * each followed by a line feed.
 *
 * @param hashes The `licenseHash` of each license.
 */
export const licenseSetHash = (hashes: readonly string[]): string =>
  hashes.length === 1
    ? (hashes[0] ?? '')
    : sha256Hex(
        [...hashes]
          .sort()
          .map((hash) => `${hash}\n`)
          .join(''),
      );

/** The licenses of a set that no other one supersedes. */
export function licensesInForce<File extends Pick<License, 'id' | 'supersedes'>>(licenses: readonly File[]): File[] {
  const superseded = new Set(licenses.flatMap(({ supersedes = [] }) => supersedes));
  return licenses.filter(({ id }) => !superseded.has(id));
}

/**
 * Combines several licenses into one. The result has the features of all licenses that no other supersedes. Everything
 * else, such as the servers, is from the first license. The result may list a feature and version more than once: the
 * seats add up.
 *
 * @throws `LICENSE_SET` if they can't be combined; the message names the licenses and the field.
 */
export const combineLicenses = (licenses: readonly License[]): License => {
  const [first, ...others] = licenses;
  if (first === undefined) throw refusal('there is none', 'at least one license', 'nothing');
  if (others.length === 0) return first;
  for (const other of others) {
    if (licenses.find(({ id }) => id === other.id) !== other)
      throw refusal('two licenses have the same id', 'each id once', show(other.id));
    if (other.vendor !== first.vendor)
      throw refusal(`${first.id} and ${other.id} differ in vendor`, show(first.vendor), show(other.vendor));
    if (keysOf(other) !== keysOf(first))
      throw refusal(`${first.id} and ${other.id} differ in servers[].key`, keysOf(first), keysOf(other));
  }
  const active = licensesInForce(licenses);
  if (active.length === 0) throw refusal('each is superseded by another', 'one that no other supersedes', 'none');
  const before = new Map<string, LicensedFeature>();
  for (const { id, features } of active)
    for (const feature of unpackFeatures(features)) {
      const key = `${feature.name} ${parseVersion(feature.version).join('.')}`;
      const known = before.get(key);
      if (known === undefined) before.set(key, { id, feature });
      else checkAddsUp(known, { id, feature });
      const other = before.get(feature.name);
      if (other === undefined) before.set(feature.name, { id, feature });
      else if (!agreeOnMetering(other.feature, feature)) throw conflictError(other, { id, feature }, 'metered');
    }
  return { ...first, features: active.flatMap(({ features }) => features) };
};

/** A feature and the id of its license. */
interface LicensedFeature {
  readonly id: string;
  readonly feature: SuppliedFeature;
}

function checkAddsUp(a: LicensedFeature, b: LicensedFeature): void {
  const field = conflictingField(a.feature, b.feature);
  if (field !== undefined) throw conflictError(a, b, field);
}

function conflictError(a: LicensedFeature, b: LicensedFeature, field: keyof SuppliedFeature): LicError {
  const counted = a.feature.metered === undefined ? 'seats' : 'units';
  const what = `${a.id} and ${b.id} differ in ${field} of "${a.feature.name}" ${a.feature.version}, so its ${counted} can't add up`;
  return refusal(what, show(a.feature[field]), show(b.feature[field]));
}

function keysOf({ servers }: License): string {
  return servers
    .map(({ key }) => key)
    .sort()
    .join(' ');
}

function refusal(problem: string, expected: string, got: string): LicError {
  return new LicError(
    'LICENSE_SET',
    `These licenses cannot be combined: ${problem}: expected ${expected}, got ${got}.`,
  );
}
