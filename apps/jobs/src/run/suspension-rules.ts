/** How long Ctrl-Z waits for descendants that still run after the program has stopped. They may be saving their work. */
export const stragglerMs = 2_000;

/** A job that has got SIGTSTP. */
export interface SuspendingJob {
  /** `hidden` if the process table does not show it. */
  readonly program: 'running' | 'stopped' | 'hidden';
  readonly hasRunningDescendants: boolean;
  /** Whether a shell is waiting to get its terminal back from this process. */
  readonly hasTerminal: boolean;
  /** The time since the program was first seen stopped. */
  readonly stoppedForMs: number;
}

/**
 * - `wait`: keep the seats, and look again.
 * - `stopDescendants`: the same, but send SIGSTOP to the processes that still run.
 * - `returnSeats`: return the seats, and stop this process.
 * - `keepSeats`: stop this process with the seats, which then time out.
 */
export type SuspensionStep = 'wait' | 'stopDescendants' | 'returnSeats' | 'keepSeats';

/** The next step of a suspension (guarantee L13 Suspended jobs). */
export function nextStep({ program, hasRunningDescendants, hasTerminal, stoppedForMs }: SuspendingJob): SuspensionStep {
  if (program === 'running') return 'wait';
  if (program === 'hidden') return 'keepSeats';
  if (!hasRunningDescendants) return 'returnSeats';
  // The shell gets its terminal back only if this process stops, and then nothing renews the descendants' seats.
  if (!hasTerminal || stoppedForMs < stragglerMs) return 'wait';
  const isUnstoppable = stoppedForMs >= 2 * stragglerMs;
  return isUnstoppable ? 'keepSeats' : 'stopDescendants';
}
