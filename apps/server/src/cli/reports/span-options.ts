import { usageError } from '@lic/common/src/system/usage-error.ts';
import { errorMessage } from '@lic/interfaces';
import { readDate } from '@lic/runtime/internal/input';
import type { TimeSpan } from '@lic/usage';
import { spanOf as spanInZone } from '@lic/usage/internal';

/** The options `--from`, `--to` and `--zone`. */
export interface SpanOptions {
  readonly from?: string;
  readonly to?: string;
  readonly zone?: string;
}

/**
 * Parses `--from` and `--to`. Each is a timestamp or a date in the zone; the date of `--to` is included.
 *
 * @throws A usage error for any other text or an unknown zone, or if the range ends before it begins.
 */
export function spanOf({ from, to, zone }: SpanOptions): TimeSpan {
  if (from !== undefined) checkTime('--from', from);
  if (to !== undefined) checkTime('--to', to);
  try {
    return spanInZone({ from, to, zone });
  } catch (error) {
    throw usageError(errorMessage(error));
  }
}

function checkTime(option: string, text: string): void {
  // A time without a zone would differ between machines.
  if (readDate(text).iso === text && !/T[\d:.]+$/.test(text)) return;
  const expected = 'a date, such as 2026-12-17, or a timestamp with its zone, such as 2026-12-17T08:00Z';
  throw usageError(`${option} takes ${expected}, not ${JSON.stringify(text)}.`);
}
