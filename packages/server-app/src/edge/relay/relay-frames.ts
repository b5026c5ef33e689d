import * as z from 'zod';

/**
 * The first byte of a frame on channel `relay`. All frames but `serves` carry the number of a relay, which the server
 * that opened it has assigned.
 */
export const relayFrame = {
  /** The sender has started or stopped serving sessions: JSON {@link servesSchema}. */
  serves: 0x01,
  /** The sender opens a relay for a client that reaches only the sender: JSON {@link openSchema}. */
  open: 0x02,
  /** A part of a message from the relayed client. `askedLast` marks the last part. */
  asked: 0x03,
  askedLast: 0x04,
  /** A part of a message to the relayed client. `answeredLast` marks the last part. */
  answered: 0x05,
  answeredLast: 0x06,
  /** The client's connection has ended: JSON {@link endSchema}. */
  left: 0x07,
  /** The leader has ended the relay: JSON {@link endSchema}. */
  ended: 0x08,
} as const;

/**
 * The body of a `serves` frame. `protocol` is the highest version of the client protocol that the sender understands,
 * or null if the sender serves no sessions. `holderFields` is as in the sender's welcome.
 */
export const servesSchema = z.object({ protocol: z.int().min(1).nullable(), holderFields: z.boolean().optional() });

/**
 * The body of an `open` frame. `remote` is the client's address as the relaying server saw it, and `protocol` is the
 * version that was negotiated with the client. `RemoteEnd` explains `hasRole` and `isProxied`.
 */
export const openSchema = z.object({
  remote: z.string().max(256),
  protocol: z.int().min(1),
  hasRole: z.boolean().optional(),
  isProxied: z.boolean().optional(),
  /** The license of the client's welcome. */
  shownLicense: z.object({ hash: z.string(), signers: z.array(z.string()) }).optional(),
  /** The process of the client's hello. */
  process: z.object({ machine: z.string(), id: z.int() }).optional(),
});

export const endSchema = z.object({ message: z.string() });

/** The largest part of a message, in bytes. Other clients are served between two parts. */
export const partBytesMax = 64 * 1024;

const headerBytes = 5;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** A decoded frame. */
export interface RelayFrame {
  readonly type: number;
  readonly relay: number;
  readonly body: Uint8Array;
}

/** Encodes a frame with a JSON body. */
export function encodeRelayJson(type: number, relay: number, body: object): Uint8Array {
  return encode(type, relay, encoder.encode(JSON.stringify(body)));
}

/** Encodes a message from or to a client in as many frames as it takes. */
export function encodeRelayText(type: 'asked' | 'answered', relay: number, text: string): readonly Uint8Array[] {
  const bytes = encoder.encode(text);
  const frames: Uint8Array[] = [];
  let at = 0;
  for (; at + partBytesMax < bytes.length; at += partBytesMax)
    frames.push(encode(relayFrame[type], relay, bytes.subarray(at, at + partBytesMax)));
  frames.push(encode(relayFrame[`${type}Last`], relay, bytes.subarray(at)));
  return frames;
}

/** Decodes a frame. Returns undefined if the frame is too short. */
export function decodeRelayFrame(frame: Uint8Array): RelayFrame | undefined {
  if (frame.length < headerBytes) return undefined;
  const view = new DataView(frame.buffer, frame.byteOffset);
  return { type: view.getUint8(0), relay: view.getUint32(1), body: frame.subarray(headerBytes) };
}

/**
 * Reads a JSON body. Returns undefined if the body does not match the schema: the peer is authenticated, so it must
 * have a newer version.
 */
export function readRelayJson<Schema extends z.ZodType>(
  schema: Schema,
  { body }: RelayFrame,
): z.infer<Schema> | undefined {
  try {
    return schema.parse(JSON.parse(decoder.decode(body)));
  } catch {
    return undefined;
  }
}

/** Reassembles messages from their parts, one message at a time. */
export class MessageParts {
  #parts: Uint8Array[] = [];

  /** Adds a part. Returns the whole message if this part is the last, else undefined. */
  add(part: Uint8Array, isLast: boolean): string | undefined {
    this.#parts.push(part);
    if (!isLast) return undefined;
    const parts = this.#parts;
    this.#parts = [];
    return decoder.decode(parts.length === 1 ? parts[0] : Buffer.concat(parts));
  }
}

function encode(type: number, relay: number, body: Uint8Array): Uint8Array {
  const frame = new Uint8Array(headerBytes + body.length);
  const view = new DataView(frame.buffer);
  view.setUint8(0, type);
  view.setUint32(1, relay);
  frame.set(body, headerBytes);
  return frame;
}
