import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { errorCode, type FileSystem, type StoreDamage } from '@lic/interfaces';
import { isUnreadable, readFully, writeFully } from '@lic/replication/internal';
import { replaceAtomically } from '@lic/runtime/internal/files';
import { storeVersion } from './store-errors.ts';

/** The small records beside the log: the server's own metadata, and the history of the compacted entries. */
export type RecordKind = 'owner' | 'history';

/** The maximum size of an owner or history record. */
export const recordFileBytesMax = 64 * 1_024;

/**
 * The file's first bytes: `lic-own` and a line feed. They are followed by the version, a CRC of the rest, the length
 * and the record.
 */
const magic = Uint8Array.of(0x6c, 0x69, 0x63, 0x2d, 0x6f, 0x77, 0x6e, 0x0a);
const headerBytes = 20;
const version = 1;

/** Reads a record. It is undefined if there is none, or if it is damaged. Throws `STORE_VERSION`. */
export async function readRecordFile(
  fileSystem: FileSystem,
  directory: string,
  kind: RecordKind,
): Promise<{ readonly record: Uint8Array | undefined; readonly damage: StoreDamage | undefined }> {
  const name = `${kind}.rec`;
  let bytes: Uint8Array<ArrayBuffer>;
  let count: number;
  try {
    const file = await fileSystem.open(join(directory, name), 'read');
    try {
      bytes = new Uint8Array(headerBytes + recordFileBytesMax);
      count = await readFully(file, bytes, bytes.byteLength, 0);
    } finally {
      await file.close();
    }
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return { record: undefined, damage: undefined };
    if (isUnreadable(error)) {
      const damage = { file: name, offset: error.offset, what: `It can't be read: ${error.message}.` };
      return { record: undefined, damage };
    }
    throw error;
  }
  const view = new DataView(bytes.buffer);
  const length = view.getUint32(16, true);
  const isWhole =
    count >= headerBytes &&
    magic.every((byte, offset) => bytes[offset] === byte) &&
    count === headerBytes + length &&
    crc32(bytes.subarray(16, count)) === view.getUint32(12, true);
  if (!isWhole)
    return { record: undefined, damage: { file: name, offset: 0, what: `The ${kind}'s record is invalid.` } };
  const found = view.getUint32(8, true);
  if (found !== version) throw storeVersion(join(directory, name), found, version);
  return { record: bytes.slice(headerBytes, count), damage: undefined };
}

/** Replaces a record atomically and durably. */
export async function writeRecordFile(
  fileSystem: FileSystem,
  directory: string,
  { kind, record }: { readonly kind: RecordKind; readonly record: Uint8Array },
): Promise<void> {
  const bytes = new Uint8Array(headerBytes + record.byteLength);
  const view = new DataView(bytes.buffer);
  bytes.set(magic);
  view.setUint32(8, version, true);
  view.setUint32(16, record.byteLength, true);
  bytes.set(record, headerBytes);
  view.setUint32(12, crc32(bytes.subarray(16)), true);
  const names = { directory, path: join(directory, `${kind}.rec`), draft: join(directory, `${kind}.tmp`) };
  await replaceAtomically(fileSystem, names, (file) => writeFully(file, bytes, bytes.byteLength, 0));
}
