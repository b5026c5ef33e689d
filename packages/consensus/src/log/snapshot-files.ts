import { createHash, type Hash } from 'node:crypto';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { FileSystem, OpenFile, SnapshotMeta } from '@lic/interfaces';
import { DiskError, getInteger, isUnreadable, putInteger, readFully, writeFully } from '@lic/replication/internal';
import { replaceAtomically } from '@lic/runtime/internal/files';
import { storeVersion } from './store-errors.ts';

const chunkBytesMax = 256 * 1_024;
/**
 * A snapshot is synced each time this many bytes are written. Otherwise the log's syncs would wait for all its dirty
 * pages.
 */
const unsyncedBytesMax = 128 * 1_024;
const version = 1;
const temporaryName = 'snapshot.tmp';
const namePattern = /^snapshot-(\d{16})-(\d{16})\.snap$/;
/**
 * The first bytes of a snapshot file: `lic-snap`. They are followed by the version, the header's CRC (computed with
 * that field zero), the index, the term, the configuration's length and the configuration.
 */
const magic = Uint8Array.of(0x6c, 0x69, 0x63, 0x2d, 0x73, 0x6e, 0x61, 0x70);
const at = { version: 8, crc: 12, index: 16, term: 24, configBytes: 32, config: 36 } as const;
/** The size of the trailer: the body's length in 8 bytes, and the SHA-256 of everything before the hash. */
const trailerBytes = 40;
const configBytesMax = 1_024 * 1_024;

/** A snapshot file, by its name. */
export interface SnapshotName {
  readonly name: string;
  readonly index: number;
  readonly term: number;
}

/** A snapshot whose hash is correct. The caller closes `file`. */
export interface VerifiedSnapshot {
  readonly meta: SnapshotMeta;
  readonly file: OpenFile;
  readonly bodyOffset: number;
  readonly bodyBytes: number;
}

/** The snapshots among the names in a directory, newest first. */
export function snapshotNames(names: readonly string[]): SnapshotName[] {
  const found = names.flatMap((name) => {
    const match = namePattern.exec(name);
    return match === null ? [] : [{ name, index: Number(match[1]), term: Number(match[2]) }];
  });
  return found.sort((a, b) => b.index - a.index);
}

/** Saves a snapshot durably and atomically. Throws what the file system or `chunks` threw. */
export async function writeSnapshotFile(
  fileSystem: FileSystem,
  directory: string,
  meta: SnapshotMeta,
  chunks: AsyncIterable<Uint8Array>,
): Promise<SnapshotName> {
  const { index, term } = meta;
  const [indexText, termText] = [index, term].map((value) => String(value).padStart(16, '0'));
  const name = `snapshot-${indexText}-${termText}.snap`;
  const path = join(directory, name);
  const draft = join(directory, temporaryName);
  await replaceAtomically(fileSystem, { path, draft, directory: undefined }, async (file) => {
    const hash = createHash('sha256');
    let offset = 0;
    let syncedTo = 0;
    const add = async (bytes: Uint8Array): Promise<void> => {
      hash.update(bytes);
      await writeFully(file, bytes, bytes.byteLength, offset);
      offset += bytes.byteLength;
      if (offset - syncedTo < unsyncedBytesMax) return;
      await file.sync();
      syncedTo = offset;
    };
    const header = encodeHeader(meta);
    await add(header);
    for await (const chunk of chunks) await add(chunk);
    const trailer = new Uint8Array(trailerBytes);
    putInteger(new DataView(trailer.buffer), 0, offset - header.byteLength);
    hash.update(trailer.subarray(0, 8));
    trailer.set(hash.digest(), 8);
    await writeFully(file, trailer, trailerBytes, offset);
  });
  try {
    await fileSystem.syncFolder(directory);
  } catch (error) {
    // It is unknown whether the rename is durable. If it is, the file is complete and the next opening may use it.
    await fileSystem.remove(path).catch(() => {});
    throw error;
  }
  return { name, index, term };
}

/**
 * Opens a snapshot and checks all of it. Returns undefined if a byte changed or can't be read. Throws `STORE_VERSION`.
 */
export async function verifySnapshotFile(
  fileSystem: FileSystem,
  directory: string,
  { name, index, term }: SnapshotName,
): Promise<VerifiedSnapshot | undefined> {
  const file = await fileSystem.open(join(directory, name), 'read');
  let isValid = false;
  try {
    const sizeBytes = await file.sizeBytes();
    const start = new Uint8Array(Math.min(at.config + configBytesMax, sizeBytes));
    await readFully(file, start, start.byteLength, 0);
    const decoded = decodeHeader(start);
    if (decoded === undefined) return undefined;
    if (decoded.version !== version) throw storeVersion(join(directory, name), decoded.version, version);
    const { meta, headerBytes } = decoded;
    const bodyBytes = sizeBytes - headerBytes - trailerBytes;
    if (meta.index !== index || meta.term !== term || bodyBytes < 0) return undefined;
    const hash = createHash('sha256');
    await hashInto(hash, file, headerBytes + bodyBytes);
    const trailer = new Uint8Array(trailerBytes);
    await readFully(file, trailer, trailerBytes, headerBytes + bodyBytes);
    hash.update(trailer.subarray(0, 8));
    isValid = getInteger(new DataView(trailer.buffer), 0) === bodyBytes && hash.digest().equals(trailer.subarray(8));
    return isValid ? { meta, file, bodyOffset: headerBytes, bodyBytes } : undefined;
  } catch (error) {
    if (isUnreadable(error)) return undefined;
    throw error;
  } finally {
    if (!isValid) await file.close();
  }
}

/** Hashes the first bytes of a file. Uses one buffer, since the system clears the memory of each new one. */
async function hashInto(hash: Hash, file: OpenFile, lengthBytes: number): Promise<void> {
  const part = new Uint8Array(Math.min(chunkBytesMax, lengthBytes));
  for (let done = 0; done < lengthBytes; done += part.byteLength) {
    const bytes = part.subarray(0, lengthBytes - done);
    await readPart(file, bytes, done);
    hash.update(bytes);
  }
}

/** Reads from `offset` in chunks of at most 256 KiB, each in its own buffer. */
export async function* readParts(file: OpenFile, offset: number, lengthBytes: number): AsyncGenerator<Uint8Array> {
  for (let done = 0; done < lengthBytes; done += chunkBytesMax) {
    const part = new Uint8Array(Math.min(chunkBytesMax, lengthBytes - done));
    await readPart(file, part, offset + done);
    yield part;
  }
}

async function readPart(file: OpenFile, into: Uint8Array, offset: number): Promise<void> {
  const count = await readFully(file, into, into.byteLength, offset);
  if (count < into.byteLength) throw new DiskError('EIO', 'A snapshot was truncated while it was being read.');
}

function encodeHeader({ index, term, config }: SnapshotMeta): Uint8Array {
  const header = new Uint8Array(at.config + config.byteLength);
  const view = new DataView(header.buffer);
  header.set(magic);
  view.setUint32(at.version, version, true);
  putInteger(view, at.index, index);
  putInteger(view, at.term, term);
  view.setUint32(at.configBytes, config.byteLength, true);
  header.set(config, at.config);
  view.setUint32(at.crc, crc32(header), true);
  return header;
}

function decodeHeader(
  bytes: Uint8Array,
): { readonly meta: SnapshotMeta; readonly version: number; readonly headerBytes: number } | undefined {
  if (bytes.byteLength < at.config || !magic.every((byte, offset) => bytes[offset] === byte)) return undefined;
  const view = new DataView(bytes.buffer);
  const headerBytes = at.config + view.getUint32(at.configBytes, true);
  if (headerBytes > bytes.byteLength) return undefined;
  const crc = view.getUint32(at.crc, true);
  view.setUint32(at.crc, 0, true);
  if (crc32(bytes.subarray(0, headerBytes)) !== crc) return undefined;
  const meta = {
    index: getInteger(view, at.index),
    term: getInteger(view, at.term),
    config: bytes.slice(at.config, headerBytes),
  };
  return { meta, version: view.getUint32(at.version, true), headerBytes };
}

/**
 * Reads a snapshot file from memory, for tools that inspect a log. Returns undefined if it is damaged.
 */
export function inspectSnapshot(
  bytes: Uint8Array,
): { readonly meta: SnapshotMeta; readonly state: Uint8Array } | undefined {
  // Decoding changes the bytes, hence a copy. `slice` of a Node buffer would share its memory.
  const decoded = decodeHeader(new Uint8Array(bytes));
  if (decoded === undefined || bytes.byteLength < decoded.headerBytes + trailerBytes) return undefined;
  const hashedBytes = bytes.byteLength - trailerBytes + 8;
  const hash = createHash('sha256').update(bytes.subarray(0, hashedBytes)).digest();
  if (!hash.equals(bytes.subarray(hashedBytes))) return undefined;
  return { meta: decoded.meta, state: new Uint8Array(bytes.subarray(decoded.headerBytes, hashedBytes - 8)) };
}
