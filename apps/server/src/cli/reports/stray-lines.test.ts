import type { UsageLines } from '@lic/core';
import { expect, it } from 'vitest';
import { refusingStrayLines, strayLimits } from './stray-lines.ts';

const batchLines = 1_000;

async function linesRead(lineOf: (at: number) => string, linesMax = Number.POSITIVE_INFINITY): Promise<number> {
  async function* batches(): AsyncGenerator<UsageLines> {
    for (let line = 1; line <= linesMax; line += batchLines)
      yield { source: 'standard input', line, texts: Array.from({ length: batchLines }, (_, at) => lineOf(line + at)) };
  }
  let lines = 0;
  for await (const { texts } of refusingStrayLines(batches())) lines += texts.length;
  return lines;
}

const long = 'x'.repeat(1_000_000);

it.each<[string, (at: number) => string]>([
  ['blank lines', () => ''],
  ['text', () => 'y'],
  ['long lines', () => long],
  ['one record', () => '{"n":1,"kind":"opened"}'],
])('refuses an endless stream of %s', async (_, lineOf) => {
  await expect(linesRead(lineOf)).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining('not a usage record'),
  });
});

it('passes a longer record with some damaged lines', async () => {
  const lines = strayLimits.linesMax + batchLines;
  expect(await linesRead((at) => (at % 1_000 === 0 ? 'damaged' : `{"n":${at},`), lines)).toBe(lines);
});
