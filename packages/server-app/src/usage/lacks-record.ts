import type { ServerContext } from '../cluster/replica/context.ts';
import type { UsageMark } from './usage-mark.ts';
import type { UsageRecorder } from './usage-recorder.ts';

export interface RecordWitnesses {
  readonly ledger: Pick<ServerContext['ledger'], 'usage'>;
  readonly status: Pick<ServerContext['status'], 'view' | 'consensus'>;
  readonly usage: Pick<UsageRecorder, 'hashOf'> | undefined;
}

/**
 * Whether the log lacks a usage record that was once committed; undefined if this server can't know yet. Throws what
 * `readBarrier` throws.
 */
export async function lacksRecord(
  { records, hash }: Pick<UsageMark, 'records' | 'hash'>,
  { ledger, status, usage }: RecordWitnesses,
): Promise<boolean | undefined> {
  if (records > ledger.usage().records) {
    // Only a server whose leadership is confirmed knows that it is not just behind.
    if (status.view().state !== 'in-control') return undefined;
    await status.consensus?.readBarrier();
  }
  const head = ledger.usage();
  if (records >= head.records) return hash !== head.hash;
  const ownHash = usage === undefined ? null : await usage.hashOf(records);
  return ownHash === undefined ? undefined : ownHash !== null && ownHash !== hash;
}
