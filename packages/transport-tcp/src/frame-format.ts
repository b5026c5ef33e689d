/**
 * A frame is the length of its payload (4 bytes, big-endian), its kind (1 byte) and the payload. Kinds have the numbers
 * of WebSocket opcodes (RFC 6455, 5.2).
 */
export const frameHeaderBytes = 5;

/** The kinds of frames. `end`, `ping` and `pong` have no payload. */
export const frameKind = {
  /** A frame whose payload is UTF-8 text. */
  text: 1,
  binary: 2,
  /** The sender closes; only the end of the stream follows. Needed since Node does not report TLS's close_notify. */
  end: 8,
  /** Requests a `pong`. */
  ping: 9,
  pong: 10,
} as const;

/** Encodes a frame without payload. */
export function controlFrame(kind: number): Uint8Array {
  return Uint8Array.of(0, 0, 0, 0, kind);
}
