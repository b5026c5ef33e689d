import { preset } from '../../../tooling/tsup.ts';

export default preset({
  entry: ['src/index.ts', 'src/internal.ts', 'src/node.ts', 'src/node/private-apis/index.ts'],
  platform: 'neutral',
});
