import { endOf, isBelow } from './log.ts';
import type { LogEnd, RaftState } from './state.ts';

/**
 * Whether a log that ends at `end` may be elected at time `at`: it must be at least as up to date as every unexpired
 * floor.
 */
export function meetsFloors({ floors = [], now }: RaftState, end: LogEnd, at = now): boolean {
  return floors.every((floor) => floor.until < at || !isBelow(end, floor));
}

/** Whether this server's own log {@link meetsFloors}. */
export function isAboveFloors(state: RaftState, at = state.now): boolean {
  return meetsFloors(state, endOf(state.log), at);
}
