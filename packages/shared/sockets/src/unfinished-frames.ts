import { limits, MemoryLimit } from '@lic/overload';

/** A connection with an incomplete frame. */
export interface UnfinishedFrame {
  /** Too much memory is in use: ends the connection. */
  endUnfinished(): void;
}

/**
 * Memory for incomplete frames of all connections of a listener, in bytes. Pure, so that browser bundles can omit it.
 */
export const unfinishedBytesMax = /* @__PURE__ */ (() => limits.memory.unfinishedBytesMax)();

/**
 * Limits the memory for incomplete frames, since thousands of connections could each send the beginning of a long one.
 */
export class UnfinishedFrames extends MemoryLimit<UnfinishedFrame> {
  constructor(bytesMax = unfinishedBytesMax) {
    super(bytesMax, (connection) => connection.endUnfinished());
  }
}
