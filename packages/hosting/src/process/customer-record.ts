import type { HostingPullAnswer } from '@lic/core/internal';
import * as z from 'zod';

const saleSchema = z.object({
  revision: z.int(),
  accessIds: z.array(z.string()),
  hasEnded: z.boolean(),
  vendorKeys: z.array(z.string()),
  license: z.object({ file: z.int(), text: z.string() }).optional(),
});

const recordSchema = z.object({
  /** What the office has said last. Absent until it has answered. */
  sale: saleSchema.optional(),
  /** The claim to the customer's first start. It is removed before a server gets its first connection. */
  start: z
    .object({
      id: z.string(),
      /** The storage's value when the claim was made. A copy of the storage has another, and must not use the claim. */
      lossNoticedAtMs: z.number(),
      isConfirmed: z.boolean(),
    })
    .optional(),
});

/** What a hosting process stores about a customer, beside the log. */
export type CustomerRecord = z.infer<typeof recordSchema>;

/** Undefined if the bytes are no record. */
export function decodeRecord(bytes: Uint8Array): CustomerRecord | undefined {
  try {
    return recordSchema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    return undefined;
  }
}

export function encodeRecord(record: CustomerRecord): Uint8Array {
  return new TextEncoder().encode(`${JSON.stringify(record)}\n`);
}

/** Whether the answer is older than the record, as from a lagging replica or a restored office. */
export function isOutdated(answer: HostingPullAnswer, { sale }: CustomerRecord): boolean {
  return sale !== undefined && answer.revision < sale.revision;
}

/** The record after an answer that is not outdated. It keeps its license file unless the answer has a newer one. */
export function withAnswer({ sale, start }: CustomerRecord, answer: HostingPullAnswer): CustomerRecord {
  let license = sale?.license;
  if (answer.license !== undefined && (license === undefined || answer.file > license.file))
    license = { file: answer.file, text: answer.license };
  // The stored file and the log may have signatures of a key that the service no longer uses.
  const vendorKeys = [...new Set([...(sale?.vendorKeys ?? []), ...answer.vendorKeys])];
  const { revision, accessIds, hasEnded } = answer;
  return {
    sale: { revision, accessIds, hasEnded, vendorKeys, license },
    start: start && { ...start, isConfirmed: start.isConfirmed || answer.isFirstStart },
  };
}

/** Joins the stored record with a process's own, either of which may be newer: other processes store answers too. */
export function withStored(own: CustomerRecord, stored: CustomerRecord): CustomerRecord {
  if (own.sale === undefined || stored.sale === undefined) return { ...stored, sale: stored.sale ?? own.sale };
  const isOwnNewer =
    own.sale.revision > stored.sale.revision || (own.sale.license?.file ?? 0) > (stored.sale.license?.file ?? 0);
  return isOwnNewer ? { ...stored, sale: own.sale } : stored;
}

/** Whether the holder of this access id may reach the customer's server. */
export function admits({ sale }: CustomerRecord, accessId: string): boolean {
  return sale !== undefined && !sale.hasEnded && sale.accessIds.includes(accessId);
}
