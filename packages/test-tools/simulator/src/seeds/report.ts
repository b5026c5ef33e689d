import { rarePaths, seedsForAllPaths, unreached } from '../rare-paths/rare-paths.ts';
import type { SeedResult, SeedsOutcome } from './seeds.ts';

/** The text for a failed run: the end of its trace, the broken guarantee, and the command that repeats it. */
export function failureLines(result: SeedResult, replay: string): readonly string[] {
  const what = `seed ${result.seed}, ${result.seconds} virtual seconds, broke ${result.violation?.message}`;
  return [...result.trace, '', what, `replay: ${replay}`];
}

/** A readable summary of many runs. */
export function summaryLines(outcome: SeedsOutcome, wallMs: number): readonly string[] {
  const { seeds, events, virtualMs, entries, grants, terms, judged, faults, actions } = outcome;
  const rate = Math.round((events / wallMs) * 1_000);
  const hours = (virtualMs / 3_600_000).toFixed(2);
  return [
    `${seeds} seeds in ${Math.round(wallMs / 1_000)} s: ${events} events (${rate}/s), ${hours} virtual hours`,
    `${entries} entries of the log, ${grants} grants, ${terms} terms with a leader, ${judged} waits for a leader checked`,
    `faults: ${countsLine(faults)}`,
    `actions of the operator: ${countsLine(actions)}`,
    `sometimes: ${countsLine(outcome.rarePaths)}`,
  ];
}

/** The summary of a family's seeds: what they imposed, and how often they took each branch. */
export function familyLines({ seeds, faults, rarePaths: branches }: SeedsOutcome, wallMs: number): readonly string[] {
  const rows = Object.entries(branches).sort(([a], [b]) => (a < b ? -1 : 1));
  return [
    `${seeds} seeds in ${Math.round(wallMs / 1_000)} s`,
    `imposed: ${countsLine(faults)}`,
    ...rows.map(([branch, count]) => `${String(count).padStart(6)}  ${branch}`),
  ];
}

/** Rare paths that no seed has reached. Empty if all were reached, or if there were too few seeds to tell. */
export function workloadLines(outcome: SeedsOutcome): readonly string[] {
  const missing = unreached(outcome.rarePaths);
  if (missing.length === 0) return [];
  if (outcome.seeds < seedsForAllPaths)
    return [`never reached, with ${outcome.seeds} of ${seedsForAllPaths} seeds that should: ${missing.join(', ')}`];
  const paths = missing.map((path) => `  ${path}: ${rarePaths[path]}`);
  return [`NEVER REACHED by ${outcome.seeds} seeds, which is a failure of the workload:`, ...paths];
}

/** Whether the workload has failed. */
export function isWorkloadTooWeak(outcome: SeedsOutcome): boolean {
  return outcome.failed === undefined && outcome.seeds >= seedsForAllPaths && unreached(outcome.rarePaths).length > 0;
}

function countsLine(counts: Readonly<Record<string, number>>): string {
  const sorted = Object.entries(counts).sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.length === 0 ? 'none' : sorted.map(([what, count]) => `${what} ${count}`).join(', ');
}
