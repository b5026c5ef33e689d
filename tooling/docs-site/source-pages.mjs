// Pages for the source files and directories that the manual links to. They are plain HTML, because VitePress would
// take minutes for so many lines.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import highlighter from 'highlight.js';
import { write } from '../release/files.mjs';
import { root } from '../workspace/process.mjs';
import { sourceFiles } from '../workspace/source-files.mjs';
import { site } from './paths.mjs';

/** Larger files are data, and are shown without colors. */
const highlightedCharactersMax = 40_000;

/** @param {string} path */
const fileBody = (path) => {
  const text = readFileSync(join(root, path), 'utf8').trimEnd();
  if (text.includes('\0')) return '<p>This is a binary file.</p>';
  const extension = posix.extname(path).slice(1);
  const language = text.length <= highlightedCharactersMax && highlighter.getLanguage(extension) ? extension : 'text';
  const numbers = text.split('\n').map((_, index) => index + 1);
  return `<pre aria-hidden="true">${numbers.join('\n')}</pre><pre>${highlighter.highlight(text, { language }).value}</pre>`;
};

/** Writes a page for each path that exists, and for each file below it. @param {Iterable<string>} linked */
export const writeSourcePages = (linked) => {
  const files = sourceFiles();
  const paths = new Set(linked);
  for (const path of paths) {
    const below = files.filter((file) => file.startsWith(`${path}/`));
    if (below.length === 0 && !files.includes(path)) continue;
    for (const file of below) paths.add(file);
    const top = '../'.repeat(path.split('/').length);
    const items = below.map((file) => `<li><a href="${top}source/${file}.html">${posix.relative(path, file)}</a></li>`);
    const html = `<!doctype html><html lang="en"><meta charset="utf-8"><title>${path} | lic</title>
<meta name="viewport" content="width=device-width"><link rel="stylesheet" href="${top}source.css"><link rel="icon" href="data:,">
<script>document.documentElement.className = localStorage.getItem('vitepress-theme-appearance') ?? '';</script>
<header><a href="${top}index.html">lic</a><a href="${top}docs/index.html">Manual</a><h1>${path}</h1></header>
<main>${below.length > 0 ? `<ul>${items.join('')}</ul>` : fileBody(path)}</main></html>`;
    write(join(site, `source/${path}.html`), html);
  }
};
