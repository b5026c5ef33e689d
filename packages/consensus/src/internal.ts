// The log's record format and the lock of a directory, for lic's own packages. They may change in any version.
export { lockDirectory } from './log/directory-lock.ts';
export { closeQuietly, isUnreadable, readFully, removeIfThere, writeFully } from './log/file-system.ts';
export { currentProcess } from './log/process-identity.ts';
export { RecordEncoder, recordBytes, recordHeaderBytes } from './log/record-format.ts';
export { scanBatches, scanRest, sealOffset } from './log/segment-scan.ts';
