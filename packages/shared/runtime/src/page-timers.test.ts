import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { clampDelayMs } from './clocks.ts';
import { type Alarm, pageTimers } from './page-timers.ts';

let nowMs = 0;
/** The browser's pending timeouts, which don't fire by themselves. */
let timeouts = new Map<number, () => void>();

beforeEach(() => {
  nowMs = 5_000.25;
  timeouts = new Map();
  vi.stubGlobal('performance', { now: () => nowMs });
  vi.stubGlobal('setTimeout', (callback: () => void) => timeouts.set(timeouts.size + 1, callback).size);
  vi.stubGlobal('clearTimeout', (id: number) => timeouts.delete(id));
});
afterEach(() => void vi.unstubAllGlobals());

function newPage(hidden: boolean) {
  const alarms: { readonly delaysMs: number[]; readonly wake: () => void; isStopped: boolean }[] = [];
  const startAlarm = (wake: () => void): Alarm => {
    const alarm = { delaysMs: [] as number[], wake, isStopped: false };
    alarms.push(alarm);
    return {
      wakeIn: (delayMs) => void alarm.delaysMs.push(delayMs),
      stop: () => {
        alarm.isStopped = true;
      },
    };
  };
  let onChange = (): void => {};
  const page = {
    hidden,
    addEventListener(_type: string, listener: () => void) {
      onChange = listener;
    },
  };
  const setHidden = (isHidden: boolean): void => {
    page.hidden = isHidden;
    onChange();
  };
  return { alarms, setHidden, setTimer: pageTimers(page, startAlarm) };
}

it('needs no worker while the page is visible', () => {
  const { alarms, setTimer } = newPage(false);
  const callback = vi.fn();
  setTimer(1_000, callback);
  timeouts.get(1)?.();
  expect(callback).toHaveBeenCalledOnce();
  expect(alarms).toEqual([]);
});

it('fires in a hidden page when the alarm wakes it, once, and not before it is due', () => {
  const { alarms, setTimer } = newPage(true);
  const [soon, late, cancelled] = [vi.fn(), vi.fn(), vi.fn()];
  setTimer(1_000, soon);
  setTimer(2_000, late);
  setTimer(500, cancelled).cancel();
  const [alarm] = alarms;
  expect(alarm?.delaysMs).toEqual([1_000, 2_000, 500].map(clampDelayMs));
  nowMs += 999;
  alarm?.wake();
  expect(soon).not.toHaveBeenCalled();
  nowMs += 1;
  alarm?.wake();
  alarm?.wake();
  expect(soon).toHaveBeenCalledOnce();
  expect(late).not.toHaveBeenCalled();
  expect(cancelled).not.toHaveBeenCalled();
  expect(timeouts.size, 'what has fired is not fired again by the browser').toBe(1);
});

it('sets alarms for pending timers when the page is hidden, and stops the alarm when it is visible again', () => {
  const { alarms, setHidden, setTimer } = newPage(false);
  setTimer(15_000, () => {});
  nowMs += 5_000;
  setHidden(true);
  expect(alarms[0]?.delaysMs).toEqual([clampDelayMs(10_000)]);
  setHidden(false);
  expect(alarms).toMatchObject([{ isStopped: true }]);
  setHidden(true);
  expect(alarms).toHaveLength(2);
});
