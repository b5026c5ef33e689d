import { errorCode } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { Admission, serviceLimits } from './admission.ts';

const { rate, open } = serviceLimits;

function setUp() {
  const clock = { ...runtime, nowMs: 0, monotonic: () => clock.nowMs };
  const admission = new Admission(clock);
  const ask = (address: string) => admission.admit(address, async () => 'served').catch(errorCode);
  return { clock, admission, ask };
}

it.each([
  ['192.0.2.1', '192.0.2.1', '192.0.2.2'],
  ['2001:db8::1', '2001:db8::a:b:c:d', '2001:db8:0:1::1'],
])('limits the rate of %s together with %s, and apart from %s', async (address, same, other) => {
  const { clock, ask } = setUp();
  for (let count = 1; count < rate.burst; count++) await ask(address);
  expect([await ask(same), await ask(same), await ask(other)]).toEqual(['served', 'BUSY', 'served']);
  clock.nowMs += 1_000 / rate.perSecond;
  expect([await ask(same), await ask(same)]).toEqual(['served', 'BUSY']);
});

it('serves another address while many keep their requests open', async () => {
  const { admission, ask } = setUp();
  for (let host = 1; host <= open.allMax / open.perKeyMax; host++)
    for (let count = 0; count < open.perKeyMax; count++)
      admission.admit(`192.0.2.${host}`, () => new Promise(() => {})).catch(() => {});
  expect([await ask('192.0.2.1'), await ask('192.0.2.99')]).toEqual(['BUSY', 'served']);
});

it("does not queue a request behind another address's burst", async () => {
  const { admission } = setUp();
  const begun: string[] = [];
  const addresses = [...Array.from({ length: 100 }, () => '192.0.2.1'), '192.0.2.2'];
  await Promise.all(addresses.map((address) => admission.admit(address, async () => begun.push(address))));
  expect(begun.indexOf('192.0.2.2')).toBe(1);
});

it('remembers a limited number of addresses', { tags: 'slow' }, async () => {
  const { ask } = setUp();
  for (let count = 0; count < rate.burst; count++) await ask('192.0.2.1');
  for (let host = 0; host < limits.rates.addressesMax; host++) await ask(`10.0.${host >> 8}.${host & 255}`);
  expect(await ask('192.0.2.1')).toBe('served');
});
