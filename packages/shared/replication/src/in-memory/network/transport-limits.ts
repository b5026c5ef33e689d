/** The limits that every transport accepts under these names. The suite sets them low and exceeds each. */
export interface TransportLimits {
  /** One frame's payload; a text frame counts in UTF-8. */
  readonly frameBytesMax: number;
  /** `send` returns `false` above this many buffered bytes. */
  readonly highWaterBytes: number;
  /** `drained` resolves at or below this many buffered bytes. */
  readonly lowWaterBytes: number;
  /** Above this many buffered bytes, the connection ends with `overrun`. */
  readonly sendBufferBytesMax: number;
  /** The limit for open accepted connections, unless `listen` sets another. */
  readonly connectionsMax: number;
  /** The time after which a dial fails with `DIAL_TIMEOUT`, ms. */
  readonly dialMsMax: number;
  /** How long `close` waits for buffered data to be sent, ms. */
  readonly lingerMsMax: number;
  /** Silence after which the other side is probed, ms. */
  readonly pingAfterMs: number;
  /** Silence after which the connection ends: `timeout`, ms. */
  readonly silenceMsMax: number;
}
