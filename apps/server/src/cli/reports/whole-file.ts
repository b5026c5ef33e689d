import { writeOut } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { replaceFileWith } from '@lic/runtime/internal/files';

/** The file contains user names, so it is not world-readable. */
const fileMode = 0o640;

/**
 * Runs `work`, which writes to a file. The file gets its name only once it is complete. Without a path, `work` writes
 * to standard output.
 *
 * @throws A usage error if the file can't be written.
 */
export async function writeWhole<Value>(
  path: string | undefined,
  work: (write: (text: string) => Promise<void>) => Promise<Value>,
): Promise<Value> {
  if (path === undefined) return work(async (text) => writeOut(text));
  const failed = (error: unknown): never => {
    throw usageError(`${path} can't be written: ${errorMessage(error)}`);
  };
  let hasWorkFailed = false;
  // The user may be allowed to write into the directory, but not to read it.
  return replaceFileWith(path, { runtime, mode: fileMode, syncsDirectory: false }, async (file) => {
    try {
      return await work((text) => file.appendFile(text).catch(failed));
    } catch (error) {
      hasWorkFailed = true;
      throw error;
    }
  }).catch((error: unknown) => {
    if (hasWorkFailed) throw error;
    return failed(error);
  });
}

/** Writes the pages of a CSV table. Only a file keeps the byte order mark, which Excel needs to recognise UTF-8. */
export function writeCsv(
  path: string | undefined,
  read: (after: string | undefined) => Promise<{ readonly csv: string; readonly next?: string | undefined }>,
): Promise<void> {
  return writeWhole(path, async (write) => {
    let after: string | undefined;
    do {
      const { csv, next } = await read(after);
      await write(path === undefined ? csv.replace(/^\uFEFF/, '') : csv);
      after = next;
    } while (after !== undefined);
  });
}
