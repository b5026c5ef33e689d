import type { LogEntry, Logger, Runtime } from '@lic/interfaces';
import { Gateway } from '../gateway/gateway.ts';
import { read, transact } from '../gateway/transaction.ts';
import { firstIndexIn, keysOf } from '../keys.ts';
import { type EtcdOptions, settingsOf } from '../options.ts';
import { recordIn } from '../triad-record.ts';
import { decodeBatch } from './batch.ts';
import { PageSize } from './page-size.ts';
import { readSnapshot, snapshotRecordIn } from './snapshot.ts';

/** How long etcd may take to answer one request, ms. */
const answerMs = 3_000;

export interface PeekContext {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** Receives a log in order. */
export interface LogReader {
  /** `index` is the last entry that the snapshot includes. */
  onSnapshot(chunks: AsyncIterable<Uint8Array>, index: number): Promise<void>;
  onEntry(entry: LogEntry): Promise<void>;
}

/**
 * Reads the snapshot in etcd and each later entry, as of one revision. Nothing is written.
 *
 * @throws `CONSENSUS_REFUSED` and `LOG_DAMAGED` for an unknown format, the errors of the reader, and those of etcd.
 */
export async function peekLog(
  options: EtcdOptions,
  reader: LogReader,
  { runtime, logger, signal }: PeekContext,
): Promise<void> {
  const settings = settingsOf(options);
  const keys = keysOf(settings.namespace);
  const gateway = new Gateway(settings, runtime, logger);
  const get = (...success: ReturnType<typeof read>[]) =>
    transact(gateway, { compare: [], success }, { signal, forMs: answerMs });
  try {
    const { reads, revision } = await get(read(keys.triad), read(keys.snapshot));
    const [triad, snapshot] = reads.map(({ found }) => found[0]?.value);
    if (triad === undefined) return;
    recordIn(triad, settings.namespace);
    const record = snapshot && snapshotRecordIn(snapshot);
    if (record !== undefined)
      await reader.onSnapshot(readSnapshot({ gateway, keys, signal }, record, revision), record.index);

    const pageSize = new PageSize();
    for (let next = (record?.index ?? 0) + 1, hasMore = true; hasMore; ) {
      const readPage = (limit: number) => get(read(keys.batch(next), { end: keys.log.end, limit, revision }));
      const [page] = (await pageSize.read(readPage)).reads;
      pageSize.adapt(page?.found ?? []);
      for (const { key, value } of page?.found ?? [])
        for (const entry of decodeBatch(firstIndexIn(key), value)) {
          await reader.onEntry(entry);
          next = entry.index + 1;
        }
      hasMore = page?.more === true;
    }
  } finally {
    gateway.close();
  }
}
