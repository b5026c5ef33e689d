import type { LicError, Runtime } from '@lic/interfaces';
import type { Activations } from '../activation/activations.ts';
import { expiredDenials, explained, lackingRecords } from '../activation/expired-denials.ts';
import type { Refresh, Source } from '../sources/source.ts';
import type { Failure } from './source-failures.ts';

interface FileRefreshParts {
  readonly runtime: Runtime;
  readonly signal: AbortSignal | undefined;
  /** The call's failures. Those of license files are removed when the files are read again. */
  readonly failures: Map<Source, LicError>;
  readonly sources: () => Promise<readonly Source[]>;
}

/** What the vendor's service can do for one call that the license files of activations deny. */
export interface FileRefresh {
  /** Refreshes the files that have denied the call. If one has changed, the call asks all sources again. */
  readonly refresh: Refresh;
  /** The denial of a file that has ended, with the reason why it was not refreshed. */
  explainExpiry(): Promise<Failure | undefined>;
}

/** Runs before a call, and waits a short time for the refreshes that are due anyway. */
export async function prepareFileRefresh(
  { schedule, attempts }: Activations,
  { runtime, signal, failures, sources }: FileRefreshParts,
): Promise<FileRefresh> {
  const beganMs = runtime.monotonic();
  const { expired, usable } = await schedule.beforeCall(signal);
  let wasRevived = false;
  return {
    async refresh() {
      const denying = expiredDenials(expired, failures).map(({ record }) => record);
      const lacking = lackingRecords(usable, failures);
      const [isRevived, isChanged] = await Promise.all([
        denying.length > 0 && schedule.revive(denying, beganMs, signal),
        lacking.length > 0 && schedule.lookForPurchase(lacking, beganMs, signal),
      ]);
      wasRevived = isRevived;
      if (!isRevived && !isChanged) return [];
      for (const source of failures.keys()) if (!source.servers) failures.delete(source);
      return sources();
    },
    explainExpiry: async () => (wasRevived ? undefined : explained(expiredDenials(expired, failures), attempts)),
  };
}
