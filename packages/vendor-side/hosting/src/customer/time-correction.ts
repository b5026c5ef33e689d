import { createLedger } from '@lic/core/internal';
import { type CustomerLog, endOf } from '../storage/customer-log.ts';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import { replayLog } from '../storage/replay-log.ts';

/** The license time in the log of a server that is stopped. */
export async function loggedTimeMs(log: CustomerLog): Promise<number> {
  const { contents, writer } = await log.open();
  try {
    return (await replayLog(contents)).summary().licenseTimeMs;
  } finally {
    await writer.close();
  }
}

/**
 * Sets the license time of a stopped server back to at most `timeMs`. No command can do that (I7), so the log is
 * replaced by a snapshot. The usage record must be complete before, since the entries are dropped.
 */
export async function setTimeBack({ log, usage }: CustomerStorage, timeMs: number): Promise<void> {
  await syncUsage(usage);
  const { contents, writer } = await log.open();
  try {
    const corrected = createLedger({ verifyLicense: () => {}, restoredTimeMsMax: Math.floor(timeMs) });
    await corrected.restore((await replayLog(contents)).snapshot());
    const chunks: Uint8Array[] = [];
    for await (const chunk of corrected.snapshot()) chunks.push(chunk);
    const { index, term } = endOf(contents);
    await writer.compact({ snapshot: { index, term, chunks }, entries: [] });
  } finally {
    await writer.close();
  }
}

/** A server that stops writes its usage record, but relies on the log to make it durable. */
async function syncUsage({ fileSystem, folder }: CustomerStorage['usage']): Promise<void> {
  for (const name of await fileSystem.list(folder)) {
    const file = await fileSystem.open(`${folder}/${name}`, 'update');
    await file.sync().finally(() => file.close());
  }
}
