import { readFileSync } from 'node:fs';
import type { ClientLogger } from '@lic/client';
import type { Logger as ServerLogger } from '@lic/interfaces';
import { type Logger, pino } from 'pino';
import { expect, test } from 'vitest';

const fromPino = (log: Logger) => ({
  debug: (message: string, fields = {}) => log.debug(fields, message),
  info: (message: string, fields = {}) => log.info(fields, message),
  warn: (message: string, fields = {}) => log.warn(fields, message),
  error: (message: string, fields = {}) => log.error(fields, message),
  child: (fields: object) => fromPino(log.child(fields)),
});

test("the manual's adapter for pino fits a client and a server, and keeps all fields", () => {
  const page = readFileSync(new URL('../../../../../docs/reference/javascript-client.md', import.meta.url), 'utf8');
  expect(readFileSync(new URL(import.meta.url), 'utf8')).toContain(/const fromPino[^`]+/.exec(page)![0]);

  const lines: unknown[] = [];
  const log = pino({}, { write: (line: string) => void lines.push(JSON.parse(line)) });
  const logger: ServerLogger = fromPino(log) satisfies ClientLogger;
  logger.child({ server: 'primary' }).warn('failed', { feature: 'compare', err: new Error('why') });
  expect(lines).toMatchObject([{ msg: 'failed', server: 'primary', feature: 'compare', err: { message: 'why' } }]);
});
