import { type LogFields, type Logger, silentLogger } from '@lic/interfaces';
import { callBack } from '../events/call-back.ts';
import { checkMethods } from './arguments.ts';
import type { ClientLogger } from './options.ts';

const levels = ['debug', 'info', 'warn', 'error'] as const;

/**
 * Validates the product's logger. The result has `child`, and ignores errors of writing, such as a full disk. Throws
 * `INVALID_ARGUMENT`.
 */
export function checkedLogger(logger?: ClientLogger): Logger {
  if (logger === undefined) return silentLogger;
  checkMethods(logger, 'logger', levels, 'console');
  return guarded(logger);
}

function guarded(logger: ClientLogger, common?: LogFields): Logger {
  const write = (level: (typeof levels)[number]) => (message: string, fields?: LogFields) =>
    callBack(silentLogger, level, () => logger[level](message, { ...common, ...fields }));
  return {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
    child: (fields) => (logger.child ? guarded(logger.child(fields)) : guarded(logger, { ...common, ...fields })),
  };
}
