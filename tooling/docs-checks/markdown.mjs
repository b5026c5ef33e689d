// What the site's generator and the tests of the pages both need to know about Markdown.

/** Matches a link within the repository, and captures its path and its anchor. */
export const linkPattern = /\]\((?!https?:|mailto:)([^)#\s]*)(?:#([^)]*))?\)/g;

/** The anchor that GitHub generates for a heading. @param {string} heading */
export const anchorOf = (heading) =>
  heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');

/** The sections of an index, each with the links that begin its list items or table rows. @param {string} markdown */
export const sectionsOf = (markdown) =>
  markdown
    .split(/^## /m)
    .slice(1)
    .map((section) => ({
      title: section.slice(0, section.search(/$/m)),
      entries: [...section.matchAll(/^[-|] \[(.+?)\]\((.+?)\)/gm)].map(([, label = '', path = '']) => ({
        label,
        path,
      })),
    }));

/** The text of a page before its first section. @param {string} markdown */
export const openingOf = (markdown) => markdown.replace(/^## .*/ms, '');

/** The code of each block in JavaScript or TypeScript. @param {string} markdown */
export const examplesOf = (markdown) =>
  [...markdown.matchAll(/^```(?:js|ts)\b[^\n]*\n(.*?)^```/gms)].map(([, code = '']) => code);

/** The import statements of an example, each with its specifier. @param {string} code */
export const importsOf = (code) =>
  [...code.matchAll(/^import [^;']+ from '([^']+)';/gm)].map(([statement, from = '']) => ({ statement, from }));
