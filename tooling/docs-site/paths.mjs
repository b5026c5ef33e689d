import { join } from 'node:path';
import { root } from '../workspace/process.mjs';

export const generator = join(root, 'tooling/docs-site');
/** The Markdown that VitePress reads. A page has the same path here as in the repository. */
export const staged = join(generator, 'dist/pages');
/** The finished site. */
export const site = join(generator, 'dist/site');
/** The generated API, relative to both. */
export const api = 'docs/reference/api';

/** A README is the index of its directory. @param {string} page */
export const stagedName = (page) => page.replace(/README\.md$/, 'index.md');
