import { reviewProgramDefinition } from '../../tooling/bundling/bundle-review-program.mjs';
import { preset } from '../../tooling/bundling/tsup.ts';

export default {
  ...preset({ entry: ['src/index.ts', 'src/internal.ts'] }),
  define: reviewProgramDefinition(process.cwd()),
};
