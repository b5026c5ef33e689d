import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { UsageMark } from '../../usage/usage-mark.ts';

/** Who knows of a record, other than a server that has applied it: a client by its receipt, or the usage files. */
export const witnessSchema = z.enum(['client', 'usage']);

/** A usage record that was once committed. If the log lacks it, the log is an older copy. */
export const positionSchema = z.object({
  records: z.int(),
  hash: z.string(),
  /** No recovery up to this license time came after the record. */
  recoveredAtMs: z.number(),
  /** With the record's license time. Both are absent if a server has applied the record. */
  witness: witnessSchema.exactOptional(),
  atMs: z.number().exactOptional(),
});
export type Position = z.infer<typeof positionSchema>;

/** How far a server has applied the log. */
export function appliedPosition(ledger: Pick<ServerContext['ledger'], 'usage' | 'summary'>): Position {
  const { records, hash } = ledger.usage();
  return { records, hash, recoveredAtMs: ledger.summary().recoveredAtMs ?? 0 };
}

/** A receipt or a line of a file has no recoveries, so only its time orders it among them. */
export function witnessedPosition(
  witness: z.infer<typeof witnessSchema>,
  { records, hash, atMs }: UsageMark,
): Position {
  return { records, hash, recoveredAtMs: atMs - 1, witness, atMs };
}
