import { preset } from '../../../tooling/bundling/tsup.ts';

export default preset({ entry: ['src/index.ts', 'src/node.ts', 'src/internal.ts'] });
