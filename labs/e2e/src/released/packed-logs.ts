import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress } from 'node:zlib';

/** Packs the log segments in a directory and below it: files of 16 MiB, nearly all of which are zeros. */
export const packLogs = (directory: string): Promise<void> =>
  replaceAll(directory, '.seg', async (path, bytes) => {
    await writeFile(`${path}.br`, await promisify(brotliCompress)(bytes));
  });

/** Undoes {@link packLogs}. */
export const unpackLogs = (directory: string): Promise<void> =>
  replaceAll(directory, '.seg.br', async (path, bytes) => {
    await writeFile(path.slice(0, -'.br'.length), await promisify(brotliDecompress)(bytes), { mode: 0o600 });
  });

async function replaceAll(
  directory: string,
  ending: string,
  replace: (path: string, bytes: Buffer) => Promise<void>,
): Promise<void> {
  for (const name of await readdir(directory, { recursive: true })) {
    if (!name.endsWith(ending)) continue;
    const path = join(directory, name);
    await replace(path, await readFile(path));
    await rm(path);
  }
}
