import type { Logger } from '@lic/interfaces';

/** A logger that turns each entry above the level `debug` into one line. */
export function tracingLogger(trace: (line: string) => void, bound: object = {}): Logger {
  const withMessages = (_key: string, value: unknown): unknown => (value instanceof Error ? value.message : value);
  const log = (message: string, fields?: object): void =>
    trace(`${message} ${JSON.stringify({ ...bound, ...fields }, withMessages)}`);
  const child = (fields: object): Logger => tracingLogger(trace, { ...bound, ...fields });
  return { debug: () => {}, info: log, warn: log, error: log, child };
}
