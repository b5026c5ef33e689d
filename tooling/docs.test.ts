import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { sourceFiles } from './source-files.mjs';

const root = resolve(import.meta.dirname, '..');
const documents = sourceFiles(/\.md$/);

const linkPattern = /\]\((?!https?:|mailto:)([^)#\s]*)(?:#([^)]*))?\)/g;

function headingsOf(page: string): readonly string[] {
  const text = readFileSync(page, 'utf8').replaceAll(/^```.*?^```/gms, '');
  return [...text.matchAll(/^#+ +(.+)$/gm)].map(([, heading]) => heading as string);
}

/** The anchors that GitHub generates for a page's headings. */
function anchorsOf(page: string): readonly string[] {
  return headingsOf(page).map((heading) =>
    heading
      .trim()
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-'),
  );
}

it.each(documents)('%s has no dead link', (document) => {
  const text = readFileSync(join(root, document), 'utf8');
  const dead = [...text.matchAll(linkPattern)].filter(([, target = '', anchor]) => {
    const path = target === '' ? join(root, document) : join(root, dirname(document), target);
    if (!existsSync(path)) return true;
    return anchor !== undefined && path.endsWith('.md') && !anchorsOf(path).includes(anchor);
  });
  expect(dead.map(([link]) => link)).toEqual([]);
});

const sources = sourceFiles(/\.(ts|mjs|pml|py)$/);

it('comments and messages name only pages and headings that exist', () => {
  const wrong = sources.flatMap((path) => {
    // A reference may be wrapped over two comment lines.
    const text = readFileSync(join(root, path), 'utf8').replaceAll(/\n\s*(?:\*|\/\/) /g, ' ');
    const named = text.matchAll(
      /(?<![\w./-])((?:docs|packages|apps|examples|labs|tooling)\/[\w./-]+\.md)(?:, ([A-Z][^)"\n]*)\))?/g,
    );
    return [...named].flatMap(([cited, page = '', heading]) => {
      if (!existsSync(join(root, page))) return [`${path}: ${cited}`];
      if (heading === undefined) return [];
      return headingsOf(join(root, page)).includes(heading) ? [] : [`${path}: ${cited}`];
    });
  });
  expect(wrong).toEqual([]);
});
