import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { sourceFiles } from '../workspace/source-files.mjs';

const root = resolve(import.meta.dirname, '../..');
const page = ['guarantees.md', 'cluster-guarantees.md']
  .map((name) => readFileSync(join(root, 'docs/internals', name), 'utf8'))
  .join('\n');

/** The text of each rule by its heading, such as `L3 Hold`. */
const rules = new Map<string, string>();
for (const section of page.split(/^(?=##)/m)) {
  const rule = /^### ([A-Z]\d .+)$/m.exec(section)?.[1];
  if (rule !== undefined) rules.set(rule, section);
}

const sources = sourceFiles(/\.(ts|mjs|pml|py)$/);

/** The matches of `pattern` in the sources for which `isWrong` holds, each with its file. A citation may be wrapped. */
function wrongCitations(pattern: RegExp, isWrong: (found: string) => boolean): readonly string[] {
  return sources.flatMap((path) => {
    const text = readFileSync(join(root, path), 'utf8').replaceAll(/\n\s*(?:\*|\/\/) /g, ' ');
    return [...text.matchAll(pattern)].flatMap(([, found = '']) => (isWrong(found) ? [`${path}: ${found}`] : []));
  });
}

/** Whether a plain `npm test` runs a test of this file: it has more tests than tags `slow`, and no suite has the tag. */
function hasQuickTest(link: string): boolean {
  const text = readFileSync(join(root, 'docs/internals', link), 'utf8');
  const count = (pattern: RegExp): number => text.match(pattern)?.length ?? 0;
  return count(/^ *describe\b.*tags: 'slow'/gm) === 0 && count(/^ *(it|test)\b[.(]/gm) > count(/tags: 'slow'/g);
}

it('every guarantee names a test of `npm test` that proves it', () => {
  expect(rules.size).toBeGreaterThan(9);
  const promises = /^\| Promise .*\n.*\n((?:\|.*\n)+)/m.exec(page)?.[1]?.trim().split('\n') ?? [];
  expect(promises.length).toBeGreaterThan(5);
  const unproved = [...rules, ...promises.map((row) => [row, row] as const)].filter(
    ([, section]) => !section.match(/(?<=\]\()[^)]+(?<!\.long|\.ci)\.test\.ts(?=\))/g)?.some(hasQuickTest),
  );
  expect(unproved.map(([rule]) => rule)).toEqual([]);
});

it('sources cite guarantees by their current number and name', () => {
  const names = [...rules.keys()];
  const isUnknown = (cited: string): boolean => !names.some((name) => cited.startsWith(name));
  expect(wrongCitations(/\bguarantee ([A-Z]\d .{0,40})/g, isUnknown)).toEqual([]);
});
