import type { Plugin } from 'vitest/config';

/** An export that is still undefined belongs to an import cycle, and keeps its getter. */
const epilogue = `
for (const [name, value] of Object.entries(__vite_ssr_exports__))
  if (value !== undefined) Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true });
`;

/**
 * Turns the exports of a module into plain properties once it has run. Vite makes each export a getter, so every use
 * of an imported name would call one getter for the module, and one for each index file on the way.
 */
export const plainExports = (): Plugin => ({
  name: 'lic:plain-exports',
  enforce: 'post',
  transform: {
    filter: { id: /\.tsx?$/ },
    handler(code) {
      if (/^export let /m.test(code)) this.error('Tests would not see changes of an exported variable. Use `const`.');
      return { code: code + epilogue, map: null };
    },
  },
});
