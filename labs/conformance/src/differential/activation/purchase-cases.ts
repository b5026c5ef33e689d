// Denials that a purchase could end.
import { writeFileSync } from 'node:fs';
import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectError, Refusal } from '../../runner/expectations.ts';
import type { Product } from '../../runner/product.ts';
import { orRefusal } from '../desk.ts';
import { activationCases, type Customer, expectBounded, shortWaitMs } from './customer.ts';

const passMinutes = (ann: Customer, minutes: number): void => ann.pass((minutes * minuteMs) / dayMs);

/** A program that makes a call after a purchase. If a busy machine lets its second run out, the user tries again later. */
async function expectGranted(ann: Customer, call: (product: Product) => Promise<unknown>, tries = 5): Promise<void> {
  const beganMs = performance.now();
  const result = await orRefusal(ann.run(call));
  if (!(result instanceof Refusal)) return;
  if (tries === 1 || performance.now() - beganMs < shortWaitMs) throw result;
  passMinutes(ann, 60);
  await expectGranted(ann, call, tries - 1);
}

const probe = (ann: Customer): Promise<Refusal> =>
  expectError(
    ann.run((one) => one.checkout('cam')),
    'UNKNOWN_FEATURE',
  );

/** Values of `pauseMs` that no client writes, as JSON. Some overflow an integer of 32 or 64 bits, or a double. */
const damagedPauses = [
  '86400000',
  '3600001',
  '4294967296',
  '9007199254740991',
  '9223372036854775807',
  '1e300',
  '1e999',
  '-1',
  '-9223372036854775808',
  '90000.5',
  '"86400000"',
  'true',
];

/** Replaces the last attempt, and expects that the next denial causes a request with the first pause. */
async function expectIgnored(ann: Customer, attempt: string): Promise<void> {
  writeFileSync(ann.files('.attempt')[0]!, attempt);
  await probe(ann);
  expectEqual(`the pause after ${attempt}`, ann.attempt()?.pauseMs, minuteMs);
}

export const purchaseCases = activationCases({
  async 'a user is denied, pays, starts again, and is granted'(ann) {
    await ann.activate();
    await probe(ann);
    await ann.site.order({ add: { cam: 1 } });
    passMinutes(ann, 2);
    await expectGranted(ann, (one) => one.checkout('cam'));
    expectEqual('the pause after a purchase', ann.attempt()?.pauseMs, undefined);
    await ann.site.order({ add: { cad: 1 } });
    await expectGranted(ann, (one) => one.checkout('cad', { count: 3 }));
  },

  async 'the pause after a denial doubles from a minute to an hour'(ann) {
    await ann.activate();
    for (const minutes of [1, 2, 4, 8, 16, 32, 60, 60]) {
      await probe(ann);
      const attempt = ann.attempt();
      expectEqual('the pause', attempt?.pauseMs, minutes * minuteMs);
      passMinutes(ann, minutes - 0.5);
      await probe(ann);
      expectEqual('the last request during the pause', ann.attempt()?.atMs, attempt?.atMs);
      passMinutes(ann, 0.6);
    }
    await ann.activate();
    expectEqual('the pause after the key was entered', ann.attempt()?.pauseMs, undefined);
  },

  async 'a damaged attempt causes no pause'(ann) {
    await ann.activate();
    await probe(ann);
    const atMs = ann.nowMs() - 2 * hourMs;
    for (const pauseMs of damagedPauses) await expectIgnored(ann, `{"atMs":${atMs},"pauseMs":${pauseMs}}`);
    for (const futureMs of [ann.nowMs() + dayMs, '9007199254740991', '9223372036854775807', '1e999'])
      await expectIgnored(ann, `{"atMs":${futureMs},"pauseMs":${hourMs}}`);
  },

  async 'a silent vendor does not hold up a denial'(ann) {
    await ann.activate();
    ann.site.fault = () => {};
    await expectBounded('The denial', probe(ann));
    expectEqual('the pause', ann.attempt()?.pauseMs, minuteMs);
  },
});
