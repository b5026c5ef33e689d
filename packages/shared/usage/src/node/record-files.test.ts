import { mkdir, writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import type { UsageLines } from '@lic/core';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { lineBytesMax, linesOf, linesOfPaths } from './record-files.ts';

async function all(lines: AsyncIterable<UsageLines>) {
  const found: UsageLines[] = [];
  for await (const piece of lines) found.push(piece);
  return found;
}
const textsOf = async (...paths: readonly string[]) => (await all(linesOfPaths(paths))).flatMap(({ texts }) => texts);

describe('files of a usage record', () => {
  it('are read in record order, also from a data directory or compressed', async () => {
    const at = await temporaryDirectory();
    const usage = at('usage');
    await mkdir(usage);
    await writeFile(at('usage', '2026-12-18-000000000003.jsonl'), 'c\nd\n');
    await writeFile(at('usage', '2026-12-17-000000000001.jsonl.gz'), gzipSync('a\nb\n'));
    await writeFile(at('usage', 'notes.txt'), 'x\n');
    expect(await textsOf(usage)).toEqual(['a', 'b', 'c', 'd']);
    expect(await textsOf(at())).toEqual(['a', 'b', 'c', 'd']);
    expect(await textsOf(at('usage', 'notes.txt'))).toEqual(['x']);
  });

  it('that are missing or of another kind are usage errors', async () => {
    const at = await temporaryDirectory();
    await expect(textsOf(at())).rejects.toMatchObject({ code: 'USAGE' });
    await expect(textsOf(at('missing.jsonl'))).rejects.toMatchObject({ code: 'USAGE' });
    await writeFile(at('broken.gz'), 'not packed');
    await expect(textsOf(at('broken.gz'))).rejects.toMatchObject({ code: 'USAGE' });
  });
});

const piecesOf = async function* (...pieces: readonly (string | Uint8Array)[]) {
  for (const piece of pieces) yield Buffer.from(piece as string);
};

describe('lines', () => {
  it('are joined across chunk boundaries', async () => {
    const text = 'äöü\n{"n":2}\n\nlast';
    const bytes = Buffer.from(text);
    for (let end = 0; end <= bytes.length; end++) {
      const lines = await all(linesOf('a', piecesOf(bytes.subarray(0, end), bytes.subarray(end))));
      expect(lines.flatMap(({ texts }) => texts)).toEqual(['äöü', '{"n":2}', '', 'last']);
      for (const [index, { line }] of lines.entries())
        expect(line).toBe(1 + lines.slice(0, index).flatMap(({ texts }) => texts).length);
      expect(lines.at(-1)).toMatchObject({ texts: ['last'], isOpen: true });
    }
  });

  it('with invalid UTF-8 are never mistaken for other lines', async () => {
    const lines = await all(linesOf('a', piecesOf(Buffer.from([0x61, 0xff, 0x0a, 0x62, 0x0a]))));
    expect(lines).toEqual([{ source: 'a', line: 1, texts: ['\uFFFDa\uFFFD', 'b'] }]);
  });

  it('are refused beyond the maximum length', async () => {
    let read = 0;
    const endless = async function* () {
      for (;;) {
        read += 1_048_576;
        yield Buffer.alloc(1_048_576, 'x');
      }
    };
    expect(await all(linesOf('a', endless()))).toMatchObject([{ line: 1, isOpen: true }]);
    expect(read).toBeLessThan(lineBytesMax + 2 * 1_048_576);
  });

  it('are absent in an empty file, which is reported by name', async () => {
    expect(await all(linesOf('a', piecesOf()))).toEqual([{ source: 'a', line: 1, texts: [], isOpen: true }]);
  });
});
