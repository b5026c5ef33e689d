export { LogDisk } from '../log/testing/log-disk.ts';
export { simulatedLogStore } from '../log/testing/simulated-log-store.ts';
