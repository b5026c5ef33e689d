import { parseArgs } from 'node:util';
import { type Family, families } from './seed-worker.ts';

/** The options of the command line. */
export interface Command {
  /** Undefined: random. */
  readonly firstSeed: number | undefined;
  /** How many; Infinity if only the time is limited. */
  readonly seeds: number;
  /** Virtual seconds of each run until all faults end. */
  readonly seconds: number;
  /** Real time after which no other seed is begun, ms. */
  readonly forMs: number | undefined;
  /** Processes; undefined: one for each core. */
  readonly jobs: number | undefined;
  /** A file with a schedule to be run instead of one generated from a seed. */
  readonly schedule: string | undefined;
  /** Look for the smallest schedule that fails the same check. */
  readonly shrink: boolean;
  /** The file for the clients' history. */
  readonly history: string | undefined;
  /** Undefined: the seeds generate schedules. */
  readonly family: Family | undefined;
  readonly plantedBugs: boolean;
  /** Searches only for this planted bug. */
  readonly bug: string | undefined;
  /** Record for the tests which seeds found which bugs. */
  readonly record: boolean;
  /** One line of JSON instead of text. */
  readonly json: boolean;
  /** How many of the newest lines of its trace a failed seed prints. */
  readonly traceLines: number;
}

export const usage = `npm run sim -- [--seeds N] [--seed S] [--seconds V] [--for T] [--jobs N] [--trace LINES] [--json]
               [--schedule FILE] [--shrink] [--history FILE] [--in-sync | --site-loss]
               [--planted-bugs [--bug NAME] [--record]]

  --seeds N        run N seeds, from S on (default 50; 1 with --seed)
  --seed S         the first seed (default: drawn, and printed)
  --seconds V      virtual seconds of each run before everything is healed (default 30)
  --for T          start no further seed after this much real time, for example 110s or 2m
  --jobs N         processes (default: one for each core)
  --trace LINES    lines of the trace that a failed seed prints (default 80)
  --json           print one line of JSON
  --schedule FILE  run the schedule in this file, as a failed run or --shrink has written it
  --shrink         if the run fails, look for the smallest schedule that breaks the same promise, and write it to a file
  --history FILE   for one seed or schedule: write the clients' calls and outcomes as JSON Lines
  --in-sync        search for a false "In sync": lasting conditions, then the loss of a server
  --site-loss      search for a doubled seat or false advice: the loss of two servers, and their return
  --planted-bugs   put known bugs into the sources, one by one, and require that each is found within N seeds (default 400)
  --bug NAME       with it: only this one
  --record         with --planted-bugs: record for the tests which seeds found them`;

/** The options that apply only to schedules of passing faults. */
const scheduleOptions = ['seconds', 'schedule', 'shrink', 'history', 'planted-bugs'] as const;

/** Reads the command line. Throws an error whose message says what is wrong with it. */
export function parseCommand(args: readonly string[]): Command {
  const { values } = parseArgs({
    args: [...args],
    options: {
      seeds: { type: 'string' },
      seed: { type: 'string' },
      seconds: { type: 'string' },
      for: { type: 'string' },
      jobs: { type: 'string' },
      trace: { type: 'string' },
      json: { type: 'boolean', default: false },
      schedule: { type: 'string' },
      shrink: { type: 'boolean', default: false },
      history: { type: 'string' },
      bug: { type: 'string' },
      record: { type: 'boolean', default: false },
      'in-sync': { type: 'boolean', default: false },
      'site-loss': { type: 'boolean', default: false },
      'planted-bugs': { type: 'boolean', default: false },
    },
  });
  const plantedBugs = values['planted-bugs'];
  const [family, otherFamily] = families.filter((name) => values[name]);
  const unfit = otherFamily ?? scheduleOptions.find((name) => Boolean(values[name]));
  if (family !== undefined && unfit !== undefined)
    throw new RangeError(`--${family} can't be combined with --${unfit}.`);
  const one = values.schedule !== undefined || (values.seed !== undefined && values.seeds === undefined);
  if (!one && (values.history !== undefined || values.shrink))
    throw new RangeError('--history and --shrink are about one run: name it with --seed or --schedule.');
  const forMs = values.for === undefined ? undefined : duration(values.for);
  const seedsDefault = plantedBugs ? 400 : values.seed !== undefined ? 1 : forMs === undefined ? 50 : Infinity;
  return {
    firstSeed: values.seed === undefined ? undefined : wholeNumber('--seed', values.seed),
    seeds: values.seeds === undefined ? seedsDefault : wholeNumber('--seeds', values.seeds),
    seconds: values.seconds === undefined ? (plantedBugs ? 20 : 30) : wholeNumber('--seconds', values.seconds),
    forMs,
    jobs: values.jobs === undefined ? undefined : wholeNumber('--jobs', values.jobs),
    traceLines: values.trace === undefined ? 80 : wholeNumber('--trace', values.trace),
    json: values.json,
    schedule: values.schedule,
    shrink: values.shrink,
    history: values.history,
    family,
    plantedBugs,
    bug: values.bug,
    record: values.record,
  };
}

function wholeNumber(option: string, text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1)
    throw new RangeError(`${option} must be a whole number from 1, got "${text}".`);
  return value;
}

const unitMs = { s: 1_000, m: 60_000 } as const;

function duration(text: string): number {
  const [, digits, unit] = /^(\d+)(s|m)$/.exec(text) ?? [];
  if (digits === undefined) throw new RangeError(`--for must be a time such as 110s or 2m, got "${text}".`);
  return Number(digits) * unitMs[unit as keyof typeof unitMs];
}
