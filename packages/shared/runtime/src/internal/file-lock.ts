// File locks on Node, for lic's own packages. They may change in any version.
export { checkLockProgram, type FileLock, isFileLocked, lockHolder, tryLockFile } from '../node/file-lock.ts';
