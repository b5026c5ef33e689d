import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { failAtLongLine, inputLineBytesMax } from './long-lines.ts';

it('passes any amount of short lines, and ends an endless one', async () => {
  const bytes = Buffer.alloc(inputLineBytesMax / 2);
  function* chunks(): Generator<Buffer> {
    for (let line = 0; line < 3; line++) yield* [bytes, Buffer.from('\n')];
    for (;;) yield bytes;
  }
  const input = Readable.from(chunks());
  failAtLongLine(input);
  const lengths: number[] = [];
  const read = async (): Promise<void> => {
    for await (const line of createInterface({ input })) lengths.push(line.length);
  };
  await expect(read()).rejects.toMatchObject({ code: 'FILE_TOO_LARGE' });
  expect(lengths).toEqual([bytes.length, bytes.length, bytes.length]);
});
