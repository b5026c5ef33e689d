import { preset } from '../../tooling/bundling/tsup.ts';

export default preset({ entry: ['src/main.ts', 'src/try.ts'] });
