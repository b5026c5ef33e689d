import type { Clock } from './clock.ts';
import { TokenBucket } from './token-bucket.ts';

/** The limits of a log. A kind of line is a message together with its field `code`. */
export const logLimits = {
  /** The rate limit for the lines of one kind. A whole lab may activate simultaneously. */
  rate: { perSecond: 1, burst: 200 },
  /** The kinds that are limited separately. All further ones share one limit. */
  kindsMax: 1_000,
  /** How long a kind must have had its whole burst available, before it makes room for another one. */
  idleMsMin: 60_000,
  /** The longest time until dropped lines are reported. */
  reportMsMax: 60_000,
} as const;

type Fields = Readonly<Record<string, unknown>>;
type Level = 'info' | 'warn' | 'error';

/** The `Logger` of `@lic/interfaces`, which this package can't import. */
interface Logger extends Record<Level | 'debug', (message: string, fields?: Fields) => void> {
  child(fields: Fields): Logger;
}

/**
 * Limits each kind of line, so that a flood neither fills the disk nor hides other lines. A later line of that kind has
 * the number of those that were `dropped`. Each child has its own limits, and debug lines have none.
 */
export function boundedLogger(logger: Logger, clock: Clock): Logger {
  /** The limit of each kind, least recently used first. */
  const kinds = new Map<string, LineLimit>();
  const otherKinds = new LineLimit(logger, clock);

  const makeRoom = (): boolean => {
    if (kinds.size < logLimits.kindsMax) return true;
    const [oldest = ''] = kinds.keys();
    return kinds.get(oldest)?.isIdle === true && kinds.delete(oldest);
  };
  const limitOf = (kind: string): LineLimit => {
    if (!kinds.has(kind) && !makeRoom()) return otherKinds;
    const limit = kinds.get(kind) ?? new LineLimit(logger, clock);
    kinds.delete(kind);
    kinds.set(kind, limit);
    return limit;
  };
  const bounded = (level: Level) => (message: string, fields?: Fields) =>
    limitOf(JSON.stringify([message, fields?.['code']])).log(level, message, fields);

  return {
    debug: (message, fields) => logger.debug(message, fields),
    info: bounded('info'),
    warn: bounded('warn'),
    error: bounded('error'),
    child: (fields) => boundedLogger(logger.child(fields), clock),
  };
}

class LineLimit {
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #bucket = new TokenBucket(logLimits.rate);
  #dropped = 0;
  /** Reports the end of a flood, after which no line of its kind may follow. */
  #report: ReturnType<Clock['setTimer']> | undefined;

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
  }

  get isIdle(): boolean {
    return this.#bucket.fullAtMs + logLimits.idleMsMin <= this.#clock.monotonic();
  }

  log(level: Level, message: string, fields: Fields | undefined): void {
    if (this.#bucket.take(this.#clock.monotonic())) {
      this.#write(level, message, fields);
      return;
    }
    this.#dropped++;
    const code = fields?.['code'];
    const report = (): void => this.#write(level, message, code === undefined ? {} : { code });
    this.#report ??= this.#clock.setTimer(logLimits.reportMsMax, report, { keepAlive: false });
  }

  #write(level: Level, message: string, fields: Fields | undefined): void {
    const dropped = this.#dropped;
    this.#dropped = 0;
    this.#report?.cancel();
    this.#report = undefined;
    this.#logger[level](message, dropped === 0 ? fields : { ...fields, dropped });
  }
}
