import type { FieldStream } from './field-stream.ts';

/**
 * The wait before checkouts open after forming or a recovery (guarantee M5 Recovery). Its lengths are fixed when it
 * begins, so a later license can't shorten them. All times count from that beginning, on the leaders' monotonic clocks.
 */
export interface OpeningWait {
  /** The wait of each name that `shorterMs` lacks, including names that a later license adds. */
  readonly longestMs: number;
  /** The feature names with a shorter wait, sorted by name. */
  readonly shorterMs: ReadonlyMap<string, number>;
  /** The time that the leaders have committed as waited. */
  readonly waitedMs: number;
}

/** Streams a wait. A snapshot reader has none yet, and gets the stored one. */
export function streamOpeningWait(stream: FieldStream, wait: OpeningWait | undefined): OpeningWait {
  const longestMs = stream.uint(wait?.longestMs ?? 0);
  const waitedMs = stream.uint(wait?.waitedMs ?? 0);
  const count = stream.uint(wait?.shorterMs.size ?? 0);
  if (wait !== undefined) {
    for (const [name, waitMs] of wait.shorterMs) {
      stream.text(name);
      stream.uint(waitMs);
    }
    return wait;
  }
  const shorterMs = new Map<string, number>();
  for (let at = 0; at < count; at++) shorterMs.set(stream.text(''), stream.uint(0));
  return { longestMs, shorterMs, waitedMs };
}
