import type { PeerId } from '@lic/interfaces';

/** Position of `self` by rank among `members`, from 0, and their number. Equal ranks are ordered by id. */
export function positionByRank(
  self: PeerId,
  members: readonly { readonly id: PeerId }[],
  ranks: { rankOf(member: PeerId): number },
): { readonly position: number; readonly positions: number } {
  const own = ranks.rankOf(self);
  let position = 0;
  for (const { id } of members) {
    const rank = ranks.rankOf(id);
    if (rank < own || (rank === own && id < self)) position += 1;
  }
  return { position, positions: members.length };
}
