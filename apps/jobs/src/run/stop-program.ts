import { spawn } from 'node:child_process';
import type { Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { Program } from './program.ts';
import { systemProgram } from './windows-command.ts';

type Stoppable = Pick<Program, 'pid' | 'ended' | 'signal'>;

/** How a program without a seat is stopped. */
export interface StopOptions {
  readonly runtime: Runtime;
  /** Whether a program that ignores the request to exit is killed. */
  readonly kills: boolean;
  /** The time between the request and the kill. */
  readonly graceMs: number;
}

/**
 * Windows has no SIGTERM, but a program with a window can be asked to close it. Any other program is always killed,
 * with its descendants: a batch file leaves the work to them. Their windows are asked to close first.
 */
export async function stopOnWindows(
  program: Stoppable,
  { runtime, kills, graceMs }: StopOptions,
  taskkill = runTaskkill,
): Promise<void> {
  let hasEnded = false;
  void program.ended.then(() => {
    hasEnded = true;
  });
  // The id of a program that has ended may already belong to another one.
  const send = async (...flags: string[]) => hasEnded || taskkill([...flags, '/pid', String(program.pid)]);
  const hasWindow = await send();
  if (hasWindow && !kills) return;
  if (!hasWindow) await send('/t');
  await sleep(runtime, graceMs, { keepAlive: false });
  if (!(await send('/f', '/t'))) program.signal('SIGKILL');
}

/** Resolves to whether it succeeded. */
function runTaskkill(args: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => {
    spawn(systemProgram('taskkill.exe'), args, { stdio: 'ignore', windowsHide: true })
      .on('error', () => resolve(false))
      .on('exit', (code) => resolve(code === 0));
  });
}
