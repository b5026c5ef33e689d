import { expect, it } from 'vitest';
import * as z from 'zod';
import { licenseFeatureSchema, type Terms, termsSchema } from './license.ts';
import { newerTerms, refusalByReleases } from './newer-terms.ts';

/** The terms that 0.0.0 knows. Never add to them. */
const firstTerms =
  `vendor licensee supersedes servers features name version count package suite partOf tokens metered startsAt
  expiresAt graceDays overdraft sharedBy sharersMax named named.changesMax named.per lingerSeconds minimumSeconds borrow
  borrow.longestSeconds borrow.countMax supportedUntil leaseSeconds reclaim vendorData`.split(/\s+/);

function termsOf({ shape }: z.ZodObject): readonly string[] {
  return Object.entries(shape).flatMap(([name, field]) => {
    const inner: unknown = field instanceof z.ZodOptional ? field.unwrap() : field;
    return [name, ...(inner instanceof z.ZodObject ? termsOf(inner).map((one) => `${name}.${one}`) : [])];
  });
}

it('lists every term that was added after 0.0.0', () => {
  const known = [...firstTerms, ...newerTerms.map(({ term }) => term)];
  expect([termsSchema, licenseFeatureSchema].flatMap(termsOf).filter((term) => !known.includes(term))).toEqual([]);
});

it('names the newest release that refuses a license, and the terms that it does not know', () => {
  const feature = { name: 'compare', version: '1', count: 1 };
  const server = { rank: 1, name: 'lic1', address: 'tls://lic1:7411', key: '' };
  const terms: Terms = { vendor: 'acme', licensee: 'Test', servers: [server], features: [feature] };
  const borrow = { longestSeconds: 60, countMax: 1 };
  expect(refusalByReleases({ ...terms, features: [{ ...feature, borrow }] })).toBeNull();
  const trial = { ...terms, servers: [], hostId: 'desk', features: [{ ...feature, days: 30 }] };
  expect(refusalByReleases(trial)).toMatch(/0\.0\.0 or earlier.*support "servers: \[\]", "hostId", "days"\.$/);
  expect(refusalByReleases({ ...trial, features: [{ ...feature, borrow: { ...borrow, returnsMax: 0 } }] })).toMatch(
    /0\.1\.0 or earlier.*support "borrow.returnsMax"\.$/,
  );
});
