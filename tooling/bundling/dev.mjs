// `pnpm dev`: runs the `lic` command from the sources, and restarts it when they change.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stop as stopEsbuild } from 'esbuild';
import { root, stopSignal } from '../workspace/process.mjs';
import { watchCommand } from './watch-command.mjs';

/**
 * Starts a triad, and returns the function that stops it. It stops gracefully when its standard input closes, so it
 * also does on Windows, and if this process is killed.
 *
 * @param {readonly string[]} triad Node's arguments.
 * @returns {() => Promise<void>}
 */
const startTriad = (triad) => {
  const child = spawn(process.execPath, [...triad, '--exit-with-parent'], {
    cwd: root,
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  const exited = once(child, 'exit');
  child.on('exit', (code) => {
    if (code !== 0) console.error('The triad has exited. The next change starts it again.');
  });
  return async () => {
    child.stdin.destroy();
    await exited;
  };
};

/**
 * Runs until this process is asked to stop. After a failed build, the previous triad keeps running.
 *
 * @param {() => Promise<number>} build Prints its errors, and resolves to an exit code.
 * @param {readonly string[]} triad Node's arguments that run the triad.
 */
export const develop = async (build, triad) => {
  const stopping = stopSignal();
  const stopped = once(stopping, 'abort');
  let stopTriad = async () => {};
  const restart = async () => {
    if ((await build()) !== 0) {
      console.error('The build has failed. Waiting for the next change.');
      return;
    }
    await stopTriad();
    if (!stopping.aborted) stopTriad = startTriad(triad);
  };
  await Promise.race([watchCommand(restart), stopped]);
  await stopped;
  await Promise.all([stopEsbuild(), stopTriad()]);
  return 0;
};
