import { canonicalize, ed25519Scheme, parseLicense } from '@lic/core';
import { type Feature, type NamedServer, signFor, vendor } from '../cluster/cluster-license.ts';
import { lendable } from './license-sets.ts';

const pool = { version: '1.0', count: 2 };

const features: readonly Feature[] = [
  { ...lendable, borrow: { longestSeconds: 604_800, countMax: 2, returnsMax: 1, returnsPer: 'month' } },
  { ...pool, name: 'bundle', package: [{ name: 'draft', version: '1.0', seats: 2 }] },
  { ...pool, name: 'studio', suite: [{ name: 'paint', version: '1.0' }] },
  { ...pool, name: 'paint', partOf: 'studio' },
  { ...pool, name: 'credits', tokens: [{ name: 'mesh', version: '1.0', tokens: 2 }] },
  { ...pool, name: 'render', metered: 'month' },
  { ...pool, name: 'vault', named: { changesMax: 1, per: 'month' } },
  {
    ...pool,
    name: 'solve',
    startsAt: '2025-01-01',
    expiresAt: '2999-12-31',
    graceDays: 7,
    supportedUntil: '2030-12-31',
  },
  { ...pool, name: 'view', overdraft: 1, sharedBy: ['user'], sharersMax: 2, lingerSeconds: 60, minimumSeconds: 60 },
  { ...pool, name: 'build', leaseSeconds: 30, reclaim: 'disconnect' },
];

/** A license with every term that a license for servers can have. A test compares it with the schema. */
export function licenseWithAllTerms(servers: readonly NamedServer[]): Promise<string> {
  return signFor(servers, { features, supersedes: ['license-0'], hostIds: { 3: 'machine-3' } });
}

/** Each object in a JSON value, with a path such as `license.features.borrow`. The items of a list share its path. */
export function objectsIn(value: unknown, path = 'license'): (readonly [string, object])[] {
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item) => objectsIn(item, path));
  return [[path, value], ...Object.entries(value).flatMap(([key, inner]) => objectsIn(inner, `${path}.${key}`))];
}

/** For each kind of object in a license: that license as the vendor would sign it with one more term there. */
export function withUnknownTerms(text: string): Promise<{ readonly name: string; readonly license: string }[]> {
  const paths = new Set(objectsIn(JSON.parse(text)).map(([path]) => path));
  return Promise.all(
    [...paths].map(async (path) => {
      const license: { readonly signature: { value?: string } } = structuredClone(parseLicense(text));
      Object.assign(new Map(objectsIn(license)).get(path)!, { coresMax: 4 });
      delete license.signature.value;
      const bytes = await ed25519Scheme.sign(vendor.privateKeyPem, new TextEncoder().encode(canonicalize(license)));
      license.signature.value = Buffer.from(bytes).toString('base64url');
      return { name: `with an unknown term in ${path}`, license: canonicalize(license) };
    }),
  );
}
