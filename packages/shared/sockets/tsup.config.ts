import { preset } from '../../../tooling/tsup.ts';

// The internal entry point is bundled alone: a chunk shared with it would be one more file for every client to load.
export default [
  preset({ entry: ['src/index.ts', 'src/node.ts', 'src/node/private-apis/index.ts'], platform: 'neutral' }),
  preset({ entry: ['src/internal.ts'], platform: 'neutral' }),
];
