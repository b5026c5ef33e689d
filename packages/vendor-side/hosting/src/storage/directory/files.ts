import { basename, dirname, join } from 'node:path';
import { errorCode, type FileSystem } from '@lic/interfaces';
import { closeQuietly, readFully, writeFully } from '@lic/replication/internal';
import { replaceAtomically } from '@lic/runtime/internal/files';

/** The result of a call on a file or directory, or undefined if that does not exist. */
export async function unlessMissing<Value>(call: Promise<Value>): Promise<Value | undefined> {
  try {
    return await call;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw error;
  }
}

/** Reads a whole file. Undefined if there is none. */
export async function readFile(fileSystem: FileSystem, path: string): Promise<Uint8Array | undefined> {
  const file = await unlessMissing(fileSystem.open(path, 'read'));
  if (file === undefined) return undefined;
  try {
    const bytes = new Uint8Array(await file.sizeBytes());
    return bytes.subarray(0, await readFully(file, bytes, bytes.length, 0));
  } finally {
    await closeQuietly(file);
  }
}

/** Creates or replaces a file atomically and durably, with its directory. Calls for one path must not overlap. */
export async function replaceFile(fileSystem: FileSystem, path: string, bytes: Uint8Array): Promise<void> {
  const directory = dirname(path);
  const draft = join(directory, `.${basename(path)}.tmp`);
  await fileSystem.makeFolder(directory);
  await replaceAtomically(fileSystem, { path, draft, directory }, (file) => writeFully(file, bytes, bytes.length, 0));
}
