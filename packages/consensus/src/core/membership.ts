import type { PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import { invariant } from './invariant.ts';
import type { Configuration, RaftState } from './state.ts';

/** The active configuration. */
export function configuration(state: RaftState): Configuration {
  return state.configurations[state.configurations.length - 1]!;
}

/** The active configuration at `index`, which must not be compacted away. */
export function configurationAt(state: RaftState, index: number): Configuration {
  return state.configurations.findLast((each) => each.index <= index) ?? state.configurations[0]!;
}

/** Whether the latest configuration is uncommitted, so that no other change may follow yet. */
export function isChanging(state: RaftState): boolean {
  return configuration(state).index > state.commit;
}

/**
 * The configuration that this leader has replaced, or null. Until the new configuration is committed, this leader needs
 * a quorum of both. A later leader uses only the latest configuration, committed or not (packages/consensus/README.md,
 * Members).
 */
export function replacedConfiguration(state: RaftState): Configuration | null {
  const { index } = configuration(state);
  if (state.role !== 'leader' || index < state.termStart || index <= state.commit) return null;
  return state.configurations[state.configurations.length - 2] ?? null;
}

export function adoptConfiguration(state: RaftState, next: Configuration): void {
  invariant(
    next.index > configuration(state).index,
    `the configuration of entry ${next.index} can't follow that of entry ${configuration(state).index}`,
  );
  state.configurations.push(next);
}

/** Reverts to the configuration before `index`, after the entries from there on were removed. */
export function revertConfigurations(state: RaftState, index: number): void {
  while (state.configurations.length > 1 && configuration(state).index >= index) state.configurations.pop();
  invariant(configuration(state).index < index, `no configuration is left below entry ${index}, which was replaced`);
}

/** Forgets configurations that were replaced at or before `index`. */
export function trimConfigurations(state: RaftState, index: number): void {
  while (state.configurations.length > 1 && state.configurations[1]!.index <= index) state.configurations.shift();
}

export function quorumOf({ members }: Configuration): number {
  let voters = 0;
  for (const member of members) if (member.voter) voters += 1;
  return (voters >> 1) + 1;
}

export function quorumSize(state: RaftState): number {
  return quorumOf(configuration(state));
}

/** Whether a server is a voter with this incarnation (guarantee I8 No vote after data loss). */
export function isVoter(state: RaftState, id: PeerId, incarnation: string): boolean {
  return isVoterIn(configuration(state), id, incarnation);
}

/** Whether a server is a voter with this incarnation in the given configuration. */
export function isVoterIn({ members }: Configuration, id: PeerId, incarnation: string): boolean {
  for (const member of members) {
    if (member.id === id)
      return member.voter && member.incarnation === incarnation && incarnation !== absentIncarnation;
  }
  return false;
}
