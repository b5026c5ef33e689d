/**
 * The `lic` command.
 *
 * @packageDocumentation
 */
import { errorCode, errorMessage } from '@lic/interfaces';
import { CommanderError } from 'commander';
import { printError, style } from './output/print.ts';
import { buildProgram } from './program.ts';
import { closeLostStreams } from './run/lost-terminal.ts';
import { usageErrorCodes } from './usage-error.ts';

process.once('exit', closeLostStreams);

/** Runs `lic` with these arguments. Resolves to the exit code: 0 success, 1 denied or failed, 2 usage; for `lic run` the program's. */
export async function run(args: readonly string[]): Promise<number> {
  let exitCode = 0;
  const program = buildProgram((code) => {
    exitCode = code;
  });
  try {
    await program.parseAsync(args, { from: 'user' });
    return exitCode;
  } catch (error) {
    // Commander has 1 for usage errors; `lic run` has its own code for them.
    if (error instanceof CommanderError) return error.exitCode === 1 ? 2 : error.exitCode;
    const code = errorCode(error);
    const tail = code === 'USAGE' ? '' : ` (${code})`;
    printError(`${style('red', 'lic:', process.stderr)} ${errorMessage(error)}${tail}`);
    if (code === 'INTERNAL' && error instanceof Error) printError(error.stack ?? '');
    return usageErrorCodes.has(code) ? 2 : 1;
  }
}

/** Loads the modules of a short job, so that the code cache has them compiled. */
export async function preload(): Promise<void> {
  buildProgram(() => {});
  await Promise.all([
    import('./commands/run.ts'),
    import('./seats/client-seats.ts'),
    import('./servers/server-list.ts'),
  ]);
}
