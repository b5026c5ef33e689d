// Parts of the contracts that only lic's own packages use. They may change in any version.

export { absentIncarnation } from './consensus.ts';
export { tooManyRequests } from './errors.ts';
export { heartbeatMsOf, leaderTimeoutMsOf, usualLeaderTimeoutMsOf } from './heartbeat-timing.ts';
export { bodyTooLarge } from './http-exchange.ts';
