import type { Focus } from '../focus.ts';
import type { PlantedBug } from '../planted-bug.ts';

const ledger = 'packages/core/src/ledger';

/** Products that use up a metered feature, and lose their servers now and then. */
const metering: Focus = {
  faults: ['crash', 'isolate'],
  actions: ['reload'],
  plan: {
    features: [{ name: 'compare', version: '1.0', count: 3, leaseSeconds: 1 }],
    metered: [{ name: 'render', version: '1.0', count: 40, metered: 'month' }],
    consumers: 3,
  },
};

/** Bugs in metered features. */
export const meterBugs: readonly PlantedBug[] = [
  {
    name: 'units-oversold',
    what: 'One unit more than is left of a metered feature can be used.',
    breaks: ['I2', 'rules'],
    focus: metering,
    patches: [
      { file: `${ledger}/meters/consume-request.ts`, find: 'has(one) >= least)', replace: 'has(one) + 1 >= least)' },
      { file: `${ledger}/meters/consume-request.ts`, find: 'Math.min(count, has(pool))', replace: 'count' },
    ],
  },
  {
    name: 'counter-forgotten-with-license',
    what: 'The counter of a metered feature restarts with each license that is loaded.',
    breaks: ['I5', 'rules'],
    focus: metering,
    patches: [
      {
        file: `${ledger}/apply/license-commands.ts`,
        find: '  state.setLicense(set, command);\n  const before',
        replace: '  state.setLicense(set, command);\n  state.metersByKey.clear();\n  const before',
      },
    ],
  },
];
