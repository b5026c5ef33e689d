import { preset } from '../../../tooling/bundling/tsup.ts';

// Entry points without shared state are bundled apart: a chunk shared with them would be one more file for every client to load.
export default [
  preset({
    entry: ['src/index.ts', 'src/node.ts', 'src/internal-connections.ts', 'src/node/private-apis/index.ts'],
    platform: 'neutral',
  }),
  preset({ entry: ['src/internal.ts', 'src/node/proxies/proxy-url.ts'], platform: 'neutral' }),
];
