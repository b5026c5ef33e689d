// A copy of the repository, in which tests run within limits.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { root, StepError, stopSignal, succeed } from '../workspace/process.mjs';

/** @typedef {{ testFile: string; ok: boolean; ms: number; loaded?: number[]; reached?: number[] }} FileResult */

/** Each process gets 4 GiB of memory, files of 2 GiB and 15 minutes of CPU time, even if this process is killed. */
const withinLimits = ['-c', 'ulimit -d 4194304; ulimit -f 4194304; ulimit -t 900; exec "$@"', 'sh'];

/** @param {string} copy */
export const makeCopy = async (copy) => {
  const files = (await succeed('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'])).split('\0');
  for (const file of files) if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(copy, file));
  await succeed('pnpm', ['--dir', copy, 'install', '--frozen-lockfile', '--prefer-offline']);
};

/**
 * Runs a package's short tests until one fails, or a file takes far more than its `earlier` time.
 * @param {string} copy @param {string} directory @param {readonly FileResult[]} [earlier] In order. By default all.
 */
export const runTests = async (copy, directory, earlier) => {
  const [cwd, TMPDIR] = [join(copy, directory), mkdtempSync(`${copy}-`)];
  const vitest = [join(copy, 'node_modules/.bin/vitest'), 'run', '-c', join(copy, 'tooling/mutate/vitest.config.ts')];
  const files = earlier?.map(({ testFile }) => join(cwd, testFile)) ?? [];
  const args = [...withinLimits, ...vitest, '--tags-filter=!slow', '--maxWorkers=1', '--bail=1', ...files];
  const env = { ...process.env, TMPDIR };
  const child = spawn('sh', args, { cwd, env, stdio: ['ignore', 'pipe', 'ignore'], detached: true });
  const exited = once(child, 'exit');
  /** @type {FileResult[]} */
  const results = [];
  let [sinceMs, isTimedOut] = [performance.now(), false];
  const kill = () => once(spawn('sh', ['-c', `kill -KILL -${child.pid}`], { stdio: 'ignore' }), 'exit');
  const watchdog = setInterval(() => {
    const slackMs = results.length === 0 ? 25_000 : 10_000;
    const limitMs = earlier === undefined ? 600_000 : slackMs + 3 * (earlier[results.length]?.ms ?? 0);
    isTimedOut ||= performance.now() - sinceMs > limitMs;
    if (isTimedOut || stopSignal().aborted) void kill();
  }, 200);
  for await (const line of createInterface(child.stdout)) {
    if (!line.startsWith('{"testFile":')) continue;
    results.push({ ...JSON.parse(line), ms: performance.now() - sinceMs });
    sinceMs = performance.now();
    if (results.at(-1)?.ok === false) break;
  }
  const hasFailed = results.some(({ ok }) => !ok) || (await exited)[0] !== 0;
  clearInterval(watchdog);
  await Promise.all([kill(), exited]);
  rmSync(TMPDIR, { recursive: true, force: true, maxRetries: 5 });
  if (stopSignal().aborted) throw new StepError('Interrupted.');
  return { results, hasFailed, isTimedOut };
};
