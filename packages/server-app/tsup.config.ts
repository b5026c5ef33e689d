import { reviewProgramDefinition } from '../../tooling/bundle-review-program.mjs';
import { preset } from '../../tooling/tsup.ts';

export default {
  ...preset({ entry: ['src/index.ts', 'src/internal.ts'] }),
  define: reviewProgramDefinition(process.cwd()),
};
