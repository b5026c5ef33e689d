import { labPreset } from '../../tooling/bundling/tsup.ts';

export default labPreset({
  main: 'src/main.ts',
  ledger: 'src/ledger/main.ts',
  queues: 'src/queues/main.ts',
  'collect-on-signal': 'src/scale/collect-on-signal.ts',
  'stop-watch': 'src/large-site/stop-watch.ts',
  'regions-process': 'src/failover/regions-process.ts',
  'fleet-process': 'src/peak-load/fleet-process.ts',
  'flood-process': 'src/flood/flood-process.ts',
  floor: 'src/floor/main.ts',
  'floor-with-ledger': 'src/floor/with-ledger.ts',
});
