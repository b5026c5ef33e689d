import { errorCode } from '@lic/interfaces';

/**
 * Why a file could not be used:
 *
 * - `absent`: nothing is at its path.
 * - `system`: the system has refused or failed to read it, which says nothing about its contents.
 * - `unrelated`: a bug, or a system call that concerns no file.
 * - `contents`: it is not what was expected.
 */
export type FailureCause = 'absent' | 'system' | 'unrelated' | 'contents';

const absentCodes: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG']);
/** The path names something of the wrong kind. */
const wrongKindCodes: ReadonlySet<string> = new Set(['EISDIR', 'EEXIST', 'ENXIO', 'ELOOP']);

/** Classifies an error by the system's error among its causes, if there is one. */
export function failureCause(error: unknown): FailureCause {
  const isBug = errorCode(error) === 'INTERNAL' && (error instanceof TypeError || error instanceof ReferenceError);
  if (isBug) return 'unrelated';
  for (let at = error; at instanceof Error; at = at.cause) {
    const code = errorCode(at);
    if (code === 'ERR_SYSTEM_ERROR') return 'unrelated';
    if (absentCodes.has(code)) return 'absent';
    if (/^E[A-Z]+$/.test(code) && !wrongKindCodes.has(code)) return 'system';
    // Node has no name for some errors, such as a stale NFS handle.
    if ('syscall' in at && /^unknown/i.test(code)) return 'system';
  }
  return 'contents';
}
