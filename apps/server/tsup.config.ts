import { preset } from '../../tooling/tsup.ts';

const common = preset();
// The tools beside the command use the testkit, which is built at the same time: it can't be a part of their bundles.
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
      'matrix/main': 'e2e/matrix/main.ts',
      // Here, where it finds the command and what that depends on.
      'fault-lab/main': '../../tooling/fault-lab/main.ts',
      'fault-lab/desk': '../../tooling/fault-lab/desks/main.ts',
      'fault-lab/stranger': '../../tooling/fault-lab/stranger/main.ts',
    },
  },
  {
    ...common,
    external,
    entry: {
      main: '../../tooling/soak/main.ts',
      desk: '../../tooling/fault-lab/desks/main.ts',
      'heap-probe': '../../tooling/soak/watch/heap-probe.ts',
    },
    // Parts of the fault lab look for their files beside themselves, so it has a folder to itself.
    outDir: 'dist/soak',
  },
];
