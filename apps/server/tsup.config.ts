import { preset } from '../../tooling/bundling/tsup.ts';

export default {
  // `@lic/common` is not published.
  ...preset({ entry: { index: 'src/index.ts', testing: 'src/test-server/index.ts' }, noExternal: [/^@lic\/common\//] }),
  // The launcher finds the bundled command relative to its own file.
  external: [/^node:/, '@lic/server/bin/launch.js'],
};
