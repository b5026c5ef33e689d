import type { CollectedCase } from './collected-cases.ts';

/** A deliberately broken implementation, to prove that a suite detects its bug. */
export interface Mutant<Broken> {
  /** Its defect, as in "notices one that …". */
  readonly deed: string;
  /** The change that causes the bug. */
  readonly broken: Broken;
  /** Substrings of case names. Every matching case must fail. */
  readonly noticedBy: readonly string[];
}

/**
 * Returns the cases that should detect the mutant but pass, and the substrings that match no case. Empty on success.
 */
export async function missedBy({ noticedBy }: Mutant<unknown>, cases: readonly CollectedCase[]): Promise<string[]> {
  const missed: string[] = [];
  for (const part of noticedBy) {
    const concerned = cases.filter(({ name }) => name.includes(part));
    if (concerned.length === 0) missed.push(`no case is named "${part}"`);
    for (const { name, run } of concerned) if ((await run()) === undefined) missed.push(name);
  }
  return missed;
}

/** Returns the cases that no mutant fails, which may be unable to fail. Wrong manifests test the manifest's cases. */
export function casesWithoutMutant(mutants: readonly Mutant<unknown>[], cases: readonly CollectedCase[]): string[] {
  const parts = mutants.flatMap(({ noticedBy }) => noticedBy);
  return cases
    .map(({ name }) => name)
    .filter((name) => !name.startsWith('capabilities ') && !parts.some((part) => name.includes(part)));
}
