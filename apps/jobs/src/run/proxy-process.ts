import { signalCode } from '@lic/common/src/system/interrupted.ts';
import { isInForeground } from '@lic/common/src/system/terminal.ts';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { runCodes } from './exit-codes.ts';
import { isHelperProcess } from './helper-processes.ts';
import { inheritedDescriptors, stdioWith } from './inherited-descriptors.ts';
import { JobControl } from './job-control.ts';
import { processTable } from './process-table.ts';
import type { Program, ProgramEnd, ProgramRequest } from './program.ts';
import { say } from './say.ts';
import { SignalRelay } from './signals.ts';
import { startProgram } from './start-program.ts';

/** A program that has started, with the job control of it and its descendants. */
export interface Job {
  readonly program: Program;
  readonly control: JobControl;
}

/** What a command needs to run a program in its place. */
export interface ProxyProcess {
  /** Aborted if this process is asked to end before the program has started. */
  readonly ended: AbortSignal;
  /** Waits for the first seats. `take` is aborted like `ended`, and also for a suspension, after which it is repeated. */
  request<Outcome>(take: (signal: AbortSignal) => Promise<Outcome>): Promise<Outcome>;
  /** Starts the program, and relays signals to it. Rejects with `PROGRAM_NOT_FOUND` or `PROGRAM_NOT_EXECUTABLE`. */
  start(command: readonly string[], env: NodeJS.ProcessEnv): Promise<Job>;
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
    request: (take) => signals.request(take),
    start: (command, env) =>
      signals.passTo(startJob({ command, env, stdio: stdioWith(inherited), ignored: signals.ignored })),
  };
  const end = await work(proxy).catch((error: unknown) => failure(error, signals.ended));
  signals[Symbol.dispose]();
  // A loop in a shell ends at Ctrl-C only if its command was ended by the signal.
  if (end.signal === 'SIGINT' && signals.wasInterrupted) process.kill(process.pid, 'SIGINT');
  return end.code;
}

async function startJob(request: ProgramRequest): Promise<Job> {
  const program = await startProgram(request);
  const control = new JobControl(program.pid, {
    runtime,
    table: processTable,
    isHelper: isHelperProcess,
    isInForeground,
    stopSelf: () => void process.kill(process.pid, 'SIGSTOP'),
  });
  void program.ended.then(() => control.end());
  return { program, control };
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
