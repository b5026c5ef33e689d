import type { Ledger } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import { chunksOf, type LogContents } from './customer-log.ts';

/** The ledger that a log leads to. */
export async function replayLog({ snapshot, entries }: LogContents): Promise<Ledger> {
  // The server verifies the licenses when it starts.
  const ledger = createLedger({ verifyLicense: () => {} });
  if (snapshot !== undefined) await ledger.restore(chunksOf(snapshot));
  for (const { index, data } of entries) {
    await ledger.prepare(data);
    ledger.apply(index, data);
  }
  return ledger;
}

/** What a shared store records about a log that it gets from a copy. */
export async function summarizeLog(
  contents: LogContents,
): Promise<{ readonly mayHaveSessions: boolean; readonly ledgerVersion: number }> {
  try {
    const { sessions, ledgerVersion } = (await replayLog(contents)).summary();
    return { mayHaveSessions: sessions > 0, ledgerVersion };
  } catch {
    // A log that this version can't apply, such as a newer one, is left to the server that gets it.
    return { mayHaveSessions: true, ledgerVersion: 0 };
  }
}
