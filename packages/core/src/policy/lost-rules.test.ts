import { expect, it } from 'vitest';
import type { LicenseFeature } from '../license/license.ts';
import { checkPolicy } from './check-policy.ts';
import { lostRules } from './lost-rules.ts';
import { parsePolicy } from './parse-policy.ts';

const document = parsePolicy(`policy: 1
features:
  old: { exclude: [{ user: eve }] }
  net: { reserve: [{ user: ann, count: 2 }] }
  cad: { max: [{ user: ann, count: 3 }] }
  studio: { exclude: [{ user: eve }] }
`);
const seats = (name: string, more: Partial<LicenseFeature> = {}): LicenseFeature => ({
  name,
  version: '1',
  count: 5,
  ...more,
});
const suiteOf = (...names: string[]) => seats('studio', { suite: names.map((name) => ({ name, version: '1' })) });
const before = [seats('old'), seats('net'), seats('cad'), suiteOf('draw')];
const replacing = (name: string, ...others: LicenseFeature[]) => [
  ...before.filter((one) => one.name !== name),
  ...others,
];
const timeMs = Date.parse('2030-01-01');
const january = { expiresAt: '2030-01-31' };

function lostBy(after: readonly LicenseFeature[], atMs = timeMs): string[] {
  const steps = lostRules(document, { before, after, timeMs: atMs });
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value.map(({ rule, reason }) => `${rule.line} ${reason}`);
  }
}

it.each<[what: string, after: LicenseFeature[], expected: string]>([
  ['is renamed', replacing('old', seats('newer')), '3 the license has no feature "old"'],
  [
    'becomes a package',
    replacing('old', seats('old', { package: [{ name: 'a', version: '1' }] })),
    '3 "old" is a package',
  ],
  ['moves into a suite', replacing('net', suiteOf('net')), '4 "net" has no seats of its own'],
  ['becomes metered', replacing('cad', seats('cad', { metered: 'month' })), '5 the feature is metered'],
  ['shrinks below a limit', replacing('cad', seats('cad', { count: 2 })), '5 there are 2 seats'],
  ['leaves its suite', replacing('studio', suiteOf('paint'), seats('draw')), '6 the rule no longer applies to "draw"'],
  [
    'is missing from a renewal that begins later',
    replacing('old', seats('old', { ...january, graceDays: 2 }), seats('newer', { startsAt: '2030-02-01' })),
    '3 after 2030-02-02 UTC, the license has no feature "old"',
  ],
])('lists the rule of a feature that %s', (_, after, expected) => {
  expect(lostBy(after)).toEqual([expect.stringContaining(expected)]);
});

it('lists nothing for a renewal of the same features, or for an expiry that may still be renewed', () => {
  const expiring = before.map((one) => ({ ...one, ...january }));
  expect(lostBy([...expiring, ...before.map((one) => ({ ...one, startsAt: '2030-02-01' }))])).toEqual([]);
  expect(lostBy([...expiring, seats('add-on')])).toEqual([]);
});

it('blames no rule while the whole license has expired', () => {
  expect(
    lostBy(
      before.map((one) => ({ ...one, ...january })),
      Date.parse('2030-03-01'),
    ),
  ).toEqual([]);
});

it("has one remark in the check once a feature's own seats have expired beside a suite", () => {
  const features = replacing('net', seats('net', january), suiteOf('net'));
  expect(checkPolicy(document, features, { timeMs })).toEqual([]);
  expect(checkPolicy(document, features, { timeMs: Date.parse('2030-02-01') })).toMatchObject([
    {
      line: 4,
      message: expect.stringContaining('after 2030-01-31 UTC, "net" has no seats of its own'),
      isRemark: true,
    },
  ]);
});
