import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { plain } from '@lic/common/src/output/print.ts';
import { signalCode } from '@lic/common/src/system/interrupted.ts';
import { isInForeground } from '@lic/common/src/system/terminal.ts';
import { changedByDecoding } from './original-bytes.ts';
import type { Program, ProgramEnd, ProgramRequest } from './program.ts';
import { say } from './say.ts';
import { type Launch, windowsLaunch } from './windows-command.ts';

/** A terminal sends these to the program as well. */
const terminalSignals: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGWINCH', 'SIGTSTP']);

/** Starts a program as a child of this process, with what Node can pass on. Rejects with the system's error. */
export async function startDirectly({ command, env, stdio }: ProgramRequest): Promise<Program> {
  const isWindows = process.platform === 'win32';
  const [file = '', ...args] = command;
  const launch: Launch = isWindows ? windowsLaunch(file, args) : { file, args };
  if (!isWindows) warnOfChanges(changedByDecoding(command, env));
  // Some errors are thrown, and others are emitted.
  const child = spawn(launch.file, launch.args, {
    stdio: [...stdio],
    env,
    windowsVerbatimArguments: launch.windowsVerbatimArguments,
  });
  const ended = new Promise<ProgramEnd>((resolve) => {
    child.on('exit', (code, signal) => resolve({ code: signal === null ? (code ?? 0) : signalCode(signal), signal }));
  });
  await once(child, 'spawn');
  // A signal that is not permitted is emitted as an error.
  child.on('error', () => {});
  return {
    pid: child.pid ?? 0,
    ended,
    signal: (signal) => void child.kill(signal),
    async relay(signal) {
      // On Windows all signals are events of the console, and sending one kills its receiver.
      const isFromTerminal = isWindows || (terminalSignals.has(signal) && isInForeground());
      if (!isFromTerminal) child.kill(signal);
    },
    withhold() {},
  };
}

function warnOfChanges(changed: readonly string[]): void {
  if (changed.length === 0) return;
  const advice = process.platform === 'linux' ? '; passing them on needs /usr/bin/perl and /proc' : '';
  say(`bytes that are not UTF-8 were replaced in ${plain(changed.join(', '))}${advice}`);
}
