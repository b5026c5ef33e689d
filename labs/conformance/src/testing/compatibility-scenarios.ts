import type { Scenario } from '../runner/scenario.ts';
import { bookingScenarios } from '../scenarios/bookings.ts';
import { borrowScenarios } from '../scenarios/borrows.ts';
import { failoverScenarios } from '../scenarios/failover.ts';
import { scenarios } from '../scenarios/scenarios.ts';
import { seatScenarios } from '../scenarios/seats.ts';

/** Every kind of request, and the faults of a leader. The whole suite would take too much of CI's time. */
const ciScenarios: readonly Scenario[] = [
  ...seatScenarios,
  ...borrowScenarios,
  ...bookingScenarios,
  ...failoverScenarios,
];

/** What clients and servers of different releases play together. Fake servers belong to no release, so they are left out. */
export const compatibilityScenarios: readonly Scenario[] = (
  process.env.LIC_LONG === '1' ? scenarios : ciScenarios
).filter(({ triad }) => triad !== undefined);
