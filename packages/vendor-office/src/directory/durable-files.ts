import { mkdir, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorCode, type Runtime } from '@lic/interfaces';
import { moveFile, replaceFileWith, syncDirectory } from '@lic/runtime/internal';
import { workName } from './layout.ts';

/** An office's directory, with the runtime for its files. */
export interface Location {
  readonly path: string;
  readonly runtime: Runtime;
}

/** An error handler that returns `value` for a missing file, and throws any other error. */
export function ifMissing<Value>(value: Value): (error: unknown) => Value {
  return (error) => {
    if (errorCode(error) === 'ENOENT') return value;
    throw error;
  };
}

/** Writes a file whose contents and name survive a power cut. */
export async function writeDurably(path: string, contents: string | Uint8Array): Promise<void> {
  const file = await open(path, 'w');
  try {
    await file.writeFile(contents);
    await file.sync();
  } finally {
    await file.close();
  }
  await syncDirectory(dirname(path));
}

/** Replaces a file atomically, and creates its directory if that is missing. */
export async function moveDurably(from: string, to: string, runtime: Runtime): Promise<void> {
  await makeDirectoryOf(to);
  await moveFile(from, to, runtime);
  await syncDirectory(dirname(to));
}

/** Replaces a file below an office atomically. The caller holds the office's lock. */
export async function replaceDurably(
  { path, runtime }: Location,
  file: string,
  contents: string | Uint8Array,
): Promise<void> {
  const target = join(path, file);
  await makeDirectoryOf(target);
  await replaceFileWith(target, { runtime, draft: join(path, workName, 'draft') }, (draft) =>
    draft.writeFile(contents),
  );
}

async function makeDirectoryOf(path: string): Promise<void> {
  const created = await mkdir(dirname(path), { recursive: true });
  if (created !== undefined) await syncDirectory(dirname(created));
}
