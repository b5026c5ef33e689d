import { type PolicyParts, streamPiece } from '../state/policy-parts.ts';
import type { ByteWriter } from './byte-writer.ts';

/** Begins a block with one part of an incomplete policy. These blocks precede all records. */
export const policyPartTag = 252;

/** The blocks of an incomplete policy. Each block is written when it is consumed. */
export function* policyPartBlocks(parts: PolicyParts | undefined, writer: ByteWriter): Generator<Uint8Array> {
  if (parts === undefined) return;
  for (const data of parts.pieces) {
    writer.byte(policyPartTag);
    streamPiece(writer, { revision: parts.revision, data });
    yield writer.take();
  }
}
