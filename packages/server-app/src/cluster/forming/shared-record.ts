import { parseBySchema } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import * as z from 'zod';
import { type FormedRecord, formedSchema } from './directory-record.ts';

/** The triad's record in the service of a shared log, as JSON. */
const recordSchema = z.strictObject({ format: z.literal(1), formed: formedSchema });

export function encodeSharedRecord(formed: FormedRecord): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ format: 1, formed } satisfies z.infer<typeof recordSchema>));
}

/** Throws `TRIAD_RECORD_INVALID`. */
export function decodeSharedRecord(bytes: Uint8Array): FormedRecord {
  try {
    return parseBySchema(recordSchema, JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes))).formed;
  } catch (cause) {
    const what = `The triad's record in the shared service can't be read: ${errorMessage(cause)}`;
    const why =
      'The record was written by a newer server version or by other software. Either upgrade this server or configure a separate namespace for this triad.';
    throw new LicError('TRIAD_RECORD_INVALID', `${what} ${why}`, { cause });
  }
}
