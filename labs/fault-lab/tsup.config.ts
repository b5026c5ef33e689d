import { labPreset } from '../../tooling/bundling/tsup.ts';

export default labPreset({
  'fault-lab': 'src/main.ts',
  matrix: 'src/matrix/main.ts',
  flooder: 'src/flooder/main.ts',
  client: 'src/clients/main.ts',
});
