import { preset } from '../../tooling/tsup.ts';

const common = preset();
// The tools beside the command import the testkit at run time, as they do the other packages.
const external = [...(common.external ?? []), '@lic/testkit'];

export default [
  {
    ...common,
    external,
    entry: {
      testing: 'src/test-server/index.ts',
      'bench/main': 'bench/main.ts',
      'bench/ledger': 'bench/ledger/main.ts',
      'bench/collect-on-signal': 'bench/crowd/collect-on-signal.ts',
      'bench/crowd-process': 'bench/house/crowd-process.ts',
      'bench/flood-process': 'bench/flood/flood-process.ts',
      'bench/floor': 'bench/floor/main.ts',
      'bench/floor-with-ledger': 'bench/floor/with-ledger.ts',
    },
  },
  {
    ...common,
    external,
    entry: {
      'fault-lab': '../../tooling/fault-lab/main.ts',
      matrix: '../../tooling/fault-lab/matrix/main.ts',
      soak: '../../tooling/soak/main.ts',
      stranger: '../../tooling/fault-lab/stranger/main.ts',
      desk: '../../tooling/fault-lab/desks/main.ts',
      'heap-probe': '../../tooling/soak/watch/heap-probe.ts',
    },
    // The labs look for their programs beside themselves, and for the command in this package.
    outDir: 'dist/labs',
  },
];
