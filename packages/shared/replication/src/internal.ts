// Logs on disk, for lic's own packages: files, the lock of a directory, and records. They may change in any version.
export { type FoundRecord, findRecords, readAroundErrors } from './disk/damaged-files.ts';
export { lockDirectory, lockFileName } from './disk/directory-lock.ts';
export { DiskError, FileInDoubt } from './disk/disk-errors.ts';
export {
  closeQuietly,
  isPathNotFound,
  isUnreadable,
  nodeFileSystem,
  ReadFailure,
  readFully,
  removeIfThere,
  syncFile,
  WriteFailure,
  writeFully,
} from './disk/file-system.ts';
export { pidLocksIn } from './disk/pid-lock.ts';
export { currentProcess, type ProcessIdentity } from './disk/process-identity.ts';
export {
  decodeRecord,
  getInteger,
  payloadBytesMax,
  putInteger,
  RecordEncoder,
  recordBytes,
  recordHeaderBytes,
  sizeOfRecord,
} from './disk/record-format.ts';
export {
  type BatchRecord,
  type SegmentEnd,
  type SegmentRest,
  scanBatches,
  scanRest,
  sealOffset,
} from './disk/segment-scan.ts';
export { SnapshotAge, snapshotAgeMsMax } from './snapshot-age.ts';
