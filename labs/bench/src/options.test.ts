import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { benchOptions, choose, parseOptions } from './options.ts';
import { parts } from './parts.ts';

const page = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

it('the README has valid commands, and uses every option', () => {
  const commands = [...page.matchAll(/^npm run bench -- (\S+(?: \S+)*)/gm)].map(([, args = '']) => args.split(' '));
  for (const args of commands) expect(choose(parts, parseOptions(args).only)).not.toEqual([]);
  expect(commands.flat()).toEqual(expect.arrayContaining(Object.keys(benchOptions).map((name) => `--${name}`)));
});

it('the README has a row for each part', () => {
  expect([...page.matchAll(/^\| `([\w-]+)` \|/gm)].map(([, name]) => name)).toEqual(Object.keys(parts));
});

it('refuses to write the page from a part of a run', () => {
  expect(() => parseOptions(['--write-docs', '--only', 'kills'])).toThrow("can't be combined with --only");
  expect(() => parseOptions(['--write-docs', '--tiny', '--only', 'kills,regions'])).toThrow('with --tiny');
});
