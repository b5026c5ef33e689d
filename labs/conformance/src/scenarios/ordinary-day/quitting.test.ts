import { expect, it, onTestFinished, vi } from 'vitest';
import { expectQuitHeard, quitsMax } from './quitting.ts';

it.each([
  { quitMs: 5_000, heardFrom: 1, attempts: 1, outcome: 'passed' },
  { quitMs: 5_000, heardFrom: 3, attempts: 3, outcome: 'passed' },
  { quitMs: 5_000, heardFrom: Infinity, attempts: quitsMax, outcome: 'failed' },
  { quitMs: 2_000, heardFrom: 2, attempts: 1, outcome: 'failed' },
])('quits of $quitMs ms that are heard from attempt $heardFrom have $outcome', async (one) => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const prepare = vi.fn<Parameters<typeof expectQuitHeard>[0]>(async (attempt) => ({
    quit: async () => void vi.advanceTimersByTime(one.quitMs),
    expectHeard: async () => expect(attempt).toBeGreaterThanOrEqual(one.heardFrom),
  }));
  const outcome = await expectQuitHeard(prepare).then(
    () => 'passed',
    () => 'failed',
  );
  expect([outcome, prepare.mock.calls.length]).toEqual([one.outcome, one.attempts]);
});
