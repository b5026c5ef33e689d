import { preset } from '../../../tooling/bundling/tsup.ts';

export default preset({
  entry: [
    'src/index.ts',
    'src/internal.ts',
    'src/hosting-protocol/index.ts',
    'src/service/index.ts',
    'src/store/index.ts',
    'src/store-suite/index.ts',
  ],
});
