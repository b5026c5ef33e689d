/**
 * The `lic` command.
 *
 * @packageDocumentation
 */

import { CommanderError } from '@commander-js/extra-typings';
import { errorCode, errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { argumentsForName, withLongOptions } from './cli/definitions/other-names.ts';
import { buildProgram } from './cli/definitions/program.ts';
import { withPriority } from './output/journal.ts';
import { printError, style } from './output/print.ts';
import { startLookupThreads } from './system/lookup-threads.ts';
import { closeLostStreams } from './system/lost-terminal.ts';
import { closeUnaskedDebugger } from './system/no-debugger.ts';
import { installPlugIns, type PlugIns } from './system/plug-ins.ts';
import { usageErrorCodes } from './system/usage-error.ts';

process.once('exit', closeLostStreams);

/** Checking for an open debugger takes a few milliseconds, so `lic run` delays the check until its job has started. */
const jobStartMs = 200;

/**
 * Runs `lic` with these arguments, and resolves to the exit code: 0 for success, 1 for a denial or failure, 2 for a
 * usage error. `lic run` returns the exit code of its program.
 */
export async function run(args: readonly string[], plugIns?: PlugIns): Promise<number> {
  let exitCode = 0;
  const program = buildProgram((code) => {
    exitCode = code;
  }, args[0]);
  try {
    if (plugIns !== undefined) {
      const { checkPlugIns } = await import('./config/check-plug-ins.ts');
      installPlugIns(checkPlugIns(plugIns));
    }
    await program.parseAsync(withLongOptions(args), { from: 'user' });
    return exitCode;
  } catch (error) {
    // Commander reports usage errors with exit code 1. `lic run` overrides that with a code of its own.
    if (error instanceof CommanderError) return error.exitCode === 1 ? 2 : error.exitCode;
    const code = errorCode(error);
    const tail = code === 'USAGE' ? '' : ` (${code})`;
    printError(withPriority(`${style('red', 'lic:', process.stderr)} ${errorMessage(error)}${tail}`, 'error'));
    if (code === 'INTERNAL' && error instanceof Error) printError(withPriority(error.stack ?? '', 'error'));
    return usageErrorCodes.has(code) ? 2 : 1;
  }
}

/** Runs `lic` as this process, with its arguments and exit code. */
export async function start(plugIns?: PlugIns): Promise<void> {
  const args = argumentsForName(process);
  if (args === undefined) {
    printError('lmutil: this is lic, which supports only the lmstat command. For administration, see lic --help.');
    process.exitCode = 2;
    return;
  }
  // A server needs more threads, and sets their number itself.
  if (args[0] !== 'serve' && args[0] !== 'setup') startLookupThreads();
  // A job validates only a few messages, so compiling their schemas costs more than it saves. This global configures
  // zod without loading it.
  if (args[0] === 'run') Object.assign(globalThis, { __zod_globalConfig: { jitless: true } });
  if (args[0] === 'run') runtime.setTimer(jobStartMs, () => void closeUnaskedDebugger(), { keepAlive: false });
  else await closeUnaskedDebugger();
  // Node uses exit code 13 for a top-level await that never settles. An unfinished command must not look like a
  // success.
  process.exitCode = 13;
  process.exitCode = await run(args, plugIns);
}

/** Loads the modules of a short job, so that the code cache has them compiled. */
export async function preload(): Promise<void> {
  buildProgram(() => {});
  await Promise.all([
    import('./cli/seats/run.ts'),
    import('./jobs/seats/client-seats.ts'),
    import('./remote/server-list.ts'),
  ]);
}
