import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { benchOptions, choose, parseOptions } from './options.ts';
import { parts } from './parts.ts';
import { storedRun } from './report/docs.ts';

const page = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

it('the README has valid commands, and uses every option', () => {
  const commands = [...page.matchAll(/^npm run bench -- (\S+(?: \S+)*)/gm)].map(([, args = '']) => args.split(' '));
  for (const args of commands) expect(choose(parts, parseOptions(args).only).size).toBeGreaterThan(0);
  expect(commands.flat()).toEqual(expect.arrayContaining(Object.keys(benchOptions).map((name) => `--${name}`)));
});

it('the README has a row for each part', () => {
  expect([...page.matchAll(/^\| `([\w-]+)` \|/gm)].map(([, name]) => name)).toEqual(Object.keys(parts));
});

it('can write each part of the docs alone', () => {
  const stored = storedRun().origins.map(({ part }) => part);
  expect(parseOptions(['--write-docs']).only?.split(',').sort()).toEqual(stored.toSorted());
  for (const only of stored)
    expect(parseOptions(['--write-docs', '--only', only])).toMatchObject({ plan: 'docs', only, isPartial: true });
});

it('refuses to write other parts or other sizes into the docs', () => {
  expect(() => parseOptions(['--write-docs', '--only', 'kills,flood'])).toThrow('the docs show no part flood');
  expect(() => parseOptions(['--write-docs', '--quick'])).toThrow('with --quick');
  expect(() => parseOptions(['--write-docs', '--tiny', '--only', 'kills,regions'])).toThrow('with --tiny');
});
