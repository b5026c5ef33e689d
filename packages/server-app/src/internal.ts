// Code that only lic's own packages use. It may change in any version.
export { BearerKeys } from './admin/access/bearer-keys.ts';
export { FailedAttempts } from './admin/access/failed-attempts.ts';
export { isAction } from './admin/audit/actions.ts';
export { restoredLedgerVersion } from './admin/backup/restore-data-directory.ts';
export { PolicyReviewer } from './admin/policy/policy-reviewer.ts';
export { acceptClock, type ClockDecision, clockAtStart, decideClock } from './cluster/clock/license-time.ts';
export { decodeDirectoryRecord } from './cluster/forming/directory-record.ts';
export { channelSchema, dataHeaderBytes, decodeControl, frameType } from './cluster/peers/peer-frames.ts';
export { prepareInSlices } from './cluster/replica/preparation-slices.ts';
export { isAdministrative } from './edge/clients/hub-link.ts';
export { isKeyValid } from './hosted/credentials.ts';
export { oldUsageFiles } from './usage/old-files.ts';
