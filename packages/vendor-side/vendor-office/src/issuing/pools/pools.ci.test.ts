import { describe, expect, it } from 'vitest';
import type { IssuedFile } from '../../office/office.ts';
import { compare, licensesIn, products, SampleOffice } from '../../testing/sample-office.ts';

const confirmed = { confirmed: true };
const featuresIn = (file: IssuedFile) => licensesIn(file).flatMap(({ features }) => features);
const limitsIn = (file: IssuedFile) => [...new Set(featuresIn(file).map(({ supportedUntil }) => supportedUntil))];

describe('rented seats get the releases of their term', () => {
  it('beside maintenance that has lapsed, which asks once and ends with the next file', async () => {
    await using sample = await SampleOffice.make();
    await sample.first({ compare: 5 }, { for: 'permanent', maintenance: '1y' });
    sample.today = '2028-01-01';
    const rental = { add: { compare: 10 }, for: '3m' };
    await expect(sample.issue(rental)).rejects.toThrow('the permanent compare=5 gets more than was sold');
    expect(limitsIn(await sample.issue(rental, confirmed))).toEqual(['2028-03-31']);
    expect(await sample.concerns({ licensee: 'Acme' })).toBe('');
    sample.today = '2028-04-01';
    expect(limitsIn(await sample.issue({ licensee: 'Acme' }))).toEqual(['2027-01-10']);
  });

  it.each([
    ['3y', '2029-01-10'],
    ['permanent', undefined],
  ])('and seats sold for %s keep theirs beside a seat with maintenance', async (term, limit) => {
    await using sample = await SampleOffice.make();
    await sample.first({ compare: 50 }, { for: term });
    const file = await sample.issue({ add: { compare: 1 }, for: 'permanent', maintenance: '1y' }, confirmed);
    expect(limitsIn(file)).toEqual([limit]);
    expect(file.plan?.concerns).toMatchObject([{ kind: 'excess', features: ['compare'] }]);
  });
});

describe('a renewal with another product', () => {
  const borrow = { longestSeconds: 600, countMax: 5 };
  it.each([
    [{}, { borrow }],
    [{ borrow: { ...borrow, countMax: 1, returnsMax: 0 } }, { borrow }],
    [{ lingerSeconds: 600, minimumSeconds: 60 }, { lingerSeconds: 60 }],
    [{ sharedBy: ['user', 'host'], sharersMax: 2 }, { sharedBy: ['user'] }],
    [{ supportedUntil: '2026-06-30' }, { supportedUntil: '2030-01-01' }],
  ])('gives the better of %o and %o, in both directions', async (worse, better) => {
    for (const [from, to] of [
      ['basic', 'pro'],
      ['pro', 'basic'],
    ] as const) {
      await using sample = await SampleOffice.make();
      await sample.sell({ basic: [{ ...compare, ...worse }], pro: [{ ...compare, ...better }] });
      await sample.first({ [from]: 10 });
      sample.today = '2026-12-11';
      const file = await sample.issue({ renew: '1y', products: { [from]: 0, [to]: 10 } }, confirmed);
      expect(featuresIn(file)).toEqual([{ ...compare, ...better, count: 10, expiresAt: '2028-01-10' }]);
      expect(file.plan?.warnings[0]).toContain('basic=10 gets more than was sold');
    }
  });

  it('gives its vendorData, unless the vendor chooses the other', async () => {
    await using sample = await SampleOffice.make();
    await sample.sell({ basic: [{ ...compare, vendorData: 'basic' }], pro: [{ ...compare, vendorData: 'pro' }] });
    await sample.first({ basic: 10 });
    const renewal = { renew: '1y', products: { basic: 0, pro: 10 } };
    await expect(sample.issue(renewal)).rejects.toThrow('--terms-of pro or --terms-of basic');
    expect(featuresIn(await sample.issue(renewal, confirmed))).toMatchObject([{ vendorData: 'pro' }]);
    await sample.issue({ termsOf: 'basic' }, confirmed);
    expect(featuresIn(await sample.issue({ licensee: 'Acme' }))).toMatchObject([{ vendorData: 'basic' }]);
  });
});

it('an update asks before it takes a term away', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  await sample.sell({ studio: [compare] });
  await expect(sample.issue({ update: true })).rejects.toThrow('worse terms than the edition that was sold: borrow');
});

describe.each([
  ['borrowed seats can be granted a second time', products.studio],
  ['the count of units used in the month restarts at zero', products.monthly],
  ['named users', products.named],
])('the warning "%s"', (text, features) => {
  const raised = features.map((one) => ({ ...one, version: '13' }));

  it('comes if one of two products rises, and not if both do', async () => {
    await using sample = await SampleOffice.make();
    await sample.sell({ one: features, other: features });
    await sample.first({ one: 5, other: 5 });
    await sample.sell({ one: raised, other: features });
    await expect(sample.issue({ update: true })).rejects.toThrow(text);
    await sample.sell({ one: raised, other: raised, old: features });
    await sample.issue({ update: true });
    expect(await sample.concerns({ add: { old: 1 } })).toMatch(/^inUse: .*moves back to version/);
  });

  it('comes once if a renewal renames a product with a new version', async () => {
    await using sample = await SampleOffice.make();
    await sample.sell({ old: features, renamed: raised });
    await sample.first({ old: 5 });
    const renewal = { renew: '1y', products: { old: 0, renamed: 5 } };
    await expect(sample.issue(renewal)).rejects.toThrow(new RegExp(`on 2027-01-11.*${text}`));
    await sample.issue(renewal, confirmed);
    expect(await sample.concerns({ licensee: 'Acme' })).toBe('');
  });
});

it.each([
  ['is repeated once for seats', compare, /^inUse: .*on 2027-01-11.*running jobs lose their seats/],
  ['is not repeated for units', products.monthly[0], /^$/],
])('if a grace period shrinks, the warning about a move %s', async (_, feature, concerns) => {
  await using sample = await SampleOffice.make();
  const withGrace = (graceDays: number) => [{ ...feature, graceDays }];
  await sample.sell({ old: withGrace(7), rental: withGrace(14), renamed: [{ ...feature, version: '13' }] });
  await sample.first({ old: 5 });
  await sample.issue({ add: { rental: 1 }, for: '1m' }, confirmed);
  await sample.issue({ renew: '1y', products: { old: 0, renamed: 5 } }, confirmed);
  sample.today = '2026-06-01';
  expect(await sample.concerns({ licensee: 'Acme' })).toMatch(concerns);
  await sample.issue({ licensee: 'Acme' }, confirmed);
  expect(await sample.concerns({ licensee: 'Acme Inc.' })).toBe('');
});

it('features that move into a suite, or out of it, end their jobs', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ compare: 5 });
  for (const feature of [{ name: 'suite', version: '1', suite: [compare] }, compare]) {
    await sample.sell({ compare: [feature] });
    await expect(sample.issue({ update: true })).rejects.toThrow('running jobs lose their seats');
    await sample.issue({ update: true }, confirmed);
  }
});

it('a rental of an older version ends the jobs that have its seats', async () => {
  await using sample = await SampleOffice.make();
  await sample.sell({ old: [compare], studio: [{ ...compare, version: '13' }] });
  await sample.first({ studio: 5 });
  await expect(sample.issue({ add: { old: 1 }, for: '1m' })).rejects.toThrow('version 12.0 expires after 2026-02-10');
});
