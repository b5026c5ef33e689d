/**
 * Structured fields of a log line. Values must survive `JSON.stringify`; an `Error` under `err` is written with its
 * code and stack.
 */
export type LogFields = Readonly<Record<string, unknown>>;

/** The logger that the application passes to all packages. No method throws. */
export interface Logger {
  /** Logs details for debugging. */
  debug(message: string, fields?: LogFields): void;
  /** Logs an event that administrators may look for later, such as a change of leader or a loaded license. */
  info(message: string, fields?: LogFields): void;
  /** Logs that the service is degraded or soon will be, such as a lost standby or a clock alarm. */
  warn(message: string, fields?: LogFields): void;
  /** Logs an unexpected failure. */
  error(message: string, fields?: LogFields): void;
  /** Returns a logger that adds `fields` to every line. */
  child(fields: LogFields): Logger;
}

/** Logs nothing. The default if no logger is passed. */
export const silentLogger: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  child: () => silentLogger,
};
