import { parseDurationMs } from '@lic/common/src/config/duration.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { protocolLimits } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';

/** How far two readings of the time may differ, before a repeated `--expires` counts as another one. */
const clockSlackMs = 60_000;

/** The field of a request for the option `--expires`. */
export function validityOf(expires: string | undefined): { readonly forMs?: number } {
  if (expires === undefined) return {};
  const forMs = parseDurationMs(expires);
  if (forMs === undefined || forMs < 1 || forMs > protocolLimits.rightMsMax)
    throw usageError(
      `--expires must be a duration of at most ten years, such as 90d or 12h, not ${JSON.stringify(expires)}.`,
    );
  return { forMs };
}

/** The period of some access. Servers know its start from ledger version 16 on. */
interface Period {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
}

/**
 * Whether access can stem from an earlier run with the same `--expires`. That option counts from now, so a repeated
 * command would otherwise extend the access each time.
 */
export function isSameValidity({ since, until }: Period, forMs: number | undefined): boolean {
  if (until === undefined || forMs === undefined) return until === undefined && forMs === undefined;
  if (since === undefined) return Date.parse(until) <= runtime.now() + forMs + clockSlackMs;
  return Math.abs(Date.parse(until) - Date.parse(since) - forMs) <= clockSlackMs;
}
