import { createHash } from 'node:crypto';
import { type ConfiguredMember, errorMessage, LicError, type StateMachine } from '@lic/interfaces';
import type { Gateway } from '../gateway/gateway.ts';
import { createdAt, type Operation, put, read, remove, transact } from '../gateway/transaction.ts';
import { firstIndexIn, type Keys } from '../keys.ts';

/** Size of one chunk in bytes: far below etcd's limit for a request, so that appends are not delayed. */
const chunkBytes = 512 * 1024;
const chunksPerRead = 4;

/** Describes a snapshot in etcd. */
export interface SnapshotRecord {
  /** The last entry that it includes, which ended a batch. */
  readonly index: number;
  /** The first entry of that batch. The batch stays in the log, so that the next one has a predecessor. */
  readonly batch: number;
  /** The members in effect at `index`. */
  readonly members: readonly ConfiguredMember[];
  /** The key prefix of its chunks. */
  readonly name: string;
  readonly chunks: number;
  readonly bytes: number;
  /** SHA-256 of all bytes, in hexadecimal. */
  readonly sha256: string;
}

export function snapshotRecordIn(value: Buffer): SnapshotRecord {
  return JSON.parse(value.toString()) as SnapshotRecord;
}

/** Where snapshots are kept. */
export interface SnapshotPlace {
  readonly gateway: Gateway;
  readonly keys: Keys;
  readonly signal: AbortSignal;
}

/**
 * Replaces the state machine by a snapshot. Throws `SNAPSHOT_UNUSABLE` if it is invalid, and other errors if it can't
 * be read now. The state machine is unchanged then.
 */
export async function restoreSnapshot<Result>(
  place: SnapshotPlace,
  machine: StateMachine<Result>,
  record: SnapshotRecord,
  revision: number,
): Promise<void> {
  let unread: Error | undefined;
  const chunks = async function* () {
    try {
      yield* readSnapshot(place, record, revision);
    } catch (error) {
      if (error instanceof Error) unread = error;
      throw error;
    }
  };
  try {
    await machine.restore(chunks());
  } catch (error) {
    throw unread ?? unusable(record, errorMessage(error), error);
  }
}

/**
 * Yields the chunks as of `revision`, since a newer snapshot may replace them meanwhile. The last one comes after the
 * hash of all was checked.
 */
export async function* readSnapshot(
  place: SnapshotPlace,
  record: SnapshotRecord,
  revision: number,
): AsyncGenerator<Uint8Array> {
  const { gateway, keys, signal } = place;
  const hash = createHash('sha256');
  let held: Buffer | undefined;
  for (let at = 0; at < record.chunks; at += chunksPerRead) {
    const end =
      at + chunksPerRead >= record.chunks ? keys.chunks(record.name).end : keys.chunk(record.name, at + chunksPerRead);
    const success = [read(keys.chunk(record.name, at), { end, revision })];
    const { reads } = await transact(gateway, { compare: [], success }, { signal });
    for (const { value } of reads[0]?.found ?? []) {
      if (held !== undefined) yield held;
      hash.update(value);
      held = value;
    }
  }
  const sha256 = hash.digest('hex');
  if (sha256 !== record.sha256) throw unusable(record, `its SHA-256 is ${sha256}, not ${record.sha256}`);
  if (held !== undefined) yield held;
}

export interface SnapshotWrite extends Pick<SnapshotRecord, 'index' | 'batch' | 'members' | 'name'> {
  /** The server's term. Every transaction compares it. */
  readonly term: number;
  readonly state: AsyncIterable<Uint8Array>;
  /** Entries before the snapshot that stay in the log. */
  readonly keepEntries: number;
}

/**
 * Writes a snapshot, makes it the newest, then deletes older ones and the entries that it includes. Returns its size in
 * bytes.
 */
export async function writeSnapshot(place: SnapshotPlace, write: SnapshotWrite): Promise<number> {
  const { gateway, keys, signal } = place;
  const { index, batch, members, name, term, state, keepEntries } = write;
  const guarded = async (success: Parameters<typeof transact>[1]['success']) => {
    const outcome = await transact(gateway, { compare: [createdAt(keys.holder, term)], success }, { signal });
    if (!outcome.succeeded) throw new LicError('NOT_IN_CONTROL', `Term ${term} is over.`, { retryable: true });
    return outcome;
  };
  const written = await writeChunks(keys, name, state, guarded);
  await guarded(makeNewest(keys, { index, batch, members, ...written }));
  // The batch with the first entry to keep stays, and all after it.
  const kept = Math.min(Math.max(index - keepEntries, 0) + 1, batch);
  const { reads } = await guarded([
    read(keys.log.from, { end: keys.batch(kept + 1), limit: 1, descending: true, keysOnly: true }),
  ]);
  const boundary = reads[0]?.found[0];
  if (boundary !== undefined) await guarded([remove(keys.log.from, keys.batch(firstIndexIn(boundary.key)))]);
  return written.bytes;
}

/** Writes a state under `name`, one chunk in each call of `write`. */
export async function writeChunks(
  keys: Keys,
  name: string,
  state: AsyncIterable<Uint8Array>,
  write: (operations: readonly Operation[]) => Promise<unknown>,
): Promise<Pick<SnapshotRecord, 'name' | 'chunks' | 'bytes' | 'sha256'>> {
  const hash = createHash('sha256');
  let chunks = 0;
  let bytes = 0;
  for await (const chunk of inPieces(state)) {
    hash.update(chunk);
    await write([put(keys.chunk(name, chunks), chunk)]);
    chunks += 1;
    bytes += chunk.length;
  }
  return { name, chunks, bytes, sha256: hash.digest('hex') };
}

/** The operations that make a snapshot the newest, and delete the chunks of all others. */
export function makeNewest(keys: Keys, record: SnapshotRecord): readonly Operation[] {
  const all = keys.chunks();
  const own = keys.chunks(record.name);
  return [put(keys.snapshot, JSON.stringify(record)), remove(all.from, own.from), remove(own.end, all.end)];
}

/** Joins small chunks. */
async function* inPieces(state: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of state) {
    parts.push(chunk);
    bytes += chunk.length;
    if (bytes < chunkBytes) continue;
    yield Buffer.concat(parts);
    parts = [];
    bytes = 0;
  }
  if (bytes > 0) yield Buffer.concat(parts);
}

function unusable({ index }: SnapshotRecord, why: string, cause?: unknown): LicError {
  return new LicError('SNAPSHOT_UNUSABLE', `The snapshot at entry ${index} in etcd can't be restored: ${why}.`, {
    cause,
  });
}
