import { preset } from '../../../tooling/bundling/tsup.ts';

export default preset({ entry: ['src/index.ts', 'src/internal.ts', 'src/in-memory/index.ts'] });
