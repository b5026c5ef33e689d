import { errorCode, type FileSystem } from '@lic/interfaces';
import { replaceAtomically } from '@lic/runtime/internal/files';
import { writeAll } from './record-file.ts';

/** Reads a file whole; undefined if it is missing. */
export async function readSmallFile(fileSystem: FileSystem, path: string): Promise<string | undefined> {
  const file = await fileSystem.open(path, 'read').catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw error;
  });
  if (file === undefined) return undefined;
  try {
    const bytes = new Uint8Array(await file.sizeBytes());
    for (let at = 0; at < bytes.length; ) {
      const count = await file.read(bytes.subarray(at), bytes.length - at, at);
      if (count === 0) break;
      at += count;
    }
    return new TextDecoder().decode(bytes);
  } finally {
    await file.close();
  }
}

/** Replaces a file as a whole, durably. */
export async function replaceSmallFile(
  fileSystem: FileSystem,
  directory: string,
  { name, text }: { readonly name: string; readonly text: string },
): Promise<void> {
  const path = `${directory}/${name}`;
  await fileSystem.makeFolder(directory);
  await replaceAtomically(fileSystem, { directory, path, draft: `${path}.tmp`, reusesDraft: true }, (file) =>
    writeAll(file, new TextEncoder().encode(text), 0),
  );
}
