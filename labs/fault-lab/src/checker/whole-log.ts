import { readFileSync } from 'node:fs';
import { inspectSegment } from '@lic/consensus/internal';
import type { LogEntry } from '@lic/interfaces';

/** The consecutive entries of one segment file. */
export interface Piece {
  readonly server: string;
  /** The segment's number. */
  readonly number: number;
  /** The entry before the first. Its term is 0 if it is not known. */
  readonly baseIndex: number;
  readonly baseTerm: number;
  readonly entries: readonly LogEntry[];
}

/** Reads a segment file; undefined if it has no entry. */
export function readPiece(server: string, path: string): Piece | undefined {
  const segment = inspectSegment(readFileSync(path));
  if (segment === undefined) return undefined;
  const { number, baseIndex, baseTerm } = segment;
  const entries: LogEntry[] = [];
  for (const { data, ...entry } of segment.entries) {
    // An entry with a repeated index replaces the earlier one and all after it.
    const [first] = entries;
    if (first !== undefined) entries.length = Math.max(0, Math.min(entries.length, entry.index - first.index));
    // A copy, so that the rest of the file can be freed.
    entries.push({ ...entry, data: data.slice() });
  }
  const [first] = entries;
  if (first === undefined) return undefined;
  const isNext = first.index === baseIndex + 1;
  return { server, number, baseIndex: first.index - 1, baseTerm: isNext ? baseTerm : 0, entries };
}

/**
 * A log from its first entry on, put together from pieces of all servers' logs. Two logs that have an entry of the same
 * index and term are equal up to there (Raft paper, 5.3), so the pieces can be chained backwards from the end. Throws
 * if a part is missing.
 */
export function wholeLog(pieces: readonly Piece[], end: Piece): readonly LogEntry[] {
  let piece = end;
  const parts = [piece.entries];
  while (piece.baseIndex > 0) {
    const before = pieceBefore(pieces, piece);
    parts.push(before.entries.slice(0, piece.baseIndex - before.baseIndex));
    piece = before;
  }
  return parts.toReversed().flat();
}

/** A piece that contains this piece's base entry. */
function pieceBefore(pieces: readonly Piece[], { baseIndex, baseTerm, entries }: Piece): Piece {
  const first = entries[0] as LogEntry;
  const before = pieces.filter((piece) => {
    const overlap = entryAt(piece, first.index);
    const isSame = overlap?.term === first.term && piece.baseIndex < baseIndex;
    return isSame || (baseTerm !== 0 && entryAt(piece, baseIndex)?.term === baseTerm);
  });
  const [longest] = before.toSorted((a, b) => a.baseIndex - b.baseIndex);
  if (longest === undefined) throw new Error(`no archived log has the entries before entry ${first.index}`);
  return longest;
}

export function entryAt({ baseIndex, entries }: Piece, index: number): LogEntry | undefined {
  return entries[index - baseIndex - 1];
}
