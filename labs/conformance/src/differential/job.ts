// What the search and its workers exchange.
import * as z from 'zod';
import type { Case } from './desk.ts';
import { fixedCases, slowCases } from './fixed-cases.ts';
import { seededCase } from './seeded-cases.ts';

const caseId = z.union([z.int(), z.string()]);

/** A seed, or the name of a fixed case. */
export type CaseId = z.infer<typeof caseId>;

/** The standard input of a worker. */
export const jobSchema = z.object({
  imports: z.object({ node: z.string(), build: z.string(), repository: z.string() }),
  commands: z.array(z.object({ argv: z.array(z.string()).readonly(), directory: z.string() })),
  ids: z.array(caseId).readonly(),
  isVerbose: z.boolean(),
});

/** A line of a worker's standard output. */
export const playedSchema = z.object({ id: caseId, verdict: z.array(z.string()), problem: z.string().optional() });

const named = { ...fixedCases, ...slowCases };

/** The names of all cases that have no seed. */
export const caseNames: readonly string[] = Object.keys(named);

/** The case with this seed or name. */
export const caseOf = (id: CaseId): Case =>
  typeof id === 'number' ? seededCase(id) : named[id]!(`fixed${caseNames.indexOf(id)}`);
