import { checkPolicy, parsePolicy } from '@lic/core/internal/policy-text';
import { expect, it } from 'vitest';
import { FilledLedger } from './filled-ledger.ts';
import { policyOfManyRules } from './rules.ts';

it('has a valid policy of ten thousand rules that denies none of its clients', async () => {
  const text = policyOfManyRules();
  const document = parsePolicy(text);
  const filled = new FilledLedger(1_000);
  expect(document.rules.length).toBeGreaterThanOrEqual(10_000);
  expect(checkPolicy(document, filled.ledger.license()?.features ?? [])).toEqual([]);
  await filled.loadPolicy(text, document);
  for (let i = 0; i < 1_000; i++) filled.take(i);
  filled.checkOutAndIn(0);
  filled.checkOutDenied(0);
  expect(filled.ledger.summary().grants).toBe(1_001);
});
