import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { signalCode } from '../../system/interrupted.ts';
import { runCodes } from './exit-codes.ts';
import { inheritedDescriptors, stdioWith } from './inherited-descriptors.ts';
import type { Program, ProgramEnd } from './program.ts';
import { say } from './say.ts';
import { SignalRelay } from './signals.ts';
import { startProgram } from './start-program.ts';

/** What a command needs to run a program in its place. */
export interface ProxyProcess {
  /** Aborted if this process is asked to end before the program has started. */
  readonly ended: AbortSignal;
  /** Starts the program, and relays signals to it. Rejects with `PROGRAM_NOT_FOUND` or `PROGRAM_NOT_EXECUTABLE`. */
  start(command: readonly string[], env: NodeJS.ProcessEnv): Promise<Program>;
}

/**
 * Makes this process a proxy for the program that `work` starts. It forwards signals, and returns the program's exit
 * code or one of {@link runCodes}.
 */
export async function runAsProxy(work: (proxy: ProxyProcess) => Promise<ProgramEnd>): Promise<number> {
  const signals = new SignalRelay();
  const inherited = inheritedDescriptors();
  const proxy: ProxyProcess = {
    ended: signals.ended,
    start: (command, env) =>
      signals.passTo(startProgram({ command, env, stdio: stdioWith(inherited), ignored: signals.ignored })),
  };
  const end = await work(proxy).catch((error: unknown) => failure(error, signals.ended));
  signals[Symbol.dispose]();
  // A loop in a shell ends at Ctrl-C only if its command was ended by the signal.
  if (end.signal === 'SIGINT' && signals.wasInterrupted) process.kill(process.pid, 'SIGINT');
  return end.code;
}

/** The exit status if the program was never started. */
function failure(error: unknown, interrupted: AbortSignal): ProgramEnd {
  if (interrupted.aborted) {
    const signal = interrupted.reason as NodeJS.Signals;
    return { code: signalCode(signal), signal };
  }
  const code = errorCode(error);
  const unstarted = unstartedCodes[code];
  say(unstarted === undefined ? `${errorMessage(error)} (${code})` : errorMessage(error));
  if (!isLicError(error) && error instanceof Error) say(error.stack ?? '');
  return { code: unstarted ?? runCodes.failed, signal: null };
}

const unstartedCodes: Readonly<Record<string, number>> = {
  PROGRAM_NOT_FOUND: runCodes.notFound,
  PROGRAM_NOT_EXECUTABLE: runCodes.notExecutable,
};
