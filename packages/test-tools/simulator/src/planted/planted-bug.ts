import type { BrokenPromise } from '../checks/violation.ts';
import type { Family } from '../seeds/seed-worker.ts';
import type { Focus } from './focus.ts';

/** A change of one source file: `find` must occur in it exactly once. */
export interface SourcePatch {
  /** From the repository's root. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/**
 * A bug that real systems had, or an omitted rule of docs/internals/guarantees.md. It is patched into the sources
 * during bundling, so the product needs no hook.
 */
export interface PlantedBug {
  readonly name: string;
  /** The defect, in one sentence. */
  readonly what: string;
  /** The bug counts as found only if one of these checks fails. */
  readonly breaks: readonly BrokenPromise[];
  /** The search that finds it. Default: the one whose seeds generate schedules. */
  readonly family?: Family;
  /** Default: whatever the seed has generated. */
  readonly focus?: Focus;
  readonly patches: readonly SourcePatch[];
}

/** The unpatched sources. */
export const noBug: PlantedBug = { name: 'no-bug', what: 'Nothing is broken.', breaks: [], patches: [] };
