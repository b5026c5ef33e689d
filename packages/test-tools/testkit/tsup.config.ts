import { preset } from '../../../tooling/tsup.ts';

export default [preset({ platform: 'neutral' }), preset({ entry: ['src/internal.ts'], platform: 'neutral' })];
