import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { FileSystem } from '@lic/interfaces';
import { closeQuietly, readFully } from '@lic/replication/internal';
import type { StoredItem } from '../copy/storage-place.ts';
import { endOf } from '../customer-log.ts';
import { readLog } from './file-log.ts';
import { unlessMissing } from './files.ts';
import { customerLayoutOf, labelsIn, layoutOf } from './layout.ts';
import type { LogFile } from './log-format.ts';

/** How often a customer is read before its log counts as damaged, or as too busy for an exact copy. */
const attemptsMax = 10;
/** Customers whose logs are read at a time. */
const parallelReads = 8;
const pieceBytes = 262_144;

/** A customer at one instant. Usage files grow at their ends, so their sizes stand for their contents. */
interface Instant {
  readonly label: string;
  readonly log: LogFile | undefined;
  readonly usageSizes: ReadonlyMap<string, number>;
}

/** Reads a storage's directory, which may be in use. Each customer's items are what a crash would have left. */
export async function* readItems(fileSystem: FileSystem, root: string): AsyncGenerator<StoredItem> {
  const labels: string[] = [];
  for await (const label of labelsIn(fileSystem, root)) labels.push(label);
  while (labels.length > 0) {
    const instants = labels.splice(0, parallelReads).map((label) => readInstant(fileSystem, root, label));
    for (const { label, log, usageSizes } of await Promise.all(instants)) {
      const layout = customerLayoutOf(root, label);
      if (log !== undefined) yield* logItemsOf(label, log);
      // The documents follow the log, so that the stored license is not older than the active one.
      yield* readDocuments(layout.documents, label);
      for (const [name, size] of usageSizes)
        for await (const piece of readPieces(fileSystem, join(layout.usage, name), size))
          yield { kind: 'usage', label, name, ...piece };
    }
  }
  // The process's mark of time is read last, so that it is not older than any customer's log.
  yield* readDocuments(layoutOf(root).documents, null);
}

/**
 * A server writes the usage record again from the entries after its snapshot. So the record has to end between the
 * log's snapshot and its last entry, which holds if no snapshot is written while the sizes are read.
 */
async function readInstant(fileSystem: FileSystem, root: string, label: string): Promise<Instant> {
  const layout = customerLayoutOf(root, label);
  let log = await readLog({ fileSystem, path: layout.log });
  for (let attempt = 1; ; attempt++) {
    const usageSizes = await readSizes(layout.usage);
    // A record that is ahead of the log loses nothing, while one that is behind its snapshot would have a gap.
    if (attempt === attemptsMax) return { label, log, usageSizes };
    const snapshotIndex = log?.contents.snapshot?.index;
    log = await readLog({ fileSystem, path: layout.log });
    // A log that is read during a write may look damaged.
    const isWhole = log === undefined || log.damageOffset === null;
    if (isWhole && log?.contents.snapshot?.index === snapshotIndex) return { label, log, usageSizes };
  }
}

function* logItemsOf(label: string, { record, contents, damageOffset }: LogFile): Generator<StoredItem> {
  if (damageOffset !== null) yield { kind: 'damage', label };
  // The record alone may say that an empty log can open immediately.
  const isAllLost = damageOffset !== null && endOf(contents).index === 0;
  if (record !== undefined && !isAllLost) yield { kind: 'log', label, record, contents };
}

async function* readDocuments(directory: string, label: string | null): AsyncGenerator<StoredItem> {
  for (const name of await filesIn(directory)) {
    const contents = await unlessMissing(readFile(join(directory, name)));
    if (contents !== undefined) yield { kind: 'document', label, name, contents };
  }
}

async function readSizes(directory: string): Promise<Map<string, number>> {
  const sizes = new Map<string, number>();
  for (const name of await filesIn(directory)) {
    const stats = await unlessMissing(stat(join(directory, name)));
    if (stats !== undefined) sizes.set(name, stats.size);
  }
  return sizes;
}

/** A server that starts meanwhile may cut a torn line off, or remove a file that has nothing else. */
async function* readPieces(fileSystem: FileSystem, path: string, size: number) {
  const file = await unlessMissing(fileSystem.open(path, 'read'));
  if (file === undefined) return;
  try {
    for (let position = 0; position === 0 || position < size; position += pieceBytes) {
      const buffer = new Uint8Array(Math.min(pieceBytes, size - position));
      const length = await readFully(file, buffer, buffer.length, position);
      if (position === 0 || length > 0) yield { position, bytes: buffer.subarray(0, length) };
      if (length < pieceBytes) return;
    }
  } finally {
    await closeQuietly(file);
  }
}

async function filesIn(directory: string): Promise<string[]> {
  const entries = (await unlessMissing(readdir(directory, { withFileTypes: true }))) ?? [];
  return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
}
