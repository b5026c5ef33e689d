import type { LogRules } from '../../cluster/replica/log-rules.ts';
import { sharedLogAdvice } from './shared-log-advice.ts';

const unnamedText =
  "The active license lists no server with this server's key. If this server has been replaced, stop it. If its license is newer, load that with " +
  '`lic reload FILE` on another server. If the log belongs to other servers, give this triad a different namespace.';
const foreignText = 'The shared log may belong to another triad. Configure a separate namespace for each triad.';

/** The rules of a log in a shared service. No server has a vote on that log, so one server alone can serve. */
export const sharedLogRules: LogRules = {
  isLogShared: true,
  // The triad may exist already, in a service that can't be reached.
  stateBeforeJoining: 'isolated',
  isOwnClockEnough: true,
  canReplayState: true,
  canLoseEntriesUnnoticed: true,
  versionWaitMs: { initial: 0, upgrade: 10 * 60_000 },
  installFields: { anyServers: true },
  // Any number of servers may be exchanged in one step.
  checkServerExchange: () => {},
  removalOf: ({ self, servers, members }) => (servers?.includes(self) || members.includes(self) ? null : unnamedText),
  troubleOf: ({ members, trouble, isolatedBecause }, self) => {
    if (trouble === null) return isolatedBecause ?? null;
    return members.every(({ id }) => id !== self) ? `${trouble} ${foreignText}` : trouble;
  },
  adviceOn: sharedLogAdvice,
  // The triad's record in the service survives a recovery, so the name includes the time of the recovery.
  borrowInstance: (instance, recoveryStampMs) =>
    recoveryStampMs === null ? (instance ?? '') : `${instance}.${recoveryStampMs}`,
};
