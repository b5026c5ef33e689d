import { expect, it, vi } from 'vitest';
import { BlockedTime, blockLimits, setAnswerTimeout } from './blocked-time.ts';

it('counts the lateness of one timer once, and only from the start of a wait', () => {
  const blocked = new BlockedTime();
  expect(blocked.noteLateness(0, blockLimits.latenessMsMin - 1)).toBe(false);
  for (const nowMs of [2_000, 3_000]) blocked.noteLateness(1_000, nowMs);
  expect([0, 2_500, 4_000].map((startMs) => blocked.shift(startMs))).toEqual([2_000, 3_000, 4_000]);
});

it('moves a wait by the longest block and the limit at most, however many blocks there are', () => {
  const blocked = new BlockedTime();
  const { blocksMax, latenessMsMin, extensionMsMax } = blockLimits;
  for (let count = 0; count < 2 * blocksMax; count++) blocked.noteLateness(count * 100, count * 100 + latenessMsMin);
  expect(blocked.since(0).totalMs).toBe(blocksMax * latenessMsMin);
  expect(blocked.shift(0)).toBe(latenessMsMin + extensionMsMax);
});

it.each([
  { latenessMs: 0, endMs: 10_000, advice: /^$/ },
  { latenessMs: 1_000, endMs: 31_001, advice: /blocked or suspended for 20 s of 31 s/ },
  { latenessMs: 19_500, endMs: 119_501, advice: /blocked/ },
])('a timeout whose timers are $latenessMs ms late ends after $endMs ms', ({ latenessMs, endMs, advice }) => {
  let nowMs = 0;
  const timers: { delayMs: number; fire: () => void }[] = [];
  const setTimer = (delayMs: number, fire: () => void) => {
    timers.push({ delayMs, fire });
    return { cancel: () => {} };
  };
  const onTimeout = vi.fn();
  setAnswerTimeout({ setTimer, monotonic: () => nowMs }, 10_000, onTimeout);
  for (const { delayMs, fire } of timers) {
    nowMs += delayMs + latenessMs;
    fire();
  }
  expect([nowMs, onTimeout.mock.calls]).toEqual([endMs, [[expect.stringMatching(advice)]]]);
});
