import type { Runtime } from '@lic/interfaces';
import { clampDelayMs, clockMonotonic } from './clocks.ts';

/** The part of a document that is used here. */
export interface Page {
  readonly hidden: boolean;
  addEventListener(type: 'visibilitychange', listener: () => void): void;
}

/** Wakes this page after each requested delay. */
export interface Alarm {
  wakeIn(delayMs: number): void;
  stop(): void;
}

interface PendingTimer {
  readonly dueMs: number;
  fire(): void;
}

/**
 * The timers of a page. Browsers delay timers of hidden pages, eventually to once a minute, which is too late for the
 * heartbeats of a lease. Messages of a worker are not delayed. So while the page is hidden each timer also has an alarm
 * in a worker, and whichever comes first fires the timer.
 */
export function pageTimers(page: Page, startAlarm: (onWake: () => void) => Alarm): Runtime['setTimer'] {
  const pending = new Set<PendingTimer>();
  let alarm: Alarm | undefined;
  const wakeFor = ({ dueMs }: PendingTimer): void => alarm?.wakeIn(clampDelayMs(dueMs - clockMonotonic()));
  const onWake = (): void => {
    const nowMs = clockMonotonic();
    for (const timer of pending) if (timer.dueMs <= nowMs) timer.fire();
  };
  const followVisibility = (): void => {
    alarm?.stop();
    alarm = page.hidden ? startAlarm(onWake) : undefined;
    for (const timer of pending) wakeFor(timer);
  };
  page.addEventListener('visibilitychange', followVisibility);
  followVisibility();

  return (delayMs, callback) => {
    const cancel = (): void => {
      pending.delete(timer);
      clearTimeout(timeout);
    };
    const timer: PendingTimer = {
      dueMs: clockMonotonic() + Math.max(0, delayMs),
      fire() {
        cancel();
        callback();
      },
    };
    const timeout = setTimeout(timer.fire, clampDelayMs(delayMs));
    pending.add(timer);
    wakeFor(timer);
    return { cancel };
  };
}

/** The part of the browser's `Worker` that is used here. */
declare const Worker: new (url: string) => WorkerLike;

interface WorkerLike {
  onmessage: (() => void) | null;
  postMessage(delayMs: number): void;
  terminate(): void;
}

/**
 * An alarm in a worker. If the page's Content-Security-Policy forbids it (`worker-src blob:`), it never wakes the page,
 * and only the delayed timers remain.
 */
export function workerAlarm(onWake: () => void): Alarm {
  const url = URL.createObjectURL(new Blob(['onmessage = ({ data }) => setTimeout(postMessage, data, 0)']));
  try {
    const worker = new Worker(url);
    worker.onmessage = onWake;
    return { wakeIn: (delayMs) => worker.postMessage(delayMs), stop: () => worker.terminate() };
  } catch {
    return { wakeIn: () => {}, stop: () => {} };
  } finally {
    URL.revokeObjectURL(url);
  }
}
