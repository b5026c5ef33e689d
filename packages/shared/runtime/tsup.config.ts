import { preset } from '../../../tooling/tsup.ts';

// A program loads the runtime of only one platform, so a chunk that both share would only be one more file to load.
export default [
  preset({ entry: ['src/node.ts', 'src/internal.ts'], platform: 'neutral' }),
  preset({ entry: ['src/browser.ts'], platform: 'neutral' }),
];
