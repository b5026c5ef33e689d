import { expect, it } from 'vitest';
import { boundedLogger, logLimits } from './bounded-logger.ts';
import { TestClock } from './test-clock.test.fixture.ts';

const { rate, kindsMax, idleMsMin, reportMsMax } = logLimits;

function setUp() {
  const lines: object[] = [];
  const write = (message: string, fields?: object): void => void lines.push({ message, ...fields });
  const plain: ReturnType<typeof boundedLogger> = {
    debug: write,
    info: write,
    warn: write,
    error: write,
    child: () => plain,
  };
  const clock = new TestClock();
  return { clock, take: () => lines.splice(0), logger: boundedLogger(plain, clock) };
}

function afterFlood() {
  const log = setUp();
  for (let line = 0; line < rate.burst + 7; line++) log.logger.warn('refused', { code: 'BUSY', line });
  expect(log.take()).toHaveLength(rate.burst);
  return log;
}

it('a flood hides no other message or code, no debug line, and no line of a child', () => {
  const { logger, take } = afterFlood();
  logger.info('listening');
  logger.warn('refused', { code: 'NO_PLACES' });
  logger.debug('refused', { code: 'BUSY' });
  logger.child({ customer: 'acme' }).warn('refused', { code: 'BUSY' });
  expect(take()).toHaveLength(4);
});

it('the next line of a kind says how many were dropped', async () => {
  const { logger, take, clock } = afterFlood();
  await clock.run(1_000);
  logger.warn('refused', { code: 'BUSY', line: 0 });
  await clock.run();
  expect(take()).toEqual([{ message: 'refused', code: 'BUSY', line: 0, dropped: 7 }]);
});

it('dropped lines are reported even if none of their kind follows', async () => {
  const { take, clock } = afterFlood();
  await clock.run(reportMsMax);
  expect(take()).toEqual([{ message: 'refused', code: 'BUSY', dropped: 7 }]);
});

it('messages that differ each time are bounded together, and idle kinds make room', async () => {
  const { logger, take, clock } = setUp();
  for (let line = 0; line < 2 * kindsMax; line++) logger.error(`refused: ${line}`);
  expect(take()).toHaveLength(kindsMax + rate.burst);
  await clock.run(idleMsMin + 1_000);
  take();
  for (let line = 0; line < rate.burst; line++) logger.info('a new kind');
  expect(take()).toHaveLength(rate.burst);
});

it('a steady flood of different messages stays bounded', async () => {
  const { logger, take, clock } = setUp();
  const seconds = 3;
  for (let second = 0; second < seconds; second++) {
    for (let line = 0; line < kindsMax; line++) logger.error(`refused: ${second} ${line}`);
    await clock.run(1_000);
  }
  expect(take().length).toBeLessThanOrEqual(kindsMax + rate.burst + seconds);
});
