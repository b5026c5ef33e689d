import { preset } from '../../../tooling/bundling/tsup.ts';

// A chunk that several entry points share would only be one more file to load. A program loads the runtime of one
// platform, and the internal entry points share no state.
export default {
  ...preset({ entry: ['src/node.ts', 'src/browser.ts', 'src/internal/*.ts', '!**/*.test.ts'], platform: 'neutral' }),
  splitting: false,
};
