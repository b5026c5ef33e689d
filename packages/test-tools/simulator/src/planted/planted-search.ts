import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type SeedPool, seedPool } from '../seeds/seed-pool.ts';
import type { WorkerTask } from '../seeds/seed-worker.ts';
import { focusedSchedule } from './focus.ts';
import { noBug, type PlantedBug } from './planted-bug.ts';
import { bundleWith } from './planted-bundle.ts';

/** Which seeds to try. */
export interface SearchRange {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly seconds: number;
}

/** The outcome of the search for one bug. */
export interface SearchOutcome {
  readonly bug: PlantedBug;
  /** Undefined: missed. */
  readonly foundAt: number | undefined;
  /** Seeds tried. */
  readonly seeds: number;
  /** The failed check and its message. */
  readonly message: string | undefined;
  /** Seeds that failed a check that the bug does not list. */
  readonly others: readonly string[];
  /** Seeds that also fail without the bug: the product or a check has a bug of its own. */
  readonly unclean: readonly string[];
}

/**
 * Runs the simulator with a planted bug, in its own process, until a seed fails one of the bug's checks. `healthy` runs
 * it without the bug: if it is given, a seed counts only if it passes there.
 */
export async function searchFor(
  bug: PlantedBug,
  { firstSeed, seeds, seconds }: SearchRange,
  healthy?: SeedPool,
): Promise<SearchOutcome> {
  const directory = await mkdtemp(join(tmpdir(), 'lic-planted-'));
  const others: string[] = [];
  const unclean: string[] = [];
  let pool: SeedPool | undefined;
  try {
    pool = seedPool(1, await bundleWith(bug, directory));
    for (let tried = 1; tried <= seeds; tried++) {
      const seed = firstSeed + tried - 1;
      const task = taskOf(bug, seed, seconds);
      const { violation } = await pool.run(task);
      if (violation === undefined) continue;
      const without = (await healthy?.run(task))?.violation;
      if (without !== undefined) unclean.push(`seed ${seed}: ${without.message}`);
      else if (bug.breaks.some((promise) => promise === violation.promise))
        return { bug, foundAt: seed, seeds: tried, message: violation.message, others, unclean };
      else others.push(`seed ${seed}: ${violation.message}`);
    }
    return { bug, foundAt: undefined, seeds, message: undefined, others, unclean };
  } finally {
    pool?.close();
    await rm(directory, { recursive: true });
  }
}

function taskOf({ family, focus = {} }: PlantedBug, seed: number, seconds: number): WorkerTask {
  const task = { seed, seconds, traceLines: 0 };
  return family === undefined ? { ...task, schedule: focusedSchedule(seed, seconds, focus) } : { ...task, family };
}

/** Searches for several bugs in parallel, and calls `onOutcome` with each result. */
export async function searchForAll(
  bugs: readonly PlantedBug[],
  jobs: number,
  range: SearchRange,
  onOutcome: (outcome: SearchOutcome) => void,
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'lic-planted-'));
  const left = [...bugs];
  let healthy: SeedPool | undefined;
  const work = async (): Promise<void> => {
    for (let bug = left.shift(); bug !== undefined; bug = left.shift()) onOutcome(await searchFor(bug, range, healthy));
  };
  try {
    healthy = seedPool(jobs, await bundleWith(noBug, directory));
    await Promise.all(Array.from({ length: Math.min(jobs, bugs.length) }, work));
  } finally {
    healthy?.close();
    await rm(directory, { recursive: true });
  }
}
