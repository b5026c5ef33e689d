import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { blocks } from './page.ts';

it('every block of commands in docs/operations.md has a name, by which a test runs it', () => {
  const tests = ['package.long.test.ts', 'containers.long.test.ts', 'site.ts']
    .map((file) => readFileSync(new URL(file, import.meta.url), 'utf8'))
    .join();
  const commands = blocks.filter(({ language }) => language !== 'yaml' && language !== 'json');
  expect(commands.filter(({ name }) => !tests.includes(`.run('${name}')`))).toEqual([]);
  expect(new Set(commands.map(({ name }) => name)).size).toBe(commands.length);
});
