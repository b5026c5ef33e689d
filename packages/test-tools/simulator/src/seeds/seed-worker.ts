import { playInSync } from '../in-sync/play.ts';
import { generateScenario } from '../in-sync/scenario.ts';
import { generateSchedule, type Schedule } from '../simulation/schedule.ts';
import { playSiteLoss } from '../site-loss/play.ts';
import { generateScenario as generateSiteLoss, withFullStops } from '../site-loss/scenario.ts';
import { runSchedule, type SeedResult } from './seeds.ts';

/** The searches whose seeds generate a scenario of their own instead of a schedule. Each is an option of that name. */
export const families = ['in-sync', 'site-loss'] as const;

export type Family = (typeof families)[number];

/** The task of a pool process: a seed, or a schedule. */
export interface WorkerTask {
  readonly seed: number;
  readonly seconds: number;
  readonly traceLines: number;
  readonly family?: Family | undefined;
  /** Replaces the schedule that the seed would generate. */
  readonly schedule?: Schedule;
}

/** The argument that starts the program as a process of the pool. */
export const workerArgument = '--worker';

export function runTask({ seed, seconds, traceLines, family, schedule }: WorkerTask): Promise<SeedResult> {
  if (family === 'in-sync') return playInSync(generateScenario(seed), traceLines);
  if (family === 'site-loss') return playSiteLoss(withFullStops(generateSiteLoss(seed)), traceLines);
  return runSchedule(schedule ?? generateSchedule(seed, seconds), { traceLines });
}

/** Runs the tasks that the parent process sends, until the parent ends. */
export function work(): void {
  process.on('message', (task: WorkerTask) => {
    void runTask(task).then((result) => process.send?.(result));
  });
  process.on('disconnect', () => process.exit());
}
