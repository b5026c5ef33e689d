import { inWords, schemaProblems } from '@lic/core/internal';
import { LicError, type PeerId } from '@lic/interfaces';
import * as z from 'zod';

/** Limits on the resources that one peer connection may use. Tests exceed each of them. */
export const peerLimits = {
  /** A frame of the handshake, or a control frame, in bytes. */
  controlBytesMax: 1024,
  /** A frame from a server of another instance that was dialled and has proved its key, in bytes. */
  meetingBytesMax: 256 * 1024,
  /** Frames that may wait while the signature of a handshake is checked. */
  handshakeFramesMax: 4,
  /** The longest time from an accepted connection to its link, ms. It ends connections that send one byte at a time. */
  handshakeMsMax: 3_000,
  /**
   * How long a link may carry no data before the side that dialled closes it, ms. Both sides try to replace a silent
   * link much sooner: see `LinkWatch`.
   */
  silenceMsMax: 15_000,
  /** Accepted connections that are not authenticated yet. A further connection closes the oldest one. */
  handshakesMax: 64,
  /** One frame of a link in bytes, header included. */
  frameBytesMax: 16 * 1024 * 1024,
  /** The large message of a probe, in bytes. It fills a whole packet even with jumbo frames. */
  probeBytes: 12 * 1024,
  /** Channels on one link. */
  channelsMax: 64,
  channelNameCharsMax: 32,
  /** Frames that wait on one channel for its receiver; one more closes the link. */
  waitingFramesMax: 4_096,
  /** Bytes that wait on one channel for its receiver; more closes the link. */
  waitingBytesMax: 32 * 1024 * 1024,
} as const;

/** The version of the peer protocol. Peers with another version get no link. */
export const peerProtocolVersion = 1;

/**
 * Begins the signed bytes of every peer handshake, so that no other signature of an identity key can be used for one.
 */
export const peerContext = 'lic-peer-1';

/** The first byte of a binary frame. */
export const frameType = {
  hello: 0x01,
  proof: 0x02,
  refuse: 0x03,
  ready: 0x04,
  up: 0x05,
  ping: 0x06,
  pong: 0x07,
  notice: 0x08,
  channel: 0x09,
  instance: 0x0a,
  offer: 0x0b,
  data: 0x10,
} as const;

const magic = new TextEncoder().encode('LICP');
const helloHeaderBytes = 1 + magic.length + 1;
/** A data frame has its type and channel id before the payload. */
export const dataHeaderBytes = 2;

const key = z.string().min(1).max(128);
const instanceSchema = z.string().min(1).max(64);

const helloSchema = z.strictObject({
  from: key,
  to: key,
  /** 32 random bytes, base64url. */
  nonce: z.string().regex(/^[A-Za-z0-9_-]{43}$/, 'expected 43 characters of base64url'),
  bootId: z.string().min(1).max(64),
  /** The triad instance, or null while forming. */
  instance: instanceSchema.nullable(),
});

/** Names the sender, the receiver, the sender's process and its triad. */
export type Hello = z.infer<typeof helloSchema>;

/** The first frame of a connection between peers: type, magic, version, JSON. */
export function encodeHello(hello: Hello): Uint8Array {
  const body = new TextEncoder().encode(JSON.stringify(hello));
  const frame = new Uint8Array(helloHeaderBytes + body.length);
  frame[0] = frameType.hello;
  frame.set(magic, 1);
  frame[1 + magic.length] = peerProtocolVersion;
  frame.set(body, helloHeaderBytes);
  return frame;
}

/** Reads a hello. Throws `FRAME_GARBAGE`, or `PROTOCOL_VERSION` if it is one of another version. */
export function decodeHello(frame: Uint8Array): Hello {
  if (frame[0] !== frameType.hello || !magic.every((byte, at) => frame[1 + at] === byte)) {
    throw new LicError('FRAME_GARBAGE', 'The first frame from the peer is not a hello message.');
  }
  const version = frame[1 + magic.length];
  if (version !== peerProtocolVersion) {
    throw new LicError(
      'PROTOCOL_VERSION',
      `The peer uses version ${String(version)} of the peer protocol, but this server uses version ${peerProtocolVersion}.`,
      { details: { theirs: version, ours: peerProtocolVersion } },
    );
  }
  return decodeJson(helloSchema, frame.subarray(helloHeaderBytes), 'hello');
}

/**
 * The bytes that the server in `role` signs: the context, its role, and both hellos, each part prefixed with its
 * length. The hellos have both keys, nonces and boot ids and the instance, so a signature is valid for this connection,
 * pair and direction only. Over TLS {@link certificatePart} comes last, which excludes a man in the middle.
 */
export function transcript(
  role: HandshakeRole | `${HandshakeRole} offer`,
  ...agreed: readonly Uint8Array[]
): Uint8Array {
  const head = new TextEncoder().encode(`${peerContext}\0${role}\0`);
  const bytes = new Uint8Array(agreed.reduce((sum, part) => sum + 4 + part.length, head.length));
  const view = new DataView(bytes.buffer);
  bytes.set(head, 0);
  let at = head.length;
  for (const part of agreed) {
    view.setUint32(at, part.length);
    bytes.set(part, at + 4);
    at += 4 + part.length;
  }
  return bytes;
}

/** The certificate that the responder showed, as seen by the signer. Empty without TLS. */
export function certificatePart(certificateSha256: string | undefined): readonly Uint8Array[] {
  return certificateSha256 === undefined ? [] : [new TextEncoder().encode(certificateSha256)];
}

/** The side that opened the connection, and the side that accepted it. */
export type HandshakeRole = 'initiator' | 'responder';

/** Encodes a frame as its type byte followed by raw bytes. */
export function encodeBytes(type: number, bytes: Uint8Array): Uint8Array {
  const frame = new Uint8Array(1 + bytes.length);
  frame[0] = type;
  frame.set(bytes, 1);
  return frame;
}

/** Why a connection is refused. The sender may not be authenticated, so the receiver only logs it. */
export const refuseSchema = z.strictObject({ code: z.string().regex(/^[A-Z_]{1,40}$/, 'expected an uppercase code') });
/** A notice to a linked peer about the link itself. */
export const noticeSchema = z.strictObject({ kind: z.enum(['replaced', 'renewing', 'identity-in-use', 'stopping']) });
export const pingSchema = z.strictObject({ id: z.int().min(0) });
/** Assigns an id to a channel: data frames that follow carry it. */
export const channelSchema = z.strictObject({
  id: z.int().min(0).max(255),
  name: z.string().min(1).max(peerLimits.channelNameCharsMax),
});
/** The sender's triad has formed, or the sender has learned of it. */
export const instanceFrameSchema = z.strictObject({ instance: instanceSchema });

export type NoticeKind = z.infer<typeof noticeSchema>['kind'];

/** A control frame: type and JSON. */
export function encodeControl(type: number, body: object): Uint8Array {
  return encodeBytes(type, new TextEncoder().encode(JSON.stringify(body)));
}

/** Reads a control frame's JSON. Throws `FRAME_GARBAGE`. */
export function decodeControl<Schema extends z.ZodType>(schema: Schema, frame: Uint8Array): z.infer<Schema> {
  return decodeJson(schema, frame.subarray(1), `frame of type ${String(frame[0])}`);
}

/** Encodes a data frame. This is the only copy that is made of a payload. */
export function encodeData(channel: number, payload: Uint8Array): Uint8Array {
  const frame = new Uint8Array(dataHeaderBytes + payload.length);
  frame[0] = frameType.data;
  frame[1] = channel;
  frame.set(payload, dataHeaderBytes);
  return frame;
}

/** The error for a frame that exceeds a size limit. */
export function frameTooLarge(bytes: number, bytesMax: number): LicError {
  return new LicError('FRAME_TOO_LARGE', `A peer sent a frame of ${bytes} bytes; the limit is ${bytesMax}.`);
}

const strictText = new TextDecoder('utf-8', { fatal: true });

function decodeJson<Schema extends z.ZodType>(schema: Schema, bytes: Uint8Array, what: string): z.infer<Schema> {
  let value: unknown;
  try {
    value = JSON.parse(strictText.decode(bytes));
  } catch (cause) {
    throw new LicError('FRAME_GARBAGE', `A peer's ${what} is not JSON.`, { cause });
  }
  const parsed = schema.safeParse(value, inWords);
  if (!parsed.success) {
    throw new LicError('FRAME_GARBAGE', `A peer's ${what} is malformed: ${schemaProblems(parsed.error).join('; ')}`);
  }
  return parsed.data;
}

/** An abbreviated key, for log lines. */
export function shortKey(peer: PeerId): string {
  return peer.length > 20 ? `${peer.slice(0, 20)}…` : peer;
}
