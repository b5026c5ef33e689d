import { playInSync } from '../in-sync/play.ts';
import { generateScenario } from '../in-sync/scenario.ts';
import { generateSchedule, type Schedule } from '../simulation/schedule.ts';
import { runSchedule, type SeedResult } from './seeds.ts';

/** The task of a pool process: a seed, or a schedule. */
export interface WorkerTask {
  readonly seed: number;
  readonly seconds: number;
  readonly traceLines: number;
  /** Whether the seed belongs to the search for a false `In sync`. */
  readonly inSync?: boolean | undefined;
  /** Replaces the schedule that the seed would generate. */
  readonly schedule?: Schedule;
}

/** The argument that starts the program as a process of the pool. */
export const workerArgument = '--worker';

export function runTask({ seed, seconds, traceLines, inSync, schedule }: WorkerTask): Promise<SeedResult> {
  if (inSync === true) return playInSync(generateScenario(seed), traceLines);
  return runSchedule(schedule ?? generateSchedule(seed, seconds), { traceLines });
}

/** Runs the tasks that the parent process sends, until the parent ends. */
export function work(): void {
  process.on('message', (task: WorkerTask) => {
    void runTask(task).then((result) => process.send?.(result));
  });
  process.on('disconnect', () => process.exit());
}
