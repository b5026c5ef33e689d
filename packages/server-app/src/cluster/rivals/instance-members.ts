import type { ConsensusStatus, PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';

/** The servers that have joined an instance. The others only have a placeholder in its configuration, or nothing. */
export function joinedMembers({ members }: Pick<ConsensusStatus, 'members'>): readonly PeerId[] {
  return members.filter(({ incarnation }) => incarnation !== absentIncarnation).map(({ id }) => id);
}
