import { checkUsage } from '@lic/core';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { hourMs, identities, minuteMs, TestCustomer, vendor } from './customer.test.fixture.ts';

const dayMs = 24 * hourMs;
const features = [
  { name: 'cad', version: '1', count: 1, borrow: { longestSeconds: 300 * 86_400, countMax: 1 } },
  { name: 'pages', version: '1', count: 5, metered: 'once' as const },
];
const borrow = 'b'.repeat(21).concat('A');
const checkout = { t: 'checkout', feature: 'cad', count: 1 };
const consume = (letter: string, count: number) => ({
  t: 'consume',
  feature: 'pages',
  count,
  consumption: letter.repeat(21).concat('A'),
});
const usageSchema = z.object({ result: z.object({ lines: z.array(z.string()) }) });

it.each([
  { when: 'at once', sleepsMs: 0 },
  { when: 'after months', sleepsMs: 100 * dayMs },
])('keeps the policy, borrows, used units and the usage chain under a new key, $when', async ({ sleepsMs }) => {
  const customer = new TestCustomer();
  await customer.sell(features);
  await customer.wake();
  const policy = 'policy: 1\n# The rules of the site.\n';
  await (await customer.administrator())({ verb: 'policyApply', text: policy });
  await customer.ask('ann', { t: 'borrow', feature: 'cad', count: 1, borrow, ends: { inMs: 200 * dayMs } });
  // The old key signs these lines, and leaves the next ones to the new key.
  await customer.pass(11 * minuteMs);
  await customer.ask('ann', consume('c', 3));
  await customer.sleep();

  customer.identity = identities.second;
  await customer.pass(sleepsMs / 2);
  await customer.sell(features);
  await customer.pass(sleepsMs / 2);
  await customer.wake();

  const ask = await customer.administrator();
  expect(await ask({ verb: 'policyShow' })).toMatchObject({ result: { text: policy } });
  expect(await customer.ask('bob', consume('d', 3))).toMatchObject({ t: 'denied' });
  expect(await customer.ask('bob', consume('e', 2))).toMatchObject({ t: 'consumed' });
  expect(await customer.ask('bob', checkout)).toMatchObject({ t: 'denied', denial: { code: 'NO_SEATS' } });
  await customer.until((await customer.connect()).send({ t: 'return', borrow }));
  expect(await customer.ask('bob', checkout)).toMatchObject({ t: 'granted' });

  await customer.pass(30 * minuteMs);
  const { lines } = usageSchema.parse(await (await customer.administrator())({ verb: 'usage' })).result;
  const verdict = await checkUsage([{ source: 'usage', line: 1, texts: lines }], { vendorKey: vendor.publicKey });
  expect(verdict).toMatchObject({ broken: null, licenses: 2, first: { record: 1 }, unsignedRecords: 0, valid: true });
  const signers = lines.map((line) => JSON.parse(line)).flatMap(({ kind, key }) => (kind === 'signed' ? key : []));
  expect(new Set(signers)).toEqual(new Set([identities.first.publicKey, identities.second.publicKey]));
});
