import { inWords } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type * as z from 'zod';
import { adminRequestSchema } from './admin-verbs.ts';
import { type AdminRequest, type ClientMessage, clientMessageSchema } from './client-messages.ts';
import { protocolLimits } from './limits.ts';
import { type MessageCheck, messageCheck } from './message-check.ts';
import { type ServerMessage, serverMessageSchema } from './server-messages.ts';

/** A kind of text that is decoded. */
interface Format {
  /** What an error calls the text. */
  readonly subject: string;
  /** Where the format is described. */
  readonly reference: string;
  /** Runs before the text is parsed. */
  readonly guard?: (text: string, format: Format) => void;
}

const serverFrame: Format = { subject: 'The message', reference: 'docs/reference/protocol.md' };
const clientFrame: Format = { subject: 'The message', reference: 'docs/reference/protocol.md', guard: assertSimple };
const httpBody: Format = { subject: 'The body', reference: '/api/v1/openapi.json', guard: assertSimple };

const checkClientMessage = /* @__PURE__ */ messageCheck(clientMessageSchema);
const checkServerMessage = messageCheck(serverMessageSchema);

/**
 * Decodes a text frame of a client, after checking its size. `bytesMax` may be `adminBytesMax` for an administrator.
 * Throws only `BAD_MESSAGE`: `details.path` names the field, and `details.id` is the id of the request if it could be
 * read.
 */
export function decodeClientMessage(text: string, bytesMax: number = protocolLimits.messageBytesMax): ClientMessage {
  return decode(text, checkClientMessage, bytesMax, clientFrame);
}

/**
 * Compiles the schemas of these types of message. Otherwise the first message of each type waits some milliseconds for
 * that.
 */
export function prepareClientMessages(types: readonly ClientMessage['t'][]): void {
  for (const t of types) checkClientMessage.prepare(t);
}

/**
 * Decodes the fields of a verb, as the body of an HTTP request has them. Limits and errors are those of
 * {@link decodeClientMessage}.
 */
export function decodeAdminRequest(verb: AdminRequest['verb'], text: string, bytesMax: number): AdminRequest {
  const check: MessageCheck<AdminRequest> = (value) =>
    adminRequestSchema.safeParse(
      typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value, verb } : value,
      inWords,
    );
  return decode(text, check, bytesMax, httpBody);
}

/**
 * Decodes the body of an HTTP request that has this schema. Limits and errors are those of {@link decodeClientMessage}.
 */
export function decodeFields<Fields>(schema: z.ZodType<Fields>, text: string): Fields {
  return decode(text, (value) => schema.safeParse(value, inWords), protocolLimits.messageBytesMax, httpBody);
}

/**
 * Refuses messages that are expensive to parse: half a megabyte of nested arrays takes a hundred times as long as a
 * policy of that length. Short messages are not checked, since they can't exceed the limits.
 */
function assertSimple(text: string, format: Format): void {
  const { messagePartsMax, messageDepthMax } = protocolLimits;
  if (text.length <= messagePartsMax / 2) return;
  let parts = 0;
  let depth = 0;
  let deepest = 0;
  for (let at = 0; at < text.length; at++) {
    const char = text.charCodeAt(at);
    if (char === quote) at = endOfString(text, at);
    else if (char === comma) parts++;
    else if (char === openList || char === openObject) {
      parts++;
      depth++;
      if (depth > deepest) deepest = depth;
    } else if (char === closeList || char === closeObject) depth--;
  }
  if (parts > messagePartsMax)
    throw badMessage(format, `It has more than ${messagePartsMax} parts`, { limit: messagePartsMax });
  if (deepest > messageDepthMax)
    throw badMessage(format, `It is nested deeper than ${messageDepthMax}`, { limit: messageDepthMax });
}

const [quote, comma, openList, closeList, openObject, closeObject, backslash] = [...'",[]{}\\'].map((char) =>
  char.charCodeAt(0),
);

/** The index of the quote that closes the string at `from`. */
function endOfString(text: string, from: number): number {
  for (let at = text.indexOf('"', from + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(at - 1 - backslashes) === backslash) backslashes++;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}

/** Bounds the reason in an error, which may list all verbs. */
const reasonCharsMax = 500;

const adminOpening = /^\{"t":"admin","id":(\d{1,15}),"proof":\{"key":"([^"\\]{1,128})"/;

/** The id of a long message, and the public key that verifies it. */
export interface LongSender {
  readonly id: number;
  readonly key: string;
}

/**
 * The id and sender at the beginning of a message longer than `messageBytesMax`, read without parsing the rest.
 * Undefined for any other message: only an administrator's may be so long.
 */
export function senderOfLong(text: string): LongSender | undefined {
  const found = isLongerThan(text, protocolLimits.messageBytesMax) ? adminOpening.exec(text) : null;
  if (found === null) return undefined;
  const [, id, key = ''] = found;
  return { id: Number(id), key };
}

/** Decodes a text frame of a server. Unknown keys are ignored. Throws like {@link decodeClientMessage}. */
export function decodeServerMessage(text: string): ServerMessage {
  return decode(text, checkServerMessage, protocolLimits.answerBytesMax, serverFrame);
}

/** Encodes a client message as a text frame. The message is not validated at run time. */
export function encodeClientMessage(message: ClientMessage): string {
  if (message.t !== 'admin') return JSON.stringify(message);
  // `senderOfLong` needs id and sender at the beginning.
  const { t, id, proof, request } = message;
  return JSON.stringify({ t, id, proof, request });
}

/** The text frame of a server message. */
export function encodeServerMessage(message: ServerMessage): string {
  return JSON.stringify(message);
}

function decode<Message>(text: string, check: MessageCheck<Message>, bytesMax: number, format: Format): Message {
  if (isLongerThan(text, bytesMax))
    throw badMessage(format, `It is longer than ${bytesMax} bytes`, { limit: bytesMax });
  format.guard?.(text, format);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw badMessage(format, 'It is not JSON', {}, error);
  }
  const result = check(value);
  if (result.success) return result.data;
  const issue = result.error.issues[0];
  const path = (issue?.path ?? []).map(String).join('.');
  const why = issue?.message ?? 'not as expected';
  throw badMessage(format, `${path === '' ? format.subject : `Field "${path}"`}: ${why.slice(0, reasonCharsMax)}`, {
    path,
    ...idOf(value),
  });
}

/** Whether a text has more than `bytesMax` bytes in UTF-8. It is encoded only if its length leaves that open. */
export function isLongerThan(text: string, bytesMax: number): boolean {
  if (text.length > bytesMax) return true;
  if (text.length * 3 <= bytesMax) return false;
  return new TextEncoder().encode(text).length > bytesMax;
}

function idOf(value: unknown): { readonly id?: number } {
  const id = typeof value === 'object' && value !== null ? (value as { readonly id?: unknown }).id : undefined;
  return typeof id === 'number' && Number.isSafeInteger(id) && id >= 1 ? { id } : {};
}

function badMessage(format: Format, what: string, details: Record<string, unknown>, cause?: unknown): LicError {
  return new LicError(
    'BAD_MESSAGE',
    `${format.subject} is not valid. ${what}. See ${format.reference} for the format.`,
    {
      details: { path: '', ...details },
      cause,
    },
  );
}
