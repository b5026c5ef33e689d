import { constants } from 'node:os';
import { stopSignals } from '@lic/common/src/system/interrupted.ts';

/** Signals that also end the wait for a seat. */
export const terminatingSignals: readonly NodeJS.Signals[] = [
  ...stopSignals,
  'SIGQUIT',
  'SIGABRT',
  'SIGALRM',
  'SIGVTALRM',
  'SIGXCPU',
  'SIGPWR',
];
const others: readonly NodeJS.Signals[] = ['SIGUSR1', 'SIGUSR2', 'SIGURG', 'SIGWINCH', 'SIGTSTP', 'SIGCONT'];

/** The signals of this system that are passed on to a program. */
export const relayedSignals: readonly NodeJS.Signals[] = [...terminatingSignals, ...others].filter(
  (signal) => signal in constants.signals,
);
