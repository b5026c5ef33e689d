import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderMermaidSVG } from 'beautiful-mermaid';
import { defineConfig } from 'vitepress';
import { anchorOf } from '../../docs-checks/markdown.mjs';
import { manifestOf } from '../../workspace/packages.mjs';
import { root } from '../../workspace/process.mjs';
import { api, site, staged } from '../paths.mjs';
import { miniSearch } from '../search.mjs';

/** Fences in these languages are shown as plain text. */
const withoutGrammar = /^(errors|flexnet-options|haproxy|notes|remarks)$/;

/** Draws a diagram during the build, without its web font. @param {string} mermaid */
const diagram = (mermaid) => {
  const svg = renderMermaidSVG(mermaid, {
    transparent: true,
    font: 'Arial',
    muted: '#444',
    line: '#777',
    padding: 8,
  }).replaceAll(/@import.*/g, '');
  return `<img class="diagram" alt="Diagram" src="data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}">`;
};

/** Renders the pages as GitHub does. @param {import('vitepress').MarkdownRenderer} markdown */
const likeGitHub = (markdown) => {
  markdown.core.ruler.push('like-github', ({ tokens }) => {
    for (const token of tokens) {
      // A word after a fence's language labels the block for a test.
      if (token.type === 'fence')
        token.info = token.info
          .replace(/ .*/, '')
          .replace(withoutGrammar, '')
          .replace(/^fortran$/, 'f90');
      if (token.info === 'mermaid') Object.assign(token, { type: 'html_block', content: diagram(token.content) });
      // The router knows no source pages, so the browser must load them.
      for (const child of token.children ?? [])
        if (child.attrGet('href')?.startsWith('/source/')) child.attrSet('target', '_self');
    }
  });
  // Vue would evaluate what stands between double braces.
  const render = markdown.render.bind(markdown);
  markdown.render = (text, env) => render(text, env).replaceAll('{{', '&#123;&#123;');
};

/** Adds the license texts of the libraries in the site's scripts. @type {import('vitepress').Plugin} */
const licenseTexts = {
  name: 'license-texts',
  generateBundle() {
    const libraries = [...this.getModuleIds()].flatMap(
      (id) => /^[^\0]*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? [],
    );
    const texts = [...new Set(libraries)].sort().flatMap((library) =>
      readdirSync(library)
        .filter((file) => /^license/i.test(file))
        .map((file) => `${manifestOf(library).name}\n\n${readFileSync(join(library, file), 'utf8')}`),
    );
    this.emitFile({ type: 'asset', fileName: 'THIRD-PARTY-LICENSES.txt', source: texts.join('\n\n') });
  },
};

export default defineConfig({
  title: 'lic',
  description: 'The manual of lic, a redundant floating-license system.',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  srcDir: staged,
  outDir: site,
  metaChunk: true,
  // `dead-links.mjs` checks the finished site, with its anchors and source pages.
  ignoreDeadLinks: true,
  markdown: { html: false, attrs: { disable: true }, anchor: { slugify: anchorOf }, config: likeGitHub },
  vite: { plugins: [licenseTexts], build: { chunkSizeWarningLimit: 4_000 } },
  // With relative paths for these two files, a page also works when it is opened from the disk.
  transformHtml: (html, _, { page }) => {
    const top = '../'.repeat(page.split('/').length - 1);
    return html
      .replaceAll('stylesheet" href="/', `stylesheet" href="${top}`)
      .replace('</body>', `<script src="${top}from-disk.js"></script></body>`);
  },
  themeConfig: {
    siteTitle: `lic ${manifestOf(root).version}`,
    nav: [
      { text: 'Manual', link: '/docs/' },
      { text: 'Commands', link: '/docs/reference/commands' },
      { text: 'API', link: `/${api}` },
      { text: 'Changelog', link: '/CHANGELOG' },
    ],
    sidebar: JSON.parse(readFileSync(join(staged, 'sidebars.json'), 'utf8')),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch },
    },
  },
});
