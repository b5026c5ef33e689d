// Sleeps, backoffs, locks and periodic work, for lic's own packages. They may change in any version.
export { backoff, backoffAfter } from '../async/backoff.ts';
export { KeyedMutex } from '../async/keyed-mutex.ts';
export { PeriodicTask } from '../async/periodic-task.ts';
export { SerialQueue } from '../async/serial-queue.ts';
export { sleep } from '../async/sleep.ts';
