import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { runtime } from '@lic/runtime';
import { historyText } from './history/history-record.ts';
import { type Command, parseCommand, usage } from './seeds/command-line.ts';
import { failureLines, familyLines, isWorkloadTooWeak, summaryLines, workloadLines } from './seeds/report.ts';
import { type SearchResult, search } from './seeds/search.ts';
import { seedPool } from './seeds/seed-pool.ts';
import { type Family, work, workerArgument } from './seeds/seed-worker.ts';
import { addResult, noSeeds, runSchedule, type SeedResult } from './seeds/seeds.ts';
import { shrink } from './seeds/shrink.ts';
import { generateSchedule, parseSchedule, type Schedule } from './simulation/schedule.ts';
import { missedSiteLossPaths } from './site-loss/paths.ts';

/** The directory for shrunk schedules, relative to the working directory. */
const failuresDirectory = 'sim-failures';

const print = (...lines: readonly string[]): void => void process.stdout.write(`${lines.join('\n')}\n`);

/** A random seed. */
function generateSeed(): number {
  return new DataView(runtime.random(4).buffer).getUint32(0);
}

const jobsOf = ({ jobs }: Command): number => jobs ?? availableParallelism();

/** Runs seeds until one fails. */
async function simulate(command: Command): Promise<number> {
  const { json, seeds, family } = command;
  const firstSeed = command.firstSeed ?? generateSeed();
  const jobs = Math.min(jobsOf(command), seeds);
  if (!json) print(`seeds from ${firstSeed} on, ${jobs === 1 ? 'one process' : `${jobs} processes`}`);
  const pool = seedPool(jobs);
  const beganMs = runtime.monotonic();
  try {
    const { outcome, failure } = await search(pool, { ...command, firstSeed, jobs });
    if (json) print(JSON.stringify({ firstSeed, ...outcome }));
    else if (family !== undefined) printFamily(family, { outcome, failure }, runtime.monotonic() - beganMs);
    else printSearch({ outcome, failure }, runtime.monotonic() - beganMs);
    if (failure !== undefined) return 1;
    if (family === 'site-loss') return missedSiteLossPaths(outcome).length > 0 ? 1 : 0;
    return family === undefined && isWorkloadTooWeak(outcome) ? 1 : 0;
  } finally {
    pool.close();
  }
}

function printSearch({ outcome, failure }: SearchResult, wallMs: number): void {
  if (failure !== undefined) {
    const replay = `npm run sim -- --seed ${failure.seed} --seconds ${failure.seconds}`;
    print(...failureLines(failure, replay), `shrink: ${replay} --shrink`, '');
  }
  print(...summaryLines(outcome, wallMs), ...workloadLines(outcome));
}

function printFamily(family: Family, { outcome, failure }: SearchResult, wallMs: number): void {
  if (failure !== undefined) print(...failureLines(failure, `npm run sim -- --${family} --seed ${failure.seed}`), '');
  print(...familyLines(outcome, wallMs));
  if (family === 'site-loss') for (const path of missedSiteLossPaths(outcome)) print(`NEVER REACHED: ${path}`);
}

/** Runs one schedule, and shrinks it on request. */
async function simulateOne(command: Command, schedule: Schedule): Promise<number> {
  const { json, traceLines, history } = command;
  const beganMs = runtime.monotonic();
  const result = await runSchedule(schedule, {
    traceLines,
    ...(history && { onHistory: (records) => writeFileSync(history, historyText(records)) }),
  });
  const wallMs = runtime.monotonic() - beganMs;
  const outcome = addResult(noSeeds, result);
  if (result.violation === undefined || !command.shrink) {
    if (json) print(JSON.stringify(outcome));
    else {
      if (result.violation !== undefined)
        print(...failureLines(result, `npm run sim -- ${process.argv.slice(2).join(' ')}`), '');
      print(...summaryLines(outcome, wallMs), `trace ${result.traceHash}`);
    }
    return result.violation === undefined ? 0 : 1;
  }
  return shrinkOne(command, schedule, result);
}

async function shrinkOne(command: Command, whole: Schedule, failed: SeedResult): Promise<number> {
  const { json, traceLines } = command;
  const jobs = jobsOf(command);
  const pool = seedPool(jobs);
  const say = json ? () => {} : print;
  try {
    say(`${sizeLine(whole)} broke ${failed.violation?.message}`);
    const shrunk = await shrink(whole, failed, { pool, jobs, onStep: (smaller) => say(sizeLine(smaller)) });
    const { schedule, result, runs } = shrunk;
    const file = join(failuresDirectory, `seed-${schedule.seed}.json`);
    mkdirSync(failuresDirectory, { recursive: true });
    writeFileSync(file, `${JSON.stringify(schedule, null, 2)}\n`);
    if (json) print(JSON.stringify({ file, schedule, violation: result.violation, runs }));
    else
      print(
        ...failureLines({ ...result, trace: result.trace.slice(-traceLines) }, `npm run sim -- --schedule ${file}`),
      );
    return 1;
  } finally {
    pool.close();
  }
}

function sizeLine({ seconds, faults, actions, clients }: Schedule): string {
  return `${seconds} s, ${faults.length} faults, ${actions.length} actions of the operator, ${clients.length} clients`;
}

async function plant(command: Command): Promise<number> {
  // Imported on demand, since it needs the sources and the bundler.
  const { runPlanted } = await import('./planted/planted-run.ts');
  const firstSeed = command.firstSeed ?? generateSeed();
  return runPlanted({ ...command, firstSeed, jobs: jobsOf(command), print });
}

async function main(): Promise<number> {
  let command: Command;
  try {
    command = parseCommand(process.argv.slice(2));
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n\n${usage}\n`);
    return 2;
  }
  if (command.plantedBugs) return plant(command);
  if (command.family !== undefined) return simulate(command);
  if (command.schedule !== undefined)
    return simulateOne(command, parseSchedule(readFileSync(command.schedule, 'utf8')));
  if (command.firstSeed !== undefined && command.seeds === 1)
    return simulateOne(command, generateSchedule(command.firstSeed, command.seconds));
  return simulate(command);
}

if (process.argv[2] === workerArgument) work();
else process.exitCode = await main();
