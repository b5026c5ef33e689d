import { describe, expect, it } from 'vitest';
import { type Fault, play } from './sleep.test.fixture.ts';

describe('a server that sleeps', () => {
  it.for(Array.from({ length: 6 }, (_, at) => at + 1))(
    'gives the verdicts and the usage record of one that runs, seed %i',
    async (seed) => {
      expect(await play(seed, true)).toEqual(await play(seed, false));
    },
  );

  it('is found out if it takes its sleep for a leap of the clock', async () => {
    const fault: Fault = (runtime, sleptMs) => ({
      now: () => runtime.now() - sleptMs,
      monotonic: () => runtime.monotonic(),
      setTimer: (delayMs, callback) => runtime.setTimer(delayMs, callback),
      random: (byteCount) => runtime.random(byteCount),
    });
    const kindsOf = ({ usage }: Awaited<ReturnType<typeof play>>) => usage.map(({ kind }) => kind);
    expect(kindsOf(await play(1, true, fault))).not.toEqual(kindsOf(await play(1, true)));
  });
});
