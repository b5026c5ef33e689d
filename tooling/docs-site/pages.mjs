// Copies the repository's Markdown for VitePress, and follows its links to everything else that the site needs.
import { cpSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { linkPattern, sectionsOf } from '../docs-checks/markdown.mjs';
import { write } from '../release/files.mjs';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';
import { api, staged, stagedName } from './paths.mjs';

/** @param {string} page */
const read = (page) => readFileSync(join(root, page), 'utf8');

/** The sidebar that an index describes. @param {string} markdown @param {string} directory The index's directory. */
export const sidebarOf = (markdown, directory) =>
  sectionsOf(markdown)
    .filter(({ entries }) => entries.length > 0)
    .map(({ title, entries }, index) => ({
      text: title,
      collapsed: index > 0,
      items: entries.map(({ label, path }) => ({
        text: label.replaceAll(/[`~]/g, ''),
        link: posix.join('/', directory, stagedName(path)),
      })),
    }));

/** Turns the README's title and first paragraph into a banner, with a button for each tutorial. @param {string} readme */
const homePage = (readme) => {
  const [, name, text, tagline, rest] = /^# (.+?)\n\n\*\*(.+?)\*\*(.+?)\n\n(.*)/s.exec(readme) ?? [];
  if (rest === undefined) throw new Error('The first paragraph of README.md must begin with a bold sentence.');
  const tutorials = sidebarOf(read('docs/README.md'), 'docs')[0]?.items ?? [];
  const actions = [...tutorials, { text: 'The manual', link: '/docs/', theme: 'alt' }];
  return `---\n${JSON.stringify({ layout: 'home', hero: { name, text, tagline, actions } })}\n---\n\n${rest}`;
};

/** Removes TypeDoc's HTML and repetitions, and links the pages that comments name. @param {string} markdown */
const tidyApi = (markdown) =>
  markdown
    .replaceAll(/<a id=".*?"><\/a> ?|`(?:readonly|optional)` |^\*\*\*$/gm, '')
    .replaceAll(/^#+ (?:Inherited from|Overrides|Extended by)\n\n(?:.+\n)+/gm, '')
    .replaceAll(/^#+ (Throws|Extends|Default Value)\n\n(?:- (?=.*\n\n))?/gm, '**$1:** ')
    .replaceAll(/^#+ \S+\.retryable\n|(?<=: (`\w+`)) = \1$/gm, '')
    // Without a description, these sections only repeat the signature.
    .replaceAll(/^#+ (?:Type )?Parameters\n\n(?!.*Description)(?:\|.*\n)+/gm, '')
    .replaceAll(/^#+ Returns\n\n.*[^.\n]\n(?=\n*(?:#|\*\*|(?![\s\S])))/gm, '')
    .replaceAll(/(?<=^|\s|[^\]]\()`?((?:docs|packages)\/[\w/-]+\.md)(#[\w-]+)?`?/g, (_, page, anchor = '') => {
      const [, title] = /^# (.+)/.exec(read(page)) ?? [];
      return `[${title}](/${page}${anchor})`;
    });

/**
 * Stages the README and every page that can be reached from it. Returns the other files and directories that they link to.
 *
 * @param {string} apiDirectory TypeDoc's output.
 * @param {readonly { name: string; page: string }[]} modulePages
 */
export const stagePages = (apiDirectory, modulePages) => {
  const pages = new Set(['README.md']);
  /** @type {Set<string>} */
  const sources = new Set();
  const known = new Set(sourceFiles());

  /** @param {string} page */
  const textOf = (page) => {
    if (page.startsWith(`${api}/`)) return tidyApi(readFileSync(join(apiDirectory, posix.relative(api, page)), 'utf8'));
    if (page === 'README.md') return homePage(read(page));
    if (page !== `${api}.md`) return read(page);
    // The repository lacks the generated pages, so only the site can link to them.
    return modulePages.reduce(
      (text, one) => text.replace(`| \`${one.name}\` |`, `| [\`${one.name}\`](api/${one.page}) |`),
      read(page),
    );
  };

  /** Adds a link's target to the site, and returns its path there. @param {string} path */
  const include = (path) => {
    if (path.endsWith('.md') && (known.has(path) || path.startsWith(`${api}/`))) pages.add(path);
    else if (/\.(png|svg)$/.test(path)) cpSync(join(root, path), join(staged, path));
    else {
      sources.add(path);
      return `source/${path}.html`;
    }
    return stagedName(path);
  };

  // The loop also visits the pages that it adds.
  for (const page of pages) {
    const text = textOf(page)
      .replaceAll(/^(```.*?^```)|^<!--.*?-->/gms, '$1')
      .replaceAll(linkPattern, (link, target, anchor) => {
        if (target === '') return link;
        const path = posix.resolve('/', posix.dirname(page), target).slice(1);
        return `](/${include(path)}${anchor === undefined ? '' : `#${anchor}`})`;
      });
    write(join(staged, stagedName(page)), text);
  }
  return sources;
};
