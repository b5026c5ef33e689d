import { doubtAboutNumber, readNumber } from '@lic/runtime/internal/input';
import * as z from 'zod';

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const durationPattern = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/;

/** Parses a duration such as `250ms`, `60s`, `1.5m`, `24h` or `1d`. Returns undefined for any other text. */
export function parseDurationMs(text: string): number | undefined {
  const [, amount = '', unit = ''] = durationPattern.exec(text.trim()) ?? [];
  // Released configurations may have `1.500s`, and a server must start with them.
  const ms = (unit === 'ms' ? readNumber(amount) : Number.parseFloat(amount)) * (unitMs[unit] ?? 0);
  return Number.isNaN(ms) ? undefined : ms;
}

/** Why a duration such as `3.600ms` is refused, to append to a message. Empty for any other text. */
export function durationDoubt(text: string): string {
  const doubt = doubtAboutNumber(durationPattern.exec(text.trim())?.[1] ?? '');
  return doubt === undefined ? '' : `; ${doubt}`;
}

const expected = 'expected a duration such as 250ms, 60s, 5m or 24h';

/** A duration in a configuration file, above 0 and at most `msMax`. Its output is in milliseconds. */
export function durationSchema(msMax = Number.MAX_SAFE_INTEGER) {
  return z
    .string({ error: expected })
    .transform((text, context) => {
      const ms = parseDurationMs(text);
      if (ms !== undefined && ms > 0 && ms <= msMax) return ms;
      const bound = ms === undefined ? durationDoubt(text) : ms <= 0 ? ', more than 0' : `, at most ${msMax / 1_000}s`;
      context.addIssue({ code: 'custom', message: `${expected}${bound}` });
      return z.NEVER;
    })
    .meta({ type: 'duration', pattern: durationPattern.source });
}
