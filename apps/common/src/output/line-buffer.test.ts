import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { bufferLimits, LineBuffer } from './line-buffer.ts';

function bufferOnWriter() {
  const world = createVirtualWorld({ seed: 1 });
  const written: string[] = [];
  const writer = { pending: 0, failed: 0, write: (text: string) => void written.push(text.trim()) };
  const buffer = new LineBuffer(writer, world.runtime('lic'), { gapLine: (count) => `[${count}]`, keepAlive: false });
  return { world, written, writer, buffer };
}

it.each(['the reader returns', 'the process exits'])('keeps the newest lines until %s', async (end) => {
  const { world, written, writer, buffer } = bufferOnWriter();
  writer.pending = bufferLimits.pendingLines;
  for (const line of 'abcde') buffer.write(line.padEnd(bufferLimits.waitingChars / 2));
  await world.run({ forMs: 100 });
  expect([written, buffer.dropped]).toEqual([[], 3]);
  if (end === 'the process exits') buffer.flush();
  else writer.pending = 0;
  await world.run({ forMs: 100 });
  expect(written).toEqual(['[3]d', 'e']);
});

it('marks the gap after each failed write', () => {
  const { written, writer, buffer } = bufferOnWriter();
  for (const line of 'abcd') {
    buffer.write(line);
    if (line < 'c') writer.failed++;
  }
  expect(written).toEqual(['a', '[1]b', '[2]c', 'd']);
});
