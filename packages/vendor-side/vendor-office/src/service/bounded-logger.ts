import type { LogFields, Logger } from '@lic/interfaces';
import { type Clock, TokenBucket } from '@lic/overload';

/** The rate limit for the lines of one message and error code. A whole lab may activate at once. */
const lineRate = { perSecond: 1, burst: 200 };

/**
 * Limits each kind of line, so that a flood neither fills the disk nor hides other lines. The next line of that kind
 * has the number of those that were `dropped`. Messages and codes must come from fixed lists.
 */
export function boundedLogger(logger: Logger, clock: Clock): Logger {
  const kinds = new Map<string, { readonly bucket: TokenBucket; dropped: number }>();
  const bounded = (level: 'debug' | 'info' | 'warn' | 'error') => (message: string, fields?: LogFields) => {
    const key = JSON.stringify([message, fields?.['code']]);
    const kind = kinds.get(key) ?? { bucket: new TokenBucket(lineRate), dropped: 0 };
    kinds.set(key, kind);
    const { dropped } = kind;
    kind.dropped = kind.bucket.take(clock.monotonic()) ? 0 : dropped + 1;
    if (kind.dropped === 0) logger[level](message, { ...fields, ...(dropped > 0 && { dropped }) });
  };
  const child = (fields: LogFields): Logger => boundedLogger(logger.child(fields), clock);
  return { debug: bounded('debug'), info: bounded('info'), warn: bounded('warn'), error: bounded('error'), child };
}
