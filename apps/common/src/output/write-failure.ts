import { getSystemErrorMap } from 'node:util';

/** Whether a write has failed only because the reader has had enough, as in `| head`. A socket reports a reset. */
export function isClosedPipe(code: string): boolean {
  return code === 'EPIPE' || code === 'ECONNRESET';
}

/** EDQUOT, for which Node has no name. */
const quotaErrno = process.platform === 'linux' ? -122 : -69;

/** The system's name and description of a failed write. */
export interface WriteFailure {
  readonly code: string;
  /** For example "no space left on device". */
  readonly reason: string;
}

/** Describes the error of a write by its number. */
export function writeFailureOf({ errno, code }: Pick<NodeJS.ErrnoException, 'errno' | 'code'>): WriteFailure {
  if (errno === quotaErrno) return { code: 'EDQUOT', reason: 'disk quota exceeded' };
  const known = errno === undefined ? undefined : getSystemErrorMap().get(errno);
  return known === undefined
    ? { code: code ?? 'UNKNOWN', reason: code ?? 'unknown error' }
    : { code: known[0], reason: known[1] };
}
