import { constants } from 'node:os';
import { LicError, type Runtime } from '@lic/interfaces';
import { runtime as systemRuntime } from '@lic/runtime';
import { watchHangUps } from './hang-up.ts';

/** The signals that ask a process to end. SIGHUP also means a closed terminal, and SIGBREAK is Windows' Ctrl-Break. */
export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const;
type StopSignal = (typeof stopSignals)[number];

/** How long a command may still clean up after a second signal. */
export const graceMs = 1_000;
/**
 * `timeout`, npm and a closing terminal can deliver one request as two signals. So a signal this soon after the first
 * leaves enough time for a graceful stop.
 */
export const duplicate = { withinMs: 200, graceMs: 10_000 } as const;

interface StopOptions {
  /** Called at a SIGHUP that does not come from a closed terminal. Without it, such a signal stops the command too. */
  readonly reload?: () => void;
  /** Whether signals are forwarded to a program now, which then decides when the command ends. */
  readonly isForwarding?: () => boolean;
  /** Runs just before a second signal ends the process. */
  readonly beforeForcedExit?: () => void;
  readonly runtime?: Runtime | undefined;
}

/** The signals that a command has received. */
interface Interruption extends Disposable {
  /** Resolves at the first signal. */
  readonly first: Promise<StopSignal>;
  /** Aborted at the first signal. Pending operations then fail with `INTERRUPTED`. */
  readonly signal: AbortSignal;
  /** Aborted at the second signal, for a command that has a faster way to stop. */
  readonly second: AbortSignal;
}

/** Handles a command's stop signals. The first asks it to stop, and a second ends the process even if it hangs. */
export function untilInterrupted(options: StopOptions = {}): Interruption {
  const { reload, isForwarding = () => false, runtime = systemRuntime } = options;
  const [stopping, second] = [new AbortController(), new AbortController()];
  let firstAtMs: number | undefined;
  let resolveFirst: (signal: StopSignal) => void;
  const force = (signal: StopSignal): void => {
    if (isForwarding()) return;
    options.beforeForcedExit?.();
    exitBy(signal);
  };
  const onSignal = (signal: StopSignal): void => {
    if (firstAtMs === undefined) {
      firstAtMs = runtime.monotonic();
      resolveFirst(signal);
      stopping.abort(
        new LicError('INTERRUPTED', `${signal} was received before the server responded, so the outcome is unknown.`),
      );
    } else if (!isForwarding()) {
      const delayMs = runtime.monotonic() - firstAtMs < duplicate.withinMs ? duplicate.graceMs : graceMs;
      // The timer outlives the command, in case a leftover socket keeps the process alive.
      runtime.setTimer(delayMs, () => force(signal), { keepAlive: false });
      second.abort();
    }
  };
  const signals = stopSignals.filter((signal) => signal !== 'SIGHUP');
  for (const signal of signals) process.on(signal, onSignal);
  // A closing terminal can send several signals, and none of them is a request to hurry.
  const stop = (): void => (reload !== undefined && firstAtMs !== undefined ? undefined : onSignal('SIGHUP'));
  const hangUps = watchHangUps({ stop, reload }, runtime);
  return {
    first: new Promise((resolve) => (resolveFirst = resolve)),
    signal: stopping.signal,
    second: second.signal,
    [Symbol.dispose]() {
      for (const signal of signals) process.off(signal, onSignal);
      hangUps[Symbol.dispose]();
    },
  };
}

/** The exit code of a program that this signal ended, as in shells. */
export function signalCode(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/** Runs the exit listeners, then dies of the signal: `process.exit` alone would wait for a disk that hangs. */
function exitBy(signal: StopSignal): void {
  if (process.platform !== 'win32')
    systemRuntime.onExit?.(() => process.removeAllListeners(signal).kill(process.pid, signal));
  process.exit(signalCode(signal));
}
