import { type LogFields, type Logger, silentLogger } from '@lic/interfaces';
import { callBack } from '../events/call-back.ts';
import { checkMethods, isObject } from './arguments.ts';
import type { ClientLogger } from './options.ts';

const levels = ['debug', 'info', 'warn', 'error'] as const;

type Level = (typeof levels)[number];

/** Pino takes the fields first, and drops those that follow the message. */
type Pino = Record<Level, (fields: LogFields, message: string) => void>;

/**
 * Validates the product's logger. The result has `child`, and ignores errors of writing, such as a full disk. Throws
 * `INVALID_ARGUMENT`.
 */
export function checkedLogger(logger?: ClientLogger): Logger {
  if (logger === undefined) return silentLogger;
  checkMethods(logger, 'logger', levels, 'console');
  return guarded(logger);
}

/** Winston has both members too, but no `levels.values`. A copy of pino's own properties lacks the method. */
function isPino(logger: object): logger is Pino {
  return 'isLevelEnabled' in logger && 'levels' in logger && isObject(logger.levels) && 'values' in logger.levels;
}

function guarded(logger: ClientLogger, common?: LogFields): Logger {
  const pino: Pino | undefined = isPino(logger) ? logger : undefined;
  const write = (level: Level) => (message: string, own?: LogFields) =>
    callBack(silentLogger, level, () => {
      const fields = { ...common, ...own };
      return pino ? pino[level](fields, message) : logger[level](message, fields);
    });
  return {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
    child: (fields) => (logger.child ? guarded(logger.child(fields)) : guarded(logger, { ...common, ...fields })),
  };
}
