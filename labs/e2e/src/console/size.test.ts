import { gzipSync } from 'node:zlib';
import { consoleFiles } from '@lic/console';
import { expect, it } from 'vitest';

it('the console is smaller than 150 kB, gzipped', () => {
  const sizes = Object.values(consoleFiles).map(({ text }) => gzipSync(text).length);
  expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThan(150_000);
});
