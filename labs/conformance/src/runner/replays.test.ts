import { expect, it, onTestFinished, vi } from 'vitest';
import { failureAfter, playDespiteStalls, playsMax } from './replays.ts';
import { watchStall } from './stall-watch.ts';

it.each([
  { driverMs: 249, failures: 1, replays: 0, outcome: 'failed' },
  { driverMs: 250, failures: 1, replays: 1, outcome: 'passed' },
  { driverMs: 250, failures: playsMax, replays: playsMax - 1, outcome: 'failed' },
])('a scenario with $failures failures, each after a stall of $driverMs ms in a second, has $outcome', async (one) => {
  const replays: string[] = [];
  const play = async (): Promise<void> => {
    if (replays.length < one.failures) throw failureAfter({ driverMs: one.driverMs, suiteMs: 0 }, 1_000, 'No advice.');
  };
  const outcome = await playDespiteStalls(play, replays).then(
    () => 'passed',
    () => 'failed',
  );
  expect(outcome).toBe(one.outcome);
  expect(replays).toEqual(Array(one.replays).fill(expect.stringContaining('the driver stalled for 250 ms')));
});

it('counts a blocked event loop as a stall, but not a long wait', () => {
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const endWait = watchStall(undefined);
  vi.advanceTimersByTime(5_000);
  expect(endWait()).toEqual({ driverMs: 0, suiteMs: 0 });

  const endBlock = watchStall(undefined);
  vi.spyOn(performance, 'now').mockReturnValueOnce(6_000);
  expect(endBlock().suiteMs).toBeGreaterThan(900);
});
