import type { Origin } from './run.ts';

/** The sentence below a table that has its own run. */
export function originText({ commit, machine: { processors, model, node } }: Origin): string {
  return `This table is from commit ${commit}, on ${processors} CPUs (${model}) and Node ${node}.`;
}
