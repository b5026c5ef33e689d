import { readFileSync } from 'node:fs';
import { type ClientLogger, createClient } from '@lic/client';
import { createClient as createNodeClient } from '@lic/client/node';
import type { Logger as ServerLogger, TransportFactory } from '@lic/interfaces';
import { tcp } from '@lic/transport-tcp';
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

test.for<[string, (log: Logger) => ClientLogger]>([
  ['pino', (log) => log],
  ["pino's child", (log) => log.child({ service: 'compare' })],
  ['the adapter', fromPino],
])('a client logs all fields to %s', async ([, loggerOf]) => {
  for (const create of [createClient, createNodeClient]) {
    const lines: unknown[] = [];
    const logger = loggerOf(pino({}, { write: (line: string) => void lines.push(JSON.parse(line)) }));
    const transport: TransportFactory = (context) => {
      context.logger.child({ transport: 'own' }).warn('100%s failed', { feature: 'compare', err: new Error('why') });
      return tcp()(context);
    };
    const identity = { user: 'ann', host: 'desk' };
    // The client makes no call, so it never connects.
    await create({
      servers: ['tcp://127.0.0.1:7411'],
      transports: [transport],
      insecure: true,
      identity,
      logger,
    }).close();
    const fields = { transport: 'own', feature: 'compare', err: { message: 'why' } };
    expect(lines).toMatchObject([{ level: 40, msg: '100%s failed', ...fields }]);
  }
});
