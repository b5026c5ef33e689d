// Code that only lic's own packages use. It may change in any version.

export { currentProcess, lockFileName, pidLocksIn } from '@lic/replication/internal';
export { isReportFrame } from './history/history-report.ts';
export { peekLog, peekOwner } from './log/peek-log.ts';
export { inspectSegment } from './log/segment-inspection.ts';
export { inspectSnapshot } from './log/snapshot-files.ts';
export { decodeMessage } from './wire/codec.ts';
export { encodeConfiguration } from './wire/configuration.ts';
