import { sha256Hex } from '@lic/core';
import type { HostedFigures, HostingPullAnswer } from '@lic/vendor/internal/hosting';
import * as z from 'zod';

const saleSchema = z.object({
  revision: z.int(),
  accessIds: z.array(z.string()),
  hasEnded: z.boolean(),
  vendorKeys: z.array(z.string()),
  license: z.object({ file: z.int(), text: z.string() }).optional(),
  adminKey: z.string().optional(),
  renewUrl: z.string().optional(),
  /** A sealed text of the office, which the next pull returns. */
  receipt: z.string().optional(),
  /** Whether the vendor has closed the pool by hand. No answer of the office changes that. */
  isClosed: z.boolean().optional(),
  /** The hash of the last figures that the office has received. */
  figuresHash: z.string().optional(),
  /** The customer's move to its own servers. Once it is signed, nothing removes it. */
  move: z.object({ id: z.string(), isSigned: z.boolean() }).optional(),
  /** The storage's `lossNoticedAtMs` when the office was asked. An answer from before a restore may lack a move. */
  askedAfterLossMs: z.number().optional(),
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

/** The id of the record's move, unless that is signed. */
export function openMoveIn({ sale }: CustomerRecord): string | undefined {
  return sale?.move?.isSigned === false ? sale.move.id : undefined;
}

/**
 * Whether the answer lacks the record's move, although its pull has not named that as `knownMove`. This is no proof of a
 * call-off: a restored office may have signed the move, and forgotten it.
 */
export function overlooksMove(
  answer: HostingPullAnswer,
  record: CustomerRecord,
  knownMove: string | undefined,
): boolean {
  const id = openMoveIn(record);
  return id !== undefined && id !== knownMove && id !== answer.move?.id;
}

/** The record after an answer that is not outdated. It keeps its license file unless the answer has a newer one. */
export function withAnswer(
  { sale, start }: CustomerRecord,
  answer: HostingPullAnswer,
  askedAfterLossMs?: number,
): CustomerRecord {
  let license = sale?.license;
  if (answer.license !== undefined && (license === undefined || answer.file > license.file))
    license = { file: answer.file, text: answer.license };
  // The stored file and the log may have signatures of a key that the service no longer uses.
  const vendorKeys = [...new Set([...(sale?.vendorKeys ?? []), ...answer.vendorKeys])];
  const { revision, accessIds, hasEnded, adminKey } = answer;
  const figuresHash = sale?.figuresHash;
  return {
    sale: {
      revision,
      accessIds,
      hasEnded,
      vendorKeys,
      move: signedMoveOf(sale) ?? answer.move,
      askedAfterLossMs,
      license,
      adminKey,
      renewUrl: answer.renewUrl,
      receipt: answer.receipt,
      isClosed: sale?.isClosed,
      figuresHash,
    },
    start: start && { ...start, isConfirmed: start.isConfirmed || answer.isFirstStart },
  };
}

/** The record after the office has received these figures. */
export function withReported(record: CustomerRecord, figures: HostedFigures | undefined): CustomerRecord {
  if (figures === undefined || record.sale === undefined) return record;
  return { ...record, sale: { ...record.sale, figuresHash: hashOf(figures) } };
}

/** Whether the office has these figures, apart from their time. */
export function isReported({ sale }: CustomerRecord, figures: HostedFigures): boolean {
  return sale?.figuresHash === hashOf(figures);
}

const hashOf = ({ features }: HostedFigures): string => sha256Hex(JSON.stringify(features));

/** Joins the stored record with a process's own, either of which may be newer: other processes store answers too. */
export function withStored(own: CustomerRecord, stored: CustomerRecord): CustomerRecord {
  if (own.sale === undefined || stored.sale === undefined) return { ...stored, sale: stored.sale ?? own.sale };
  const isOwnNewer =
    own.sale.revision > stored.sale.revision || (own.sale.license?.file ?? 0) > (stored.sale.license?.file ?? 0);
  const { isClosed } = stored.sale;
  // A closed pool may have been erased, and must not get its license back.
  const sale = isOwnNewer && isClosed !== true ? { ...own.sale, isClosed } : stored.sale;
  return { ...stored, sale: { ...sale, move: signedMoveOf(stored.sale) ?? signedMoveOf(own.sale) ?? sale.move } };
}

function signedMoveOf(sale: CustomerRecord['sale']) {
  return sale?.move?.isSigned === true ? sale.move : undefined;
}

/** Whether the customer's own servers have their license, so that its hosted server must never start again. */
export function hasMovedOut({ sale }: CustomerRecord): boolean {
  return signedMoveOf(sale) !== undefined;
}

/** What has to outlast the erasure of a customer, because a restored office may forget it. It names nobody. */
export function remainsOf({ sale }: CustomerRecord): CustomerRecord | undefined {
  const move = signedMoveOf(sale);
  if (sale === undefined || (move === undefined && sale.isClosed !== true)) return undefined;
  const { revision, isClosed } = sale;
  return { sale: { revision, accessIds: [], hasEnded: false, vendorKeys: [], move, isClosed } };
}
