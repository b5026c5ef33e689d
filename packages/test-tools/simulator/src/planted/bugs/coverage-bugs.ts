import type { Focus } from '../focus.ts';
import type { PlantedBug } from '../planted-bug.ts';

/** Another license every moment, while connections break. */
export const reloading: Focus = { faults: ['cutClient', 'crash'], everyMs: 1_200, actions: ['reload'] };

/** Bugs by which a client refuses rightful grants. */
export const coverageBugs: readonly PlantedBug[] = [
  {
    name: 'license-not-fetched',
    what: 'A client checks grants against the license of its welcome, also after a reload.',
    breaks: ['C1'],
    focus: reloading,
    patches: [
      {
        file: 'packages/client/src/logic/grants/license-fetches.ts',
        find: 'isGranting(message) && !putNamedFirst(link, message)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'clock-without-tolerance',
    what: 'A client whose clock is a day ahead refuses a feature that has not expired.',
    breaks: ['C1'],
    focus: reloading,
    patches: [{ file: 'packages/core/src/entitlement/check-coverage.ts', find: '2 * 86_400_000', replace: '0' }],
  },
];
