import { preset } from '../../tooling/bundling/tsup.ts';

export default preset({ entry: ['src/*.ts', '!src/*.test.ts'] });
