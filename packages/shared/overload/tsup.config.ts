import { preset } from '../../../tooling/bundling/tsup.ts';

// Every client loads the index, so a chunk that both entries share would be one more file to load.
export default [preset({ platform: 'neutral' }), preset({ entry: ['src/internal.ts'], platform: 'neutral' })];
