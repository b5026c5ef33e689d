// docs.test.ts checks the links of pages, and the paths in JavaScript and Python. These are the other ways into the manual.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';
import { anchorOf } from './markdown.mjs';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

const shipped = sourceFiles(/^(Dockerfile$|(apps|monitoring|packages|packaging)\/)/).filter(
  (path) => !/\.(md|png|gz|test\.tsx?)$/.test(path),
);

/** Each match in the units, scripts, alert rules and sources, with its file. */
const matchesOf = (pattern: RegExp) =>
  shipped.flatMap((file) => [...read(file).matchAll(pattern)].map((match) => ({ file, match })));

function exists(page: string, anchor: string | undefined): boolean {
  if (!existsSync(join(root, page))) return false;
  const headings = read(page)
    .replaceAll(/^```.*?^```/gms, '')
    .match(/(?<=^#+ ).+/gm);
  return anchor === undefined || (headings ?? []).map(anchorOf).includes(anchor);
}

it('units, scripts, alerts and messages name only pages and anchors that exist', () => {
  // The packages install the manual below /usr/share/doc/lic/manual, and the site has a page for each file.
  const links = matchesOf(/(?:(?<![\w./-])|\/manual\/|\.\.\/)(docs\/[\w/-]+)\.(?:md|html)(?:#([\w-]+))?/g);
  expect(links.map(({ file }) => file)).toContain('packaging/linux/lic.service');
  const dead = links.filter(({ match: [, page, anchor] }) => !exists(`${page}.md`, anchor));
  expect(dead.map(({ file, match }) => `${file}: ${match[0]}`)).toEqual([]);
});

it('messages name only titles that pages of the manual have', () => {
  const titles = sourceFiles(/^docs\/.+\.md$/).map((page) => /^# (.+)/.exec(read(page))?.[1]);
  const named = matchesOf(/"([^"\n]+)" in the manual|manual's page "([^"\n]+)"/g);
  expect(named).not.toEqual([]);
  const dead = named.filter(({ match }) => !titles.includes(match[1] ?? match[2]));
  expect(dead.map(({ file, match }) => `${file}: ${match[0]}`)).toEqual([]);
});
