import { type ChildProcess, fork } from 'node:child_process';
import { runtime } from '@lic/runtime';
import { runTask, type WorkerTask, workerArgument } from './seed-worker.ts';
import { noCounts, type SeedResult } from './seeds.ts';

/** Runs tasks, several simultaneously. */
export interface SeedPool {
  /** Resolves with the outcome, also if the process died or timed out. */
  run(task: WorkerTask): Promise<SeedResult>;
  close(): void;
}

/** A run that takes more real time than this counts as hung. The busiest seeds need a fifth of it. */
const taskMsMax = 300_000;

/**
 * Creates one process per job. With one job, everything runs in this process. `program` is another bundle of the
 * simulator, which always runs in child processes.
 */
export function seedPool(jobs: number, program?: string): SeedPool {
  if (jobs === 1 && program === undefined) return { run: runTask, close: () => {} };
  const idle: Worker[] = [];
  const all: Worker[] = [];
  return {
    async run(task) {
      const worker = idle.pop() ?? startWorker(program ?? (process.argv[1] as string));
      if (!all.includes(worker)) all.push(worker);
      const result = await worker.run(task);
      if (worker.isAlive()) idle.push(worker);
      return result;
    },
    close() {
      for (const worker of all) worker.end();
    },
  };
}

interface Worker {
  run(task: WorkerTask): Promise<SeedResult>;
  isAlive(): boolean;
  end(): void;
}

function startWorker(program: string): Worker {
  const child: ChildProcess = fork(program, [workerArgument], { serialization: 'advanced' });
  let isAlive = true;
  child.on('exit', () => {
    isAlive = false;
  });
  return {
    isAlive: () => isAlive,
    end: () => child.kill(),
    run: (task) =>
      new Promise((resolve) => {
        const settle = (result: SeedResult): void => {
          timer.cancel();
          child.off('message', settle).off('exit', died);
          resolve(result);
        };
        const died = (code: number | null, signal: string | null): void =>
          settle(lost(task, `its process ended with ${code ?? signal}`));
        const timer = runtime.setTimer(taskMsMax, () => {
          isAlive = false;
          child.kill('SIGKILL');
          settle(lost(task, `it did not finish within ${taskMsMax / 1_000} s`));
        });
        child.on('message', settle).on('exit', died);
        child.send(task);
      }),
  };
}

const lostPromise = 'lost';

/** The result of a run whose process died or hung. */
function lost({ seed, seconds }: WorkerTask, message: string): SeedResult {
  return {
    seed,
    seconds,
    violation: { promise: lostPromise, message: `${lostPromise}: ${message}` },
    ...noCounts,
    traceHash: '',
    trace: [],
  };
}
