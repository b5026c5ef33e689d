import { once } from 'node:events';
import { createServer } from 'node:net';
import { buildSync } from 'esbuild';
import { expect, it } from 'vitest';
import { execFileAsync } from './children.ts';
import { blockCount, freeBasePort, reservationsMax } from './free-ports.ts';

it('returns no port that this process or another one has reserved and not used yet', { tags: 'slow' }, async () => {
  const own = await Promise.all(Array.from({ length: reservationsMax }, freeBasePort));
  expect(new Set(own).size).toBe(reservationsMax);

  const contents = `import { freeBasePort } from './free-ports.ts';
    for (let call = 0; call < ${blockCount}; call += 1) console.log(String(await freeBasePort()));`;
  const stdin = { contents, resolveDir: import.meta.dirname };
  const [program] = buildSync({ stdin, bundle: true, write: false, platform: 'node', format: 'esm' }).outputFiles;
  const { stdout } = await execFileAsync(process.execPath, ['--input-type=module', '-e', program?.text ?? '']);
  const others = stdout.trim().split('\n').map(Number);
  expect(others).toHaveLength(blockCount);
  expect(others.filter((port) => own.includes(port))).toEqual([]);
});

it('skips the ports of a server that has outlived its reservation', { tags: 'slow' }, async () => {
  const base = await freeBasePort();
  await using server = createServer().listen(base + 21, '127.0.0.1');
  await once(server, 'listening');
  for (let call = 0; call < 2 * blockCount; call += 1) expect(await freeBasePort()).not.toBe(base);
});
