import type { LogEntry, LogWrite, SnapshotMeta, StoreContents, Vote } from '@lic/interfaces';
import type { SeededRandom } from '@lic/testkit';

/** A model of the `LogStore` contract: the expected contents of a log. It keeps entries before the newest snapshot. */
export interface LogModel {
  readonly vote: Vote;
  readonly baseIndex: number;
  readonly entries: readonly LogEntry[];
}

/** A new log. */
export const emptyLog: LogModel = { vote: { term: 0, votedFor: null }, baseIndex: 0, entries: [] };

/** The index of the last entry. */
export function lastIndexOf({ baseIndex, entries }: LogModel): number {
  return baseIndex + entries.length;
}

/** The log after a write. */
export function written(model: LogModel, { vote, entries = [] }: LogWrite): LogModel {
  const first = entries[0]?.index ?? lastIndexOf(model) + 1;
  return {
    vote: vote ?? model.vote,
    baseIndex: model.baseIndex,
    entries: [...model.entries.slice(0, first - model.baseIndex - 1), ...entries],
  };
}

/** One line that identifies an entry. */
export function entryLine({ index, term, kind, data }: LogEntry): string {
  return `${index}@${term}${kind[0]}${data.byteLength}:${data[0] ?? '-'}:${data.at(-1) ?? '-'}`;
}

/** The vote and the entries after the snapshot, in one line. Older entries may or may not be there. */
export function logLine({ vote, entries }: Pick<StoreContents, 'vote' | 'entries'>, afterIndex: number): string {
  const list = entries.filter(({ index }) => index > afterIndex).map(entryLine);
  return `${vote.term}/${vote.votedFor} ${list.join(' ')}`;
}

/** A write that consensus could make. It never goes below the newest snapshot. */
export function generateWrite(random: SeededRandom, model: LogModel, snapshotIndex: number): LogWrite {
  const last = lastIndexOf(model);
  const term = Math.max(1, model.vote.term);
  const vote = random.chance(0.3)
    ? { term: term + random.between(1, 2), votedFor: random.chance(0.5) ? 'ed25519:abc' : null }
    : undefined;
  if (vote !== undefined && random.chance(0.3)) return { vote };
  const lowest = Math.min(Math.max(snapshotIndex, model.baseIndex) + 1, last + 1);
  const first = random.chance(0.15) ? random.between(lowest, last + 1) : last + 1;
  const entries = Array.from({ length: random.between(1, 4) }, (_, at): LogEntry => {
    const bytes = random.chance(0.04) ? random.between(1_000, 20_000) : random.between(0, 200);
    const data = new Uint8Array(bytes).fill(random.between(0, 255));
    return { index: first + at, term, kind: random.pick(['command', 'command', 'noop', 'config']), data };
  });
  return vote === undefined ? { entries } : { vote, entries };
}

/** A snapshot's bytes, derived from its index and term. */
export function snapshotBytes({ index, term }: SnapshotMeta): Uint8Array {
  return new Uint8Array((index * 397 + term * 31) % 3_000).fill((index + term) & 0xff);
}

/** Those bytes in a few chunks. */
export async function* snapshotChunks(meta: SnapshotMeta): AsyncGenerator<Uint8Array> {
  const bytes = snapshotBytes(meta);
  for (let at = 0; at < bytes.byteLength; at += 1_000) {
    await Promise.resolve();
    yield bytes.subarray(at, at + 1_000);
  }
}
