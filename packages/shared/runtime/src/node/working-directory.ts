import { realpathSync } from 'node:fs';
import { errorCode } from '@lic/interfaces';

/** Whether the working directory was deleted. Node then can't start a thread, and reports that only later. */
export function isWorkingDirectoryGone(): boolean {
  try {
    // `process.cwd` would answer from its cache.
    realpathSync.native('.');
    return false;
  } catch (error) {
    return errorCode(error) === 'ENOENT';
  }
}
