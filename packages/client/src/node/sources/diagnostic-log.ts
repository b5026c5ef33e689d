import { appendFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { LogFields, Logger, Runtime } from '@lic/interfaces';
import { checkedLogger } from '../../options/client-logger.ts';

/** Adds the log that `LIC_LOG` names to the product's logger. Errors of writing are ignored. */
export function withDiagnosticLog(logger: Logger, runtime: Runtime): Logger {
  const name = process.env['LIC_LOG'];
  if (!name) return logger;
  const target = name === 'stderr' ? 2 : resolve(name);
  const write = (level: Exclude<keyof Logger, 'child'>) => (message: string, fields?: LogFields) => {
    logger[level](message, fields);
    const head = `${new Date(runtime.now()).toISOString()} lic[${process.pid}]`;
    appendFileSync(target, `${head} ${message} ${JSON.stringify(fields)}\n`, { mode: 0o600 });
  };
  return checkedLogger({ debug: write('debug'), info: write('info'), warn: write('warn'), error: write('error') });
}
