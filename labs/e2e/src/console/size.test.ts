import { gzipSync } from 'node:zlib';
import { consoleFiles } from '@lic/console';
import { expect, it } from 'vitest';

const isDetector = (path: string): boolean => path.startsWith('/assets/jschardet');

it('the console is smaller than 155 kB, gzipped', () => {
  const files = Object.entries(consoleFiles).filter(([path]) => !isDetector(path));
  const sizes = files.map(([, { text }]) => gzipSync(text).length);
  expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThan(155_000);
});

it('the console loads the encoding detector only on demand', () => {
  const texts = Object.values(consoleFiles).map(({ text }) => text);
  expect(texts.join().match(/.{7}"[./\w]*\/jschardet[^"]*"/g)).toEqual([expect.stringMatching(/^import\(/)]);
});
