import type { StoredGauge } from './gauges.ts';
import { rowKey } from './terms.ts';
import type { TrackerState } from './tracker-state.ts';

/** The fields that are long, and seldom change. */
const longFields = ['licenses', 'policy', 'prices'] as const;

/** A state without what it shares with the one before. `gauges` has only those that changed. It is plain JSON. */
export interface StateChange extends Omit<TrackerState, 'members'> {
  /** The long fields that are left out because they are the same. */
  readonly same: readonly (typeof longFields)[number][];
  /** Null for a group whose members are the same. */
  readonly members?: readonly (readonly [group: string, users: readonly string[] | null])[] | undefined;
}

export const isChange = (part: TrackerState | StateChange): part is StateChange => 'same' in part;

/** @param after From `Tracker.pauseWithChanges`, of the tracker that was given or has returned `before`. */
export function changeOf(before: TrackerState, after: TrackerState): StateChange {
  const same = longFields.filter((field) => before[field] === after[field]);
  const members = new Map(before.members);
  return {
    ...after,
    ...Object.fromEntries(same.map((field) => [field, undefined])),
    same,
    members: after.members?.map(([group, users]) => [group, members.get(group) === users ? null : users]),
  };
}

/** The state after consecutive changes. */
export function withChanges(start: TrackerState, changes: readonly StateChange[]): TrackerState {
  if (changes.length === 0) return start;
  const gauges = new Map<string, StoredGauge>();
  for (const part of [start, ...changes]) for (const gauge of part.gauges) gauges.set(rowKey(gauge.id), gauge);
  return { ...changes.reduce(withChange, start), gauges: [...gauges.values()] };
}

function withChange(before: TrackerState, { same, ...change }: StateChange): TrackerState {
  const members = new Map(before.members);
  return {
    ...change,
    ...Object.fromEntries(same.map((field) => [field, before[field]])),
    members: change.members?.map(([group, users]) => [group, users ?? members.get(group) ?? []]),
  };
}
