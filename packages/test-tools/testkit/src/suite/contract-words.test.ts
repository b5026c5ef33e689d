import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { collectCases } from './collected-cases.ts';
import { everySuite } from './testing/every-suite.ts';

const contracts = join(import.meta.dirname, '../../../../interfaces/src');

it.each(Object.entries(everySuite))('%s names promises that stand in the contract, word for word', (_name, suite) => {
  const words = [...suite.contract.map((file) => join(contracts, file)), join(import.meta.dirname, 'manifest.ts')]
    .map((path) => wordsOf(readFileSync(path, 'utf8')))
    .join(' ');
  const unknown = collectCases((runner) => suite.declare(runner)).filter(
    ({ promise }) => promise === '' || !words.includes(promise),
  );
  expect(unknown.map(({ name, promise }) => `${name}: ${promise}`)).toEqual([]);
});

/** Joins the comments of a source file into one line. */
function wordsOf(source: string): string {
  return [...source.matchAll(/\/\*\*(.*?)\*\//gs)]
    .map(([, comment = '']) => comment.replace(/^\s*\* ?/gm, '').replace(/\{@link ([\w.]+)\}/g, '$1'))
    .join(' ')
    .replace(/\s+/g, ' ');
}
