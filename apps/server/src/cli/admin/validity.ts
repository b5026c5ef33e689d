import { protocolLimits } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { parseDurationMs } from '../../config/duration.ts';
import { usageError } from '../../system/usage-error.ts';

/** How far the servers' clocks may be ahead of this machine's, before a repeated `--expires` counts as a shorter one. */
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

/**
 * Whether access that is valid `until` then can stem from an earlier run with the same `--expires`. That option counts
 * from now, so a repeated command would otherwise extend the access each time.
 */
export function isSameValidity(until: string | undefined, forMs: number | undefined): boolean {
  if (until === undefined || forMs === undefined) return until === undefined && forMs === undefined;
  return Date.parse(until) <= runtime.now() + forMs + clockSlackMs;
}
