// A package is read without the repository, so it contains the pages that its README links to.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { root } from '../workspace/process.mjs';
import { changelogFile } from './changelog.mjs';
import { write } from './files.mjs';

/** A label may contain brackets, as in `host[:port]`. */
const linkPattern = /!?\[((?:[^[\]]|\[[^[\]]*\])*)\]\((?!https?:|mailto:)([^)#\s]+)(#[^)]*)?\)/g;

/** The paths of all pages in `docs`. */
export const manualPages = () =>
  readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md'))
    .map((path) => join(root, 'docs', path));

/** The changelog with its links as plain text, because they lead all over the manual. @param {string} [source] */
export const shippedChangelog = (source = changelogFile) => readFileSync(source, 'utf8').replaceAll(linkPattern, '$1');

/**
 * Writes the shipped changelog into a directory, and returns its path.
 *
 * @param {string} directory
 * @param {string} [source]
 */
export const writeChangelog = (directory, source) => {
  const path = join(directory, 'CHANGELOG.md');
  write(path, shippedChangelog(source));
  return path;
};

/**
 * Writes the README of the directory `from` to the directory `to`, and the pages that it links to below `manual`. A
 * link to anything else that is not in `to` becomes plain text.
 *
 * @param {string} from
 * @param {string} to
 * @param {readonly string[]} [morePages] Pages to include even if the README does not link to them.
 */
export const writeManual = (from, to, morePages = []) => {
  const readme = join(from, 'README.md');
  const copies = new Map([[readme, join(to, 'README.md')]]);
  const links = [...readFileSync(readme, 'utf8').matchAll(linkPattern)];
  for (const page of [...links.map(([, , target = '']) => join(from, target)), ...morePages])
    if (page.endsWith('.md') && page !== readme) copies.set(page, join(to, 'manual', relative(root, page)));
  /** @param {string} path */
  const copyOf = (path) => {
    const inside = relative(from, path);
    return (
      copies.get(path) ?? (!inside.startsWith('..') && existsSync(join(to, inside)) ? join(to, inside) : undefined)
    );
  };
  for (const [page, copy] of copies) {
    const text = readFileSync(page, 'utf8').replaceAll(linkPattern, (link, label, target) => {
      const linked = copyOf(join(dirname(page), target));
      if (linked === undefined) return label;
      return link.replace(`](${target}`, `](${relative(dirname(copy), linked).replaceAll(sep, '/')}`);
    });
    write(copy, text);
  }
};
