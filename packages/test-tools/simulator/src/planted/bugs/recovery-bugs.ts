import type { PlantedBug } from '../planted-bug.ts';

const ledger = 'packages/core/src/ledger';

/** Bugs in the wait after a recovery. */
export const recoveryBugs: readonly PlantedBug[] = [
  {
    name: 'wait-follows-license',
    what: 'The wait after a recovery is recomputed from each license that is loaded.',
    breaks: ['I3'],
    family: 'site-loss',
    patches: [
      {
        file: `${ledger}/apply/license-commands.ts`,
        find: '  if (state.version >= movedSeatsVersion) {',
        replace: `  if (state.openingWait !== undefined) {
    const { waitedMs } = state.openingWait;
    state.openingWait = undefined;
    beginWait(state);
    state.openingWait = { ...state.openingWait, waitedMs };
  }
  if (state.version >= movedSeatsVersion) {`,
      },
    ],
  },
  {
    name: 'single-wait-shortened',
    what: 'Before ledger version 15, a reload with shorter leases is accepted during the wait.',
    breaks: ['I3'],
    family: 'site-loss',
    patches: [
      {
        file: `${ledger}/terms/begin-wait.ts`,
        find: 'return longestLeaseMs < leases.longestLeaseMs;',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'closed-suite-ignored',
    what: 'A request for an open feature draws from a suite or token pool that is still closed.',
    breaks: ['I3'],
    family: 'site-loss',
    patches: [
      {
        file: `${ledger}/pools/closed-pools.ts`,
        find: 'return isClosed(state, pool.featureName);',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'running-wait-forgotten',
    what: 'A second recovery ignores what is left of the running wait.',
    breaks: ['I3'],
    family: 'site-loss',
    patches: [
      {
        file: `${ledger}/terms/begin-wait.ts`,
        find: 'const { openingWait: running, leases, rivals, earlierSettings } = state;',
        replace: 'const { leases, rivals, earlierSettings } = state;\n  const running = undefined;',
      },
    ],
  },
];
