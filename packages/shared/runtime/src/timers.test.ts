import { expect, it } from 'vitest';
import { clampDelayMs } from './clocks.ts';
import { runtime as node } from './node.ts';

it('takes any delay that a caller may compute', () => {
  expect(clampDelayMs(-1)).toBe(0);
  expect(clampDelayMs(Number.NaN)).toBe(0);
  expect(clampDelayMs(Infinity)).toBe(2 ** 31 - 1);
});

it('does not wait for input before a timer without delay, even if that need not keep the process alive', async () => {
  const pending = () => process.getActiveResourcesInfo().filter((kind) => kind === 'Immediate').length;
  const before = pending();
  const fired = new Promise<void>((resolve) => void node.setTimer(0, resolve, { keepAlive: false }));
  // Node skips the wait for input only while an immediate is active.
  expect(pending()).toBe(before + 1);
  await fired;
});
