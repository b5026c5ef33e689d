import type { ConsensusStatus, StoreDamage } from '@lic/interfaces';
import type { DirectoryKind } from '../../cluster/forming/directory-record-store.ts';
import type { LeaderView } from '../../cluster/replica/leader-view.ts';
import type { ServerStatus } from '../../cluster/replica/server-status.ts';

/** The facts that decide whether a server can be repaired or recovered. */
export interface ServerCondition {
  /** The contents of the data directory; undefined if its record can't be read. */
  readonly directory: DirectoryKind | undefined;
  /** Why it takes no part in any triad until it is repaired. */
  readonly failure: ServerStatus['failure'];
  readonly isRecovering: boolean;
  readonly damage: StoreDamage | undefined;
  readonly view: LeaderView;
  /** Null until the triad has formed. */
  readonly status: ConsensusStatus | null;
  /** Another process has the same identity. */
  readonly isDuplicated: boolean;
}

export type ConditionStatus = Pick<ServerStatus, 'failure' | 'isDuplicated' | 'view' | 'consensus'>;

/** The part of the condition that does not come from a data directory. */
export function conditionOf(
  status: ConditionStatus,
): Pick<ServerCondition, 'failure' | 'view' | 'status' | 'isDuplicated'> {
  const { failure, isDuplicated } = status;
  return { failure, view: status.view(), status: status.consensus?.status() ?? null, isDuplicated };
}
