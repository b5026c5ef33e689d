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
