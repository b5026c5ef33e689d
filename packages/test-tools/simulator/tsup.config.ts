import { labPreset } from '../../../tooling/bundling/tsup.ts';

export default labPreset({ main: 'src/main.ts' });
