import { describe, expect, it } from 'vitest';
import { LedgerFixture } from '../ledger/testing/ledger-fixture.ts';
import type { LicenseFeature } from '../license/license.ts';
import { checkPolicy } from './check-policy.ts';
import { parsePolicy } from './parse-policy.ts';
import { priceOf } from './prices.ts';

const policyWith = (...prices: readonly string[]) =>
  ['policy: 1', 'prices:', '  currency: EUR', '  features:', ...prices.map((line) => `    ${line}`)].join('\n');

describe('prices in a policy', () => {
  it("prefer a version's own price, however the version is written", () => {
    const { prices } = parsePolicy(policyWith('cad: { perYear: 4800 }', 'cad 11: { perMonth: 99.5 }'));
    expect(priceOf(prices!, { feature: 'cad', version: '11.0' })).toMatchObject({ amount: 99.5, per: 'month' });
    expect(priceOf(prices!, { feature: 'cad', version: '12.0' })).toMatchObject({ amount: 4800, per: 'year' });
    expect(priceOf(prices!, { feature: 'cam', version: '12.0' })).toBeUndefined();
  });

  it.each([
    [policyWith('cad: 4800'), 'line 5: expected one of perYear'],
    [policyWith('cad: { perYear: 4,800 }'), 'line 5: expected one of perYear'],
    [policyWith('cad: { perYear: 1, perMonth: 1 }'), 'line 5: expected one of perYear'],
    [policyWith('cad: { perYear: -1 }'), 'line 5: expected an amount'],
    [policyWith('cad: { perYear: .nan }'), 'line 5: expected an amount'],
    [policyWith('cad: { perYear: 1000000001 }'), 'line 5: expected an amount'],
    [policyWith('cad: { perYear: $5 }'), 'line 5: expected an amount'],
    [policyWith('cad: { perYear: 1, from: 2027-02-30 }'), 'line 5: expected the day from which'],
    [policyWith('cad: { perYear: 1, from: 1.2.2027 }'), 'line 5: expected the day from which'],
    [policyWith('cad: { from: 2027-02-01 }'), 'line 5: expected one of perYear'],
    [policyWith('cad v12: { perYear: 1 }'), 'line 5: expected a feature, or a feature and its version'],
    [
      policyWith('cad: { perYear: 1 }').replace('EUR', 'euro'),
      'line 3: prices need a three-letter uppercase currency code',
    ],
    ['policy: 1\nprices:\n  cad: { perYear: 1 }', 'line 3: unknown key "cad" in "prices"'],
    ['policy: 1\nprices: 5', 'line 2: prices need "features"'],
  ])('are refused in %j', (text, message) => {
    expect(() => parsePolicy(text)).toThrow(message);
  });

  it('get a remark if they have no effect', () => {
    const features: LicenseFeature[] = [
      { name: 'cad', version: '12', count: 4 },
      { name: 'pages', version: '1', count: 100, metered: 'month' },
      { name: 'credits', version: '1', count: 50, tokens: [{ name: 'solve', version: '1', tokens: 5 }] },
      { name: 'office', version: '1', count: 2, package: [{ name: 'write', version: '1' }] },
    ];
    const fine = ['cad 12.0: { perYear: 1 }', 'pages: { perUnit: 1 }', 'credits: { perYear: 1 }'];
    const idle = ['cad', 'cad 11', 'solve', 'office', 'gone'].map((name) => `${name}: { perUnit: 1 }`);
    const issues = checkPolicy(parsePolicy(policyWith(...fine, ...idle)), features);
    expect(issues.map(({ message, isRemark }) => isRemark && message)).toEqual([
      'price of cad: the feature is not metered: write perYear or perMonth.',
      'price of cad 11: the license has no such version of the feature.',
      'price of solve: the feature has no seats of its own: write a price for its suite or token pool.',
      'price of office: this is a package: write prices for the features in it.',
      'price of gone: the license has no such feature.',
    ]);
  });

  it('are kept by the ledger', () => {
    const fixture = new LedgerFixture([{ name: 'cad', version: '12', count: 4 }]);
    const text = policyWith('cad: { perYear: 4800 }');
    const document = parsePolicy(text);
    expect(fixture.reply({ kind: 'policy', text, document })).toEqual({ kind: 'ok' });
    expect(fixture.ledger.policy()?.document.prices).toEqual(document.prices);
  });
});
