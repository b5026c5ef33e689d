/** The kinds of frames over TLS. */
export const frameKinds = { text: 1, binary: 2, end: 8, ping: 9, pong: 10 } as const;

const headerBytes = 5;

/** The header of a frame. */
export function frameHeader(kind: number, payloadBytes: number): Buffer {
  const header = Buffer.alloc(headerBytes, kind);
  header.writeUInt32BE(payloadBytes);
  return header;
}

/** A whole frame. */
export function frame(kind: number, payload: string | Buffer = ''): Buffer {
  const bytes = Buffer.from(payload);
  return Buffer.concat([frameHeader(kind, bytes.length), bytes]);
}

/** Returns a function that takes the chunks of a stream. */
export function frameReader(onFrame: (kind: number, payload: Buffer) => void): (chunk: Buffer) => void {
  let unread = Buffer.alloc(0);
  return (chunk) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= headerBytes && unread.length >= headerBytes + unread.readUInt32BE()) {
      const end = headerBytes + unread.readUInt32BE();
      const [kind, payload] = [unread.readUInt8(headerBytes - 1), unread.subarray(headerBytes, end)];
      unread = unread.subarray(end);
      onFrame(kind, payload);
    }
  };
}
