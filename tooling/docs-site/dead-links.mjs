import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globbySync } from 'globby';

/** The values of attributes in the tags of a page. @param {string} html @param {string} names */
const attributes = (html, names) =>
  new Set([...html.matchAll(new RegExp(`<\\w[^<>]*? (?:${names})="([^"]*)"`, 'g'))].map(([, value = '']) => value));

/** Lists the links, images and scripts of a built site whose file or anchor is missing. @param {string} directory */
export const deadLinks = (directory) => {
  const files = new Map(
    globbySync('**', { cwd: directory, dot: true }).map((file) => {
      const html = file.endsWith('.html') ? readFileSync(join(directory, file), 'utf8') : '';
      return [`/${file}`, { anchors: attributes(html, 'id').add(''), links: attributes(html, 'href|src') }];
    }),
  );
  return [...files].flatMap(([file, { links }]) =>
    [...links].flatMap((link) => {
      const { protocol, pathname, hash } = new URL(link, `file://${file}`);
      if (protocol !== 'file:') return [];
      const target = files.get(decodeURIComponent(pathname).replace(/\/$/, '/index.html'));
      return target?.anchors.has(decodeURIComponent(hash.slice(1))) ? [] : `${file}: ${link}`;
    }),
  );
};
