import { labPreset } from '../../../tooling/tsup.ts';

export default labPreset({ main: 'src/main.ts' });
