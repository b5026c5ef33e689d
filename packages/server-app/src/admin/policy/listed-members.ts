import type { GroupChange } from '@lic/core/internal/policy';
import { fairShare } from '../paging/fair-share.ts';

/** The names that a preview lists of those who join or leave, in all groups together. */
export const listedMembersMax = 20_000;

/** A change of a group, with the number of all who join or leave if not all are listed. */
export type ListedChange = GroupChange & { readonly joinCount?: number; readonly leaveCount?: number };

export function listedMembers(changes: readonly GroupChange[]): readonly ListedChange[] {
  const lengths = changes.flatMap(({ joins, leaves }) => [joins.length, leaves.length].filter((length) => length > 0));
  const countMax = fairShare(lengths, listedMembersMax);
  return changes.map(({ joins, leaves, ...change }) => ({
    ...change,
    joins: joins.slice(0, countMax),
    leaves: leaves.slice(0, countMax),
    ...(joins.length > countMax && { joinCount: joins.length }),
    ...(leaves.length > countMax && { leaveCount: leaves.length }),
  }));
}
