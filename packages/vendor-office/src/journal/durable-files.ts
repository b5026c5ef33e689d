import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorCode, type Runtime, retryWhileBusy } from '@lic/interfaces';
import { workName } from './layout.ts';

/** An error handler that returns `value` for a missing file, and throws any other error. */
export function ifMissing<Value>(value: Value): (error: unknown) => Value {
  return (error) => {
    if (errorCode(error) === 'ENOENT') return value;
    throw error;
  };
}

/** Writes a file whose contents and name survive a power cut. */
export async function writeDurably(path: string, contents: string | Uint8Array, mode?: number): Promise<void> {
  const file = await open(path, 'w', mode);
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
  const created = await mkdir(dirname(to), { recursive: true });
  if (created !== undefined) await syncDirectory(dirname(created));
  await retryWhileBusy(to, () => rename(from, to), { runtime, platform: process.platform });
  await syncDirectory(dirname(to));
}

/** Replaces a file below an office atomically with one line of text. The caller holds the office's lock. */
export async function replaceDurably(
  { path, runtime }: { readonly path: string; readonly runtime: Runtime },
  { file, text, mode }: { readonly file: string; readonly text: string; readonly mode?: number },
): Promise<void> {
  const draft = join(path, workName, 'draft');
  await rm(draft, { force: true });
  await writeDurably(draft, `${text}\n`, mode);
  await moveDurably(draft, join(path, file), runtime);
}

/** Makes a directory's entries durable. Windows can't open a directory, and needs no such sync. */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
