import type { Scenario } from '../runner/scenario.ts';
import { scenarios } from '../scenarios/scenarios.ts';

/** What clients and servers of different releases play together. Fake servers belong to no release, so they are left out. */
export const compatibilityScenarios: readonly Scenario[] = scenarios.filter(({ triad }) => triad !== undefined);
