import { expect, it } from 'vitest';
import { AddressPace, addressPaceLimits, FairTurns, restLimits } from './overload.ts';

it('AddressPace and the limits are as in 0.1.0', () => {
  expect(addressPaceLimits).toEqual({ perSecond: 100, burst: 20, delayMsMax: 1_000, addressesMax: 10_000 });
  expect(restLimits).toEqual({ timeShare: 0.2, creditMs: 20, restMsMax: 250 });
  const pace = new AddressPace({ monotonic: () => 0 });
  pace.count('flood', 21);
  expect([pace.reserveTurn('flood'), pace.reserveTurn('other')]).toEqual([10, 0]);
});

it('FairTurns refuses with BUSY, and takes its share of the time without a ceiling', async () => {
  let nowMs = 0;
  const setTimer = (delayMs: number, callback: () => void) => {
    setImmediate(() => {
      nowMs += delayMs;
      callback();
    });
    return { cancel() {} };
  };
  const turns = new FairTurns({ setTimer, monotonic: () => nowMs }, { perKeyMax: 1, timeShare: 0.8 });
  const work = turns.admit('a', () =>
    Promise.all(Array.from({ length: 100 }, () => turns.run('a', () => (nowMs += 8)))),
  );
  await expect(turns.admit('a', async () => {})).rejects.toMatchObject({ code: 'BUSY', retryable: true });
  await work;
  expect(800 / nowMs).toBeCloseTo(0.8, 1);
});
