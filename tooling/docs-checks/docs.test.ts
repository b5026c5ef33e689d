import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { versions } from '../release/versions.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';
import { anchorOf, linkPattern, sectionsOf } from './markdown.mjs';

const root = resolve(import.meta.dirname, '../..');
const documents = sourceFiles(/\.md$/);

function headingsOf(page: string): readonly string[] {
  const text = readFileSync(page, 'utf8').replaceAll(/^```.*?^```/gms, '');
  return [...text.matchAll(/^#+ +(.+)$/gm)].map(([, heading]) => heading as string);
}

it.each(documents)('%s has no dead link', (document) => {
  const text = readFileSync(join(root, document), 'utf8');
  // A changeset's text ends up in the changelog at the root.
  const directory = document.startsWith('.changeset/') ? root : join(root, dirname(document));
  const dead = [...text.matchAll(linkPattern)].filter(([, target = '', anchor]) => {
    const path = target === '' ? join(root, document) : join(directory, target);
    if (!existsSync(path)) return true;
    return anchor !== undefined && path.endsWith('.md') && !headingsOf(path).map(anchorOf).includes(anchor);
  });
  expect(dead.map(([link]) => link)).toEqual([]);
});

it('docs/README.md lists each page of the manual and each client once', () => {
  const sections = sectionsOf(readFileSync(join(root, 'docs/README.md'), 'utf8'));
  const listed = sections.flatMap(({ entries }) => entries.map(({ path }) => posix.join('docs', path)));
  const pattern = /^(docs\/(?!README).+|clients\/\w+\/README)\.md$/;
  expect(listed.filter((path) => pattern.test(path)).sort()).toEqual(sourceFiles(pattern));
});

it('the README links to at most 20 pages', () => {
  const targets = [...readFileSync(join(root, 'README.md'), 'utf8').matchAll(linkPattern)].map(([, path = '']) => path);
  const pages = new Set(targets.filter((path) => path !== '' && !path.endsWith('.png')));
  expect(pages.size).toBeLessThanOrEqual(20);
});

/** The pages whose subject is the releases. All others describe today's product. */
const aboutReleases = [
  '.changeset/',
  'CHANGELOG.md',
  'docs/run/upgrading.md',
  'docs/reference/versions.md',
  'labs/e2e/src/released/samples/README.md',
];

it('only the pages about releases name a version of lic', () => {
  const names = new Set(versions.map(({ version }) => version));
  const found = documents
    .filter((document) => !aboutReleases.some((path) => document.startsWith(path)))
    .flatMap((document) => {
      const numbers = readFileSync(join(root, document), 'utf8').match(/\d+(\.\d+)+/g) ?? [];
      return numbers.filter((number) => names.has(number)).map((version) => `${document}: ${version}`);
    });
  expect(found, 'move these to docs/run/upgrading.md or docs/reference/versions.md').toEqual([]);
});

/** The pages that describe the all-in-one package. */
const aboutAllInOne = [...aboutReleases, 'docs/run/install.md', 'docs/reference/packages.md'];

it('the manual, the packages and the examples import the separate packages, not the all-in-one package', () => {
  const allInOnePath = /from 'lic(\/\w+)?'|`lic\/(node|testing|vendor)`/;
  const found = sourceFiles(/^(docs|packages|apps|examples)\/.+\.(md|ts)$/)
    .filter((path) => !aboutAllInOne.some((page) => path.startsWith(page)))
    .filter((path) => allInOnePath.test(readFileSync(join(root, path), 'utf8')));
  expect(found).toEqual([]);
});

const sources = sourceFiles(/\.(ts|mjs|pml|py)$/);

it('comments and messages name only pages and headings that exist', () => {
  const wrong = sources.flatMap((path) => {
    // A reference may be wrapped over two comment lines.
    const text = readFileSync(join(root, path), 'utf8').replaceAll(/\n\s*(?:\*|\/\/) /g, ' ');
    const named = text.matchAll(
      /(?<![\w./-])((?:docs|packages|apps|examples|labs|tooling)\/[\w./-]+\.md)(?:, ([A-Z][^)"\n]*)\))?/g,
    );
    // A page in parentheses must also be given by its path from the root.
    const inParentheses = text.matchAll(/(?<!\])[(;] ?([\w./-]+\.md)[,)]/g);
    return [...named, ...inParentheses].flatMap(([cited, page = '', heading]) => {
      if (!existsSync(join(root, page))) return [`${path}: ${cited}`];
      if (heading === undefined) return [];
      return headingsOf(join(root, page)).includes(heading) ? [] : [`${path}: ${cited}`];
    });
  });
  expect(wrong).toEqual([]);
});
