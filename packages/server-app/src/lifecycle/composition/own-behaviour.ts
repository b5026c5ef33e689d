import { errorMessage, LicError } from '@lic/interfaces';
import { heartbeatMsOf } from '@lic/interfaces/internal';
import { refusedUserVerbs } from '../../admin/verbs/refused-user-verbs.ts';
import { createTriadClock } from '../../cluster/clock/triad-clock.ts';
import { clockNotices } from '../../observe/watchers/clock-notices.ts';
import type { Behaviour } from './behaviour.ts';

/** Clients repeat a request through another server after so many heartbeat intervals: 250 ms in both profiles. */
const repeatAfterHeartbeats = 2.5;
/**
 * The longest time without a command, ms. A server that starts measures a leap from its last entry, so it would take
 * quiet weeks for one (guarantee T2 No leaps). These commands add nothing to the usage record.
 */
const logIdleMsMax = 300_000;
/** A new leader signs overdue usage records after this time, so that returning clients come first, ms. */
const signingWaitMsMin = 60_000;

/** The defaults: the behaviour of a customer's own server. */
export const ownBehaviour = {
  // All machines of a site may be in one IPv6 /64, so each address counts by itself.
  limitKeyOf: (address) => address,
  admission: () => ({
    identifyUser: (_link, message) => message,
    throttle: () => {},
    denied: () => {},
    refusalOf: () => undefined,
  }),
  repeatAfterMsMin: (timing) => repeatAfterHeartbeats * heartbeatMsOf(timing),
  isProcessOverloaded: () => false,

  createClock: createTriadClock,
  termHooks: () => ({
    recoverCommand: () => ({ kind: 'recover' }),
    openingWaitMs: (longestWaitMs) => longestWaitMs,
    onFailed: (_error, retry) => retry(),
  }),
  sessionHooks: () => ({
    keys: { credentialOf: () => undefined, hasEnded: () => false, needsNewConnection: () => false, denied: () => {} },
    logIdleMsMax,
    denialsWithSilentHolders: [],
    returnMsMin: () => 0,
    leaseChecks: { atStart: (leases) => leases.start() },
  }),
  // If each start began a new period, a server that runs only briefly would never sign, and its record would look forged.
  signing: (clock) => ({
    waitMs: (longestMs, dueAtMs) => Math.min(longestMs, Math.max(dueAtMs - clock.stampMs(), signingWaitMsMin)),
  }),
  chooseTasks: (tasks) => tasks.all(),

  onChange: () => {},

  adminHooks: {
    otherAccess: ["Each server's admin.token file also grants full access."],
    callerDetails: () => ({}),
    unconfirmedUsageError(cause) {
      const message = `A statement requires a leader to confirm the usage record: ${errorMessage(cause)}`;
      return new LicError('NO_QUORUM', message, { cause, retryable: true });
    },
  },
  userVerbs: refusedUserVerbs,
  notices: ({ clock }) => clockNotices(clock),
  adviceOnLog: (rules) => rules.adviceOn,
} satisfies Behaviour;
