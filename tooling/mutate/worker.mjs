// A Vitest process that runs one package's short tests on request, within limits.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { StepError, stopSignal } from '../workspace/process.mjs';

/** @typedef {{ file: string; fault?: number; tests?: Record<string, number> }} Request `tests` maps ids to usual times. */
/** @typedef {{ id: string; ms: number; reached: number[] }} TestResult */
/** @typedef {{ tests: TestResult[]; reached: number[]; failure?: string }} Reply `reached` is outside any test. */

/** The failure of a worker that has hung or crashed. */
export const noAnswer = 'The tests did not finish.';

/** Each process gets 4 GiB of memory, files of 2 GiB and an hour of CPU time, even if this process is killed. */
const withinLimits = ['-c', 'ulimit -d 4194304; ulimit -f 4194304; ulimit -t 3600; exec "$@"', 'sh'];

/** @param {string} copy @param {string} cwd */
const startVitest = (copy, cwd) => {
  const TMPDIR = mkdtempSync(`${copy}-`);
  const server = createServer().listen(join(TMPDIR, 'socket'));
  const vitest = [join(copy, 'node_modules/.bin/vitest'), 'run', '-c', join(copy, 'tooling/mutate/vitest.config.ts')];
  const args = [...withinLimits, ...vitest, '--tags-filter=!slow', '--maxWorkers=1', '--disableConsoleIntercept'];
  // Detached, so that one signal reaches Vitest and all that its tests start, and Ctrl-C reaches none of them.
  const child = spawn('sh', args, { cwd, env: { ...process.env, TMPDIR }, stdio: 'ignore', detached: true });
  const exited = once(child, 'exit');
  const connection = Promise.race([once(server, 'connection'), exited.then(() => [])]).finally(() => server.close());
  const replies = connection.then(([socket]) => socket && createInterface(socket)[Symbol.asyncIterator]());
  /** Resolves to the reply, or to undefined if the process ends first. @param {string} line */
  const ask = async (line) => {
    const [socket] = await connection;
    if (socket === undefined) throw new StepError(`Vitest did not start in ${cwd}.`);
    socket.write(`${line}\n`);
    return (await (await replies).next().catch(() => undefined))?.value;
  };
  const kill = async () => {
    const killer = spawn('sh', ['-c', `kill -KILL -${child.pid}`], { stdio: 'ignore', detached: true });
    await Promise.all([once(killer, 'exit'), exited]);
    rmSync(TMPDIR, { recursive: true, force: true, maxRetries: 5 });
  };
  return { ask, kill };
};

/** The process starts with the first `run`, and again after `stop`. @param {string} copy @param {string} directory */
export const createWorker = (copy, directory) => {
  /** @type {ReturnType<typeof startVitest> | undefined} */
  let vitest;
  const stop = async () => vitest?.kill().then(() => (vitest = undefined));
  /** Throws after Ctrl-C, so that an interrupted run gets no verdict. @param {Request} request @returns {Promise<Reply>} */
  const run = async (request) => {
    vitest ??= startVitest(copy, join(copy, directory));
    const { ask, kill } = vitest;
    // The worker keeps a much shorter deadline itself, except in an endless loop that passes no fault.
    const deadlineMs = performance.now() + (request.tests === undefined ? 900_000 : 120_000);
    const watchdog = setInterval(() => (stopSignal().aborted || performance.now() > deadlineMs) && kill(), 500);
    const answer = await ask(JSON.stringify({ ...request, file: join(copy, directory, request.file) })).finally(() => {
      clearInterval(watchdog);
      if (stopSignal().aborted) throw new StepError('Interrupted.');
    });
    if (answer !== undefined) return JSON.parse(answer);
    await stop();
    return { tests: [], reached: [], failure: noAnswer };
  };
  return { run, stop };
};
