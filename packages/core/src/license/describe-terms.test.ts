import { expect, it } from 'vitest';
import * as z from 'zod';
import { describeFeature, describeLicense } from './describe-terms.ts';
import { type LicenseFeature, licenseFeatureSchema, licenseSchema, type Terms } from './license.ts';
import { parseLicense } from './parse-license.ts';
import { sampleLicense, sampleTerms } from './sample-license.test.data.ts';

type Schema = z.core.JSONSchema.JSONSchema;

/** Two values of a schema that differ in each leaf. Optional fields are present. */
function sample(schema: Schema, path: string, changed?: string): unknown {
  const [first] = schema.anyOf ?? [];
  const isChanged = path === changed;
  if (first !== undefined) return sample(first, path, changed);
  if (schema.type === 'array') return [sample(schema.items as Schema, path, changed)];
  if (schema.type === 'object')
    return Object.fromEntries(
      Object.entries(schema.properties ?? {}).map(([key, one]) => [
        key,
        sample(one as Schema, `${path}.${key}`, changed),
      ]),
    );
  if (schema.enum !== undefined) return schema.enum[Number(isChanged)];
  if (schema.type !== 'string') return isChanged ? 3 : 2;
  return isChanged ? '2031-02-03' : '2030-01-02';
}

function leavesOf(schema: Schema, path = ''): string[] {
  if (schema.type === 'array') return leavesOf(schema.items as Schema, path);
  if (schema.type !== 'object') return [path];
  return Object.entries(schema.properties ?? {}).flatMap(([key, one]) => leavesOf(one as Schema, `${path}.${key}`));
}

/** The fields whose value makes no difference to the description. */
function notShown(source: z.ZodType, describe: (value: never) => unknown): string[] {
  const schema = z.toJSONSchema(source);
  const shown = (changed?: string) => JSON.stringify(describe(sample(schema, '', changed) as never));
  return leavesOf(schema).filter((leaf) => shown(leaf) === shown());
}

it('shows every field that the schema of a license has', () => {
  expect(notShown(licenseFeatureSchema, describeFeature)).toEqual(['.name', '.version']);
  expect(notShown(licenseSchema.omit({ features: true }), describeLicense)).toEqual(['.signature.value']);
});

it('words only the terms that a feature has, with exact durations', () => {
  const borrow = { countMax: 2, longestSeconds: 90_060, returnsMax: 0 };
  const terms = describeFeature({ name: 'cad', version: '1', count: 5, expiresAt: '2030-01-02', graceDays: 3, borrow });
  expect(terms.map(({ label, texts }) => [label, ...texts])).toEqual([
    ['Count', '5'],
    ['Valid until', '2030-01-02 UTC'],
    ['Borrowing', 'up to 2 may be borrowed, for at most 1 d 1 h 1 min', "borrowed seats can't be returned early"],
    ['Grace', '3 days of grace, until 2030-01-05 UTC'],
  ]);
});

it.each<[Partial<LicenseFeature>, string[]]>([
  [{ metered: 'once' }, ['units are consumed and never renewed']],
  [{ reclaim: 'disconnect' }, ['a seat is freed as soon as its client disconnects']],
  [{ leaseSeconds: 90 }, ['the lease lasts 90 s']],
  [{ borrow: { countMax: 2, longestSeconds: 7200 } }, ['up to 2 may be borrowed, for at most 2 h']],
  [
    { borrow: { countMax: 2, longestSeconds: 60, returnsMax: 3, returnsPer: 'month' } },
    ['up to 2 may be borrowed, for at most 1 min', 'up to 3 may be returned early each month'],
  ],
  // The end of the grace days depends on the first use.
  [{ days: 30, expiresAt: '2030-01-02', graceDays: 3 }, ['3 days of grace']],
])('words %j', (terms, texts) => {
  expect(describeFeature({ name: 'cad', version: '1', count: 5, ...terms }).at(-1)?.texts).toEqual(texts);
});

it('names a machine only for a bound server, and no servers for a license without them', async () => {
  const serverTexts = async (servers: Terms['servers']) =>
    describeLicense(parseLicense(await sampleLicense({ servers }))).find(({ key }) => key === 'servers')?.texts;
  const server = sampleTerms().servers[0]!;
  const text = `primary: rank 1, ${server.address}, key ${server.key}`;
  expect(await serverTexts([server])).toEqual([text]);
  expect(await serverTexts([{ ...server, hostId: 'machine:1' }])).toEqual([`${text}, only on the machine machine:1`]);
  expect(await serverTexts([])).toBeUndefined();
});
