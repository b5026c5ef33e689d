/**
 * The `lic` command.
 *
 * @packageDocumentation
 */

import { CommanderError, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { withPriority } from '@lic/common/src/output/journal.ts';
import { jsonError } from '@lic/common/src/output/json-error.ts';
import {
  outputFailure,
  outputWrites,
  plain,
  printAsLog,
  printError,
  printResult,
  style,
} from '@lic/common/src/output/print.ts';
import { hideSecretArguments } from '@lic/common/src/system/command-line-secrets.ts';
import { survivesHangUps } from '@lic/common/src/system/hang-up.ts';
import { startLookupThreads } from '@lic/common/src/system/lookup-threads.ts';
import { closeLostStreams } from '@lic/common/src/system/lost-terminal.ts';
import { closeUnaskedDebugger } from '@lic/common/src/system/no-debugger.ts';
import { installPlugIns } from '@lic/common/src/system/plug-ins.ts';
import { usageError, usageErrorCodes } from '@lic/common/src/system/usage-error.ts';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { PlugIns } from '@lic/server/src/daemon/plug-ins.ts';
import { changeMadeBy, printsLog } from './command-effects.ts';
import { argumentsForName, withLongOptions } from './other-names.ts';
import { buildProgram } from './program.ts';

process.once('exit', closeLostStreams);

/** Checking for an open debugger takes a few milliseconds, so `lic run` delays the check until its job has started. */
const jobStartMs = 200;

/**
 * Runs `lic` with these arguments, and resolves to the exit code: 0 for success, 1 for a denial or failure, 2 for a
 * usage error. `lic run` returns the exit code of its program.
 */
export async function run(args: readonly string[], plugIns?: PlugIns): Promise<number> {
  let exitCode = 0;
  let command: CommandUnknownOpts | undefined;
  const program = buildProgram((code) => {
    exitCode = code;
  }, args[0]).hook('preAction', (_program, chosen) => {
    command = chosen;
    hideSecretArguments(chosen.args.filter((_arg, at) => chosen.registeredArguments[at]?.name() === 'key'));
    if (printsLog(chosen)) printAsLog();
  });
  const writesBefore = outputWrites();
  try {
    if (plugIns !== undefined) {
      const { checkPlugIns } = await import('@lic/server/src/daemon/check-plug-ins.ts');
      installPlugIns(checkPlugIns(plugIns));
    }
    await program.parseAsync(withLongOptions(args), { from: 'user' });
  } catch (error) {
    exitCode = report(error);
    const isJson = command === undefined ? asksForJson(args) : 'json' in command.opts();
    // A result is one line, so a command that has printed its own gets no second one.
    if (isJson && outputWrites() === writesBefore)
      printResult(
        jsonError(error instanceof CommanderError ? usageError(error.message.replace(/^error: /, '')) : error),
      );
  }
  const failure = await outputFailure();
  if (failure === undefined) return exitCode;
  const sentences = [
    `Standard output can't be written: ${failure.reason}.`,
    command && changeMadeBy(command, exitCode),
  ];
  report(new LicError('OUTPUT_FAILED', plain(sentences.join(' ').trimEnd())));
  return Math.max(exitCode, 1);
}

/** Prints an error to standard error, and returns its exit code. */
function report(error: unknown): number {
  // Commander has printed its usage error, whose exit code is 1. `lic run` overrides that with a code of its own.
  if (error instanceof CommanderError) return error.exitCode === 1 ? 2 : error.exitCode;
  const code = errorCode(error);
  const tail = code === 'USAGE' ? '' : ` (${code})`;
  printError(withPriority(`${style('red', 'lic:', process.stderr)} ${errorMessage(error)}${tail}`, 'error'));
  if (code === 'INTERNAL' && error instanceof Error) printError(withPriority(error.stack ?? '', 'error'));
  return usageErrorCodes.has(code) ? 2 : 1;
}

/** For a command line that could not be parsed. */
function asksForJson(args: readonly string[]): boolean {
  return !runsProgram(args) && args.find((arg) => arg === '--json' || arg === '--') === '--json';
}

/** Whether the signals, the output and the last arguments belong to another program. */
function runsProgram([name]: readonly string[]): boolean {
  return name === 'run' || name === 'book';
}

/** Runs `lic` as this process, with its arguments and exit code. */
export async function start(plugIns?: PlugIns): Promise<void> {
  const args = argumentsForName(process);
  if (args === undefined) {
    printError('lmutil: this is lic, which supports only the lmstat command. For administration, see lic --help.');
    process.exitCode = 2;
    return;
  }
  if (!runsProgram(args) && survivesHangUps()) process.on('SIGHUP', () => {});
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
    import('@lic/jobs/src/cli/run.ts'),
    import('@lic/jobs/src/seats/client-seats.ts'),
    import('@lic/common/src/remote/server-list.ts'),
  ]);
}
