import type { PolicyPartCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { FieldStream } from './field-stream.ts';
import { MultisetHash, RecordHash } from './state-hash.ts';

/** The parts of a policy whose last part has not been committed. They have no effect. It is never changed in place. */
export interface PolicyParts {
  readonly revision: string;
  readonly pieces: readonly string[];
  /** The length of all pieces together. */
  readonly chars: number;
  /** Their part of the state's hash. */
  readonly digest: string;
}

/** A part without its place in the order. */
type Piece = Pick<PolicyPartCommand, 'revision' | 'data'>;

/** The parts after a command. Undefined if it is not the next part, or if they would exceed their limit. */
export function partsAfter(stored: PolicyParts | undefined, command: PolicyPartCommand): PolicyParts | undefined {
  const { revision, part } = command;
  if (part === 0) return withPiece(undefined, command);
  if (stored?.revision !== revision || stored.pieces.length !== part) return undefined;
  const parts = withPiece(stored, command);
  return parts.chars <= ledgerLimits.policyBytesMax ? parts : undefined;
}

/** Appends a piece. */
export function withPiece(before: PolicyParts | undefined, piece: Piece): PolicyParts {
  const hash = new RecordHash();
  hash.begin();
  hash.text(before?.digest ?? '');
  streamPiece(hash, piece);
  hash.end();
  return {
    revision: piece.revision,
    pieces: [...(before?.pieces ?? []), piece.data],
    chars: (before?.chars ?? 0) + piece.data.length,
    digest: new MultisetHash().hexWith(hash),
  };
}

/** Streams a piece. A reader omits `piece`. */
export function streamPiece(stream: FieldStream, piece: Piece = { revision: '', data: '' }): Piece {
  return { revision: stream.text(piece.revision), data: stream.text(piece.data) };
}
