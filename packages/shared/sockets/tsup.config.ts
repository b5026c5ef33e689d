import { preset } from '../../../tooling/bundling/tsup.ts';

// The entry points share no state, and a shared chunk would be one more file for every client to load.
export default {
  ...preset({
    entry: [
      'src/index.ts',
      'src/node.ts',
      'src/internal.ts',
      'src/node/private-apis/index.ts',
      'src/node/proxies/proxy-url.ts',
    ],
    platform: 'neutral',
  }),
  splitting: false,
};
