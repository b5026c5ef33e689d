import { statSync } from 'node:fs';
import { errorCode } from '@lic/interfaces';
import { isSingleExecutable } from './own-command.ts';

/** Differs after a file was removed or replaced. Undefined if the system can't tell. */
function stampOf(path: string): string | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats === undefined ? 'removed' : `${stats.ino} ${stats.size} ${stats.mtimeMs}`;
  } catch {
    return undefined;
  }
}

/** The files that a child process starts from, as they were when this module was loaded. */
const ownFiles = [...(isSingleExecutable() ? [] : process.argv.slice(1, 2)), process.execPath].map((path) => ({
  path,
  stamp: stampOf(path),
}));

/** The codes of a start that failed for lack of processes, memory or file descriptors. */
const shortages: ReadonlySet<string> = new Set(['EAGAIN', 'ENOMEM', 'EMFILE', 'ENFILE']);

/**
 * Explains why a child process of this `lic` gave no answer, if the cause may lie outside the child.
 *
 * @param subject The child, at the start of a sentence.
 * @param startError The system's error, if it did not start the child.
 */
export function childFailure(subject: string, startError?: unknown): string | undefined {
  const code = startError === undefined ? undefined : errorCode(startError);
  const isChanged = ownFiles.some(({ path, stamp }) => (stampOf(path) ?? stamp) !== stamp);
  // The message names no path, since a hosted customer may read it.
  if (isChanged && !shortages.has(code ?? ''))
    return `${subject} failed, and lic or its Node was removed or replaced after this server started. The server needs a restart.`;
  return code === undefined ? undefined : `${subject} can't be started (${code}).`;
}
