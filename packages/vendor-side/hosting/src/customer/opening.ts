import type { ServerHost } from '@lic/server-app';
import * as z from 'zod';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import type { CustomerServerOptions } from './customer-server-contract.ts';
import { readDocument, writeDocument } from './json-document.ts';

const openingDocument = 'opening';
const openingSchema = z.object({
  /** The storage's `lossNoticedAtMs` that the log has recovered from; null while a recovery is due. */
  recoveredFromMs: z.number().nullable(),
  /** When a loss of this customer's log alone was noticed; 0 if none was. */
  ownLossAtMs: z.number(),
});
type OpeningRecord = z.infer<typeof openingSchema>;

/** Whether and when a customer's server opens for checkouts. */
export interface Opening extends Pick<ServerHost, 'recovery' | 'openingWaitMs'> {
  /** No client can hold a seat from before, so an empty log opens immediately. */
  readonly isNew: boolean;
}

/**
 * Makes a customer that is not running recover at its next start, as after entries of its log were lost. The wait
 * before it grants new checkouts counts from `noticedAtMs`.
 */
export function requireRecovery(storage: Pick<CustomerStorage, 'write'>, noticedAtMs: number): Promise<void> {
  const record: OpeningRecord = { recoveredFromMs: null, ownLossAtMs: noticedAtMs };
  return writeDocument(storage, openingDocument, record);
}

/**
 * Decides how a server opens. A document beside the log names the loss that the log has recovered from. The log's own
 * time can't show that, because license time may be ahead of the clock that has dated the loss, or behind it.
 */
export async function decideOpening(
  options: Pick<CustomerServerOptions, 'runtime' | 'storage' | 'isFirstStart' | 'lossNoticedAtMs' | 'markAtLossMs'>,
): Promise<Opening> {
  const { runtime, storage, isFirstStart, lossNoticedAtMs, markAtLossMs = 0 } = options;
  const [stored, hasLog] = await Promise.all([readDocument(storage, openingDocument, openingSchema), storage.hasLog()]);
  const isNew = isFirstStart && !hasLog && stored === undefined;
  const hasRecovered = stored?.recoveredFromMs === lossNoticedAtMs;

  // A server has run on this very storage, and its log has vanished since.
  const isLogMissing = hasRecovered && !hasLog;
  const ownLossAtMs = isLogMissing ? runtime.now() : (stored?.ownLossAtMs ?? 0);
  if (isLogMissing) await requireRecovery(storage, ownLossAtMs);

  let isDue = !isNew && (isLogMissing || !hasRecovered);
  const done = async (): Promise<void> => {
    const record: OpeningRecord = { recoveredFromMs: lossNoticedAtMs, ownLossAtMs };
    await writeDocument(storage, openingDocument, record);
    isDue = false;
  };
  if (isNew) await done();

  // No loss was noticed later than now, whatever a clock said then.
  const waitsSinceMs = Math.min(Math.max(lossNoticedAtMs, markAtLossMs, ownLossAtMs), runtime.now());
  return {
    isNew,
    recovery: { isDue: () => isDue, done },
    openingWaitMs: (longestWaitMs) => Math.max(0, waitsSinceMs + longestWaitMs - runtime.now()),
  };
}
