import { readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompressSync, constants } from 'node:zlib';

const blockBytes = 256 * 1_024;
const zeroBlock = Buffer.alloc(blockBytes);
/** The highest quality takes seconds for each segment. */
const packing = { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } };

/** Packs the log segments in a directory and below it: files of 16 MiB, nearly all of which are zeros. */
export const packLogs = (directory: string): Promise<void> =>
  replaceAll(directory, '.seg', async (path, bytes) => {
    await writeFile(`${path}.br`, await promisify(brotliCompress)(bytes, packing));
  });

/** Undoes {@link packLogs}. */
export const unpackLogs = (directory: string): Promise<void> =>
  replaceAll(directory, '.seg.br', async (path, bytes) => {
    const segment = brotliDecompressSync(bytes, { chunkSize: blockBytes });
    const target = path.slice(0, -'.br'.length);
    // The file system supplies the zeros at the end, which is far cheaper than writing them.
    await writeFile(target, withoutZeroBlocks(segment), { mode: 0o600 });
    await truncate(target, segment.length);
  });

function withoutZeroBlocks(bytes: Buffer): Buffer {
  let end = bytes.length;
  while (end >= blockBytes && zeroBlock.equals(bytes.subarray(end - blockBytes, end))) end -= blockBytes;
  return bytes.subarray(0, end);
}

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
