import { preset } from '../../tooling/bundling/tsup.ts';

// The entries are bundled apart. They share no state, and a shared chunk would be one more file for each product to load.
export default [preset(), preset({ entry: ['src/internal.ts'] })];
