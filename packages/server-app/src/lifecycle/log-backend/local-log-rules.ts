import { checkServerExchange } from '../../cluster/license/server-exchange.ts';
import type { LogRules } from '../../cluster/replica/log-rules.ts';
import { removalOf } from '../../cluster/roster/removal.ts';

/** The rules of a log on the servers' own disks. Every server has a vote, so none can be left out. */
export const localLogRules: LogRules = {
  isLogShared: false,
  stateBeforeJoining: 'forming',
  isOwnClockEnough: false,
  canReplayState: false,
  // Raft has its own rollback check.
  canLoseEntriesUnnoticed: false,
  versionWaitMs: { initial: Number.POSITIVE_INFINITY, upgrade: Number.POSITIVE_INFINITY },
  installFields: {},
  checkServerExchange,
  removalOf,
  troubleOf: ({ trouble }) => trouble,
  adviceOn: () => undefined,
  // A recovery from a disk begins a new instance.
  borrowInstance: (instance) => instance ?? '',
};
