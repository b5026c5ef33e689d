import type { GroupReading, UnreadableEntries } from '@lic/interfaces';
import { type GroupUpdate, isShrunken, restrictionsOf } from './group-update.ts';

/** What the last sync has found for a directory group. */
export interface GroupOutcome {
  readonly state: 'current' | 'missing' | 'unconfirmed' | 'incomplete' | 'failed';
  /** Absent if the state is `current`. */
  readonly problem?: string;
  /** The entries and users concerned. Notices leave them out, since they need no role. */
  readonly names?: string;
  /** The changes that were committed. */
  readonly joined: number;
  readonly left: number;
}

/** Users that a problem names. */
const namesMax = 10;

/** Decides how much of an update is committed, and what the administrator is told. */
export function decideUpdate(
  { kind }: GroupReading,
  whole: GroupUpdate,
  isConfirmed: boolean,
): { readonly update: GroupUpdate; readonly outcome: GroupOutcome } {
  const { directory, before, left, isFirst, remove, unreadable, kept } = whole;
  const decision = (state: GroupOutcome['state'], texts: Pick<GroupOutcome, 'problem' | 'names'> = {}) => {
    const update = state === 'unconfirmed' ? restrictionsOf(whole) : whole;
    return { update, outcome: { state, ...texts, joined: update.joined, left: update.left } };
  };
  if (kind === 'missing') {
    const isHeld = (isFirst || remove.length > 0) && !isConfirmed;
    return decision(isHeld ? 'unconfirmed' : 'missing', {
      problem: `The directory service has no group named "${directory}".`,
    });
  }
  const names = unreadable && unreadableText(unreadable);
  if (isShrunken(whole) && !isConfirmed)
    return decision('unconfirmed', {
      problem: `This sync would remove ${left} of the group's ${before} members.`,
      ...(names && { names }),
    });
  if (names === undefined) return decision('current');
  const lost = `Rules that exclude the group still apply to ${someOf(kept.slice(0, namesMax), kept.length)}, who can no longer be found among the group's members.`;
  return decision('incomplete', {
    problem: "Some of the group's members could not be read.",
    names: kept.length > 0 ? `${names} ${lost}` : names,
  });
}

/** A sentence about a group's unreadable entries. */
export function unreadableText({ count, examples }: UnreadableEntries): string {
  return `${count} of the group's entries can't be read: ${someOf(examples, count)}.`;
}

function someOf(names: readonly string[], count: number): string {
  return `${names.map((name) => `"${name}"`).join(', ')}${count > names.length ? ` and ${count - names.length} more` : ''}`;
}
