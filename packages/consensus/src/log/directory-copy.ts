import { join } from 'node:path';
import { closeQuietly, type FileSystem, type OpenFile, readFully, writeFully } from './file-system.ts';

const chunkBytes = 1_024 * 1_024;

/** Copies files into another directory, durably. May be repeated after a failure. Throws the file system's errors. */
export async function copyFiles(
  fileSystem: FileSystem,
  names: readonly string[],
  { from, to }: { readonly from: string; readonly to: string },
): Promise<void> {
  await fileSystem.makeFolder(to);
  for (const name of names) {
    const source = await fileSystem.open(join(from, name), 'read');
    let target: OpenFile | undefined;
    try {
      target = await fileSystem.open(join(to, name), 'replace');
      await copyBytes(source, target);
      await target.sync();
    } finally {
      await closeQuietly(source);
      if (target !== undefined) await closeQuietly(target);
    }
  }
  await fileSystem.syncFolder(to);
}

async function copyBytes(source: OpenFile, target: OpenFile): Promise<void> {
  const chunk = new Uint8Array(Math.min(chunkBytes, await source.sizeBytes()));
  for (let position = 0; ; ) {
    const count = await readFully(source, chunk, chunk.byteLength, position);
    if (count === 0) return;
    await writeFully(target, chunk, count, position);
    position += count;
  }
}
