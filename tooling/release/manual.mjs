// A package is read without the repository, so it brings the pages that its README links to.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { root } from '../process.mjs';
import { write } from './files.mjs';

const linkPattern = /!?\[([^\]]*)\]\((?!https?:|mailto:)([^)#\s]+)(#[^)]*)?\)/g;

/**
 * Writes the README of the folder `from` to the folder `to`, and the pages that it links to below `manual`. A link to anything else that is
 * not in `to` becomes plain text.
 *
 * @param {string} from
 * @param {string} to
 */
export const writeManual = (from, to) => {
  const readme = join(from, 'README.md');
  const copies = new Map([[readme, join(to, 'README.md')]]);
  for (const [, , target = ''] of readFileSync(readme, 'utf8').matchAll(linkPattern)) {
    const page = join(from, target);
    if (page.endsWith('.md') && page !== readme) copies.set(page, join(to, 'manual', relative(root, page)));
  }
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
