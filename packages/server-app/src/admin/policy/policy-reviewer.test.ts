import { ledgerLimits } from '@lic/core/internal';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { PolicyReviewer, pendingChecksMax } from './policy-reviewer.ts';

const reviewer = new PolicyReviewer({ runtime: createVirtualWorld({ seed: 1 }).runtime('server') });

it('limits pending dry runs, and lets an apply pass them', async () => {
  const request = { text: 'policy: 1', features: [] };
  let checked = 0;
  const checks = Array.from({ length: pendingChecksMax }, () => reviewer.readForCheck(request).then(() => checked++));
  const aheadOfApply = reviewer.read(request).then(() => checked);
  await expect(reviewer.readForCheck(request)).rejects.toMatchObject({ code: 'BUSY' });
  expect(await aheadOfApply).toBeLessThanOrEqual(1);
  await Promise.all(checks);
  await expect(reviewer.readForCheck(request)).resolves.toMatchObject({ errors: [] });
});

it('reports a misspelled feature once, on the line of its name', async () => {
  const text = 'policy: 1\nfeatures:\n  cda:\n    exclude:\n      - user: ann\n      - user: bob\n      - group: x';
  const refusal = reviewer.readForCheck({ text, features: [{ name: 'cad', version: '1.0', count: 1 }] });
  const issues = [
    { line: 3, message: expect.stringContaining('no feature "cda"') },
    { line: 7, message: expect.stringContaining('no group "x"') },
  ];
  await expect(refusal).rejects.toMatchObject({ details: { issues } });
});

it.each(['perYaer: 5', 'perYear: -5'])('reports the price "%s" on its own line', async (price) => {
  const text = `policy: 1\nprices:\n  currency: EUR\n  features:\n    cad:\n      ${price}`;
  const refusal = reviewer.readForCheck({ text, features: [] });
  await expect(refusal).rejects.toMatchObject({ details: { issues: [{ line: 6 }] } });
});

it('accepts a rule for a feature that has expired, with a remark on its line', async () => {
  const text = 'policy: 1\nfeatures:\n  cad: { idle: 1h }\n  cam: { idle: 1h }';
  const cad = { name: 'cad', version: '1.0', count: 1 };
  const features = [cad, { ...cad, name: 'cam', expiresAt: '2020-01-01T00:00:00Z' }];
  const reviewed = await reviewer.readForCheck({ text, features, timeMs: Date.UTC(2026, 0) });
  expect(reviewed).toMatchObject({ errors: [], remarks: [{ line: 4 }] });
});

it('refuses a policy that the log has no room for, and takes the same users as a group', async () => {
  const real = { ...ledgerLimits };
  onTestFinished(() => void Object.assign(ledgerLimits, real));
  Object.assign(ledgerLimits, { policyBytesMax: 5_000 });
  const users = Array.from({ length: 100 }, (_, at) => `u${at}`);
  const check = (rules: string, members = '') =>
    reviewer.readForCheck({
      text: `policy: 1\ngroups: {g: [${members}]}\nfeatures: {cad: {exclude: [${rules}]}}`,
      features: [{ name: 'cad', version: '1.0', count: 1 }],
    });
  await expect(check(users.map((user) => `user: ${user}`).join())).rejects.toThrow('with rules for groups');
  await expect(check('group: g', users.join())).resolves.toMatchObject({ errors: [] });
});
