import { plantedBugs } from './planted-bugs.ts';
import { record } from './planted-record.ts';
import { type SearchOutcome, searchForAll } from './planted-search.ts';

/** Options of {@link runPlanted}. */
export interface PlantedRunOptions {
  readonly firstSeed: number;
  /** The limit of seeds for each bug. */
  readonly seeds: number;
  readonly seconds: number;
  readonly jobs: number;
  /** Searches only for this bug. */
  readonly bug: string | undefined;
  /** Whether to record the results for the tests and the docs. */
  readonly record: boolean;
  readonly print: (line: string) => void;
}

/** Searches for each planted bug and prints one line for it. Returns the exit code: 1 if one was missed. */
export async function runPlanted(options: PlantedRunOptions): Promise<number> {
  const { firstSeed, seeds, seconds, jobs, print } = options;
  const wanted = plantedBugs.filter(({ name }) => options.bug === undefined || options.bug === name);
  if (wanted.length === 0) {
    print(`No planted bug ${options.bug}: there are ${plantedBugs.map(({ name }) => name).join(', ')}`);
    return 2;
  }
  const outcomes: SearchOutcome[] = [];
  await searchForAll(wanted, jobs, { firstSeed, seeds, seconds }, (outcome) => {
    outcomes.push(outcome);
    print(outcomeLine(outcome));
    for (const other of outcome.others) print(`  besides, ${firstLine(other)}`);
    for (const one of outcome.unclean) print(`  WITHOUT THE BUG, ${firstLine(one)}`);
    // After each bug, so that an interrupted search keeps its results.
    if (options.record) record(outcomes, seconds);
  });
  return outcomes.some(({ foundAt, unclean }) => foundAt === undefined || unclean.length > 0) ? 1 : 0;
}

function outcomeLine({ bug, foundAt, seeds, message }: SearchOutcome): string {
  if (foundAt === undefined) return `MISSED ${bug.name}`;
  return `found ${bug.name} after ${seeds} seeds (seed ${foundAt}: ${message && firstLine(message)})`;
}

function firstLine(text: string): string {
  return text.split('\n', 1)[0] as string;
}
