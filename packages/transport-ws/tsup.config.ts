import { preset } from '../../tooling/bundling/tsup.ts';

export default preset({ entry: ['src/node.ts', 'src/browser.ts', 'src/node/internal.ts'], platform: 'neutral' });
