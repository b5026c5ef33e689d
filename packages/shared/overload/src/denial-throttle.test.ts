import { expect, it } from 'vitest';
import { DenialThrottle, DenialThrottleGroup } from './denial-throttle.ts';
import { limits } from './limits.ts';
import { TestClock } from './test-clock.test.fixture.ts';

it("sends denials at the connection's own rate while its address is far in debt", async () => {
  const clock = new TestClock();
  const group = new DenialThrottleGroup(clock);
  group.addressRates.count('office', 1_000_000);
  let sent = 0;
  const throttle = new DenialThrottle({ limitKey: 'office', sendText: () => void sent++, setThrottled() {} }, group);
  for (let added = 0; added < 2 * limits.denials.delayedMax; added++) throttle.add('No.');
  await clock.run(100);
  const before = sent;
  await clock.run(500);
  const { withSession, denialWeight } = limits.rates;
  expect(sent - before).toBe(withSession.perSecond / denialWeight / 2);
});
