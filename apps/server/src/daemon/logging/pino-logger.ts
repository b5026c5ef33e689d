import { visible } from '@lic/common/src/output/print.ts';
import type { LogFields, Logger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { type DestinationStream, type Level, levels, type Logger as PinoLogger, pino, stdSerializers } from 'pino';

/** A logger whose level can be changed, also for loggers derived from it. */
export interface LevelledLogger extends Logger {
  setLevel(level: Level): void;
}

/** Logs one JSON object per line. */
export function createPinoLogger(level: Level, stream: DestinationStream): LevelledLogger {
  const threshold = { value: levels.values[level]! };
  const logger = pino(
    {
      // Pino's child loggers keep the level that they were created with, so pino logs everything and `adapt` filters.
      level: 'trace',
      base: { pid: process.pid },
      timestamp: () => `,"time":"${new Date(runtime.now()).toISOString()}"`,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { err: stdSerializers.errWithCause },
    },
    { write: (line: string) => stream.write(visible(line)) },
  );
  return {
    ...adapt(logger, threshold),
    setLevel: (next) => {
      threshold.value = levels.values[next]!;
    },
  };
}

function adapt(logger: PinoLogger, threshold: { readonly value: number }): Logger {
  const write = (level: 'debug' | 'info' | 'warn' | 'error') => {
    const value = levels.values[level]!;
    return (message: string, fields?: LogFields): void => {
      if (value >= threshold.value) logger[level](fields ?? {}, message);
    };
  };
  return {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
    child: (fields) => adapt(logger.child(fields), threshold),
  };
}
