import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { UsageLines } from '@lic/core';

/** How much of an input may be something other than consecutive records. A damaged file stays far below this. */
export const strayLimits = { linesMax: 100_000, charsMax: 64 * 1024 * 1024 } as const;

const recordStart = /^\{"n":(\d+),/;

/**
 * Passes on the lines of a usage record of any length. A check goes on after a bad line, so it would never end on an
 * endless pipe.
 *
 * @throws A usage error once too many lines are not records, or have no higher number than the record before them.
 */
export async function* refusingStrayLines(batches: AsyncIterable<UsageLines>): AsyncGenerator<UsageLines> {
  const stray = { lines: 0, chars: 0 };
  let first: string | undefined;
  let last = 0;
  for await (const batch of batches) {
    for (const [at, text] of batch.texts.entries()) {
      const n = Number(recordStart.exec(text)?.[1] ?? last);
      const isStray = n <= last;
      last = n;
      if (!isStray) continue;
      first ??= `line ${batch.line + at} of ${batch.source}`;
      stray.lines++;
      stray.chars += text.length;
      if (stray.lines > strayLimits.linesMax || stray.chars > strayLimits.charsMax)
        throw usageError(`This is not a usage record: too many lines are not consecutive records, from ${first} on.`);
    }
    yield batch;
  }
}
