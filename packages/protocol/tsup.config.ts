import { preset } from '../../tooling/bundling/tsup.ts';

export default preset({
  entry: [
    'src/index.ts',
    'src/api.ts',
    'src/internal.ts',
    'src/internal-api.ts',
    'src/compile/node.ts',
    'src/compile/web.ts',
  ],
  platform: 'neutral',
});
