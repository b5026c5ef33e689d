import { subscribe } from 'node:diagnostics_channel';
import { type CallTrace, isLicError } from '@lic/client/node';
import type { Logger } from 'pino';

/** Logs a line for each finished call of any client in this process. */
export function logCalls(logger: Logger): void {
  subscribe('tracing:lic:client:asyncEnd', (message) => {
    const { call, user, label, grants, error } = message as CallTrace;
    const code = isLicError(error) ? error.code : undefined;
    logger.info({ user, label, waitedMs: grants[0]?.waitedMs, code }, call);
  });
}
