import { preset } from '../../../tooling/bundling/tsup.ts';

export default preset({ entry: ['src/internal.ts', 'src/csv.ts'], platform: 'neutral' });
