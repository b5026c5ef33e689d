import { MemoryLimit } from '@lic/interfaces';

/** A connection with an incomplete frame. */
export interface UnfinishedFrame {
  /** Too much memory is in use: ends the connection. */
  endUnfinished(): void;
}

/** Memory for incomplete frames of all connections of a listener, in bytes. */
export const unfinishedBytesMax = 256 * 1024 * 1024;

/** Limits the memory for incomplete frames, since thousands of connections could each send the beginning of a long one. */
export class UnfinishedFrames extends MemoryLimit<UnfinishedFrame> {
  constructor(bytesMax = unfinishedBytesMax) {
    super(bytesMax, (connection) => connection.endUnfinished());
  }
}
