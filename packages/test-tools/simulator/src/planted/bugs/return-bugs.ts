import type { PlantedBug } from '../planted-bug.ts';

const server = 'packages/server-app/src';
const instanceSteps = 'packages/protocol/src/next-steps/instance-steps.ts';

/** Bugs in the return of a lost site. */
export const returnBugs: readonly PlantedBug[] = [
  {
    name: 'stale-instance-ends-sessions',
    what: 'An old instance answers the resumes of the recovered one from its stale ledger.',
    breaks: ['kept'],
    family: 'site-loss',
    patches: [
      {
        file: `${server}/cluster/rivals/client-detour.ts`,
        find: 'if (leftMs <= 0) return false;',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'yielding-ends-by-timer',
    what: 'An instance stops yielding once its rival has been silent for one longest hold.',
    breaks: ['I3'],
    family: 'site-loss',
    patches: [
      {
        file: `${server}/cluster/rivals/yield-ending.ts`,
        find: 'const servers = ledger.summary().rivals;',
        replace:
          'if (rivals.isYielding) return !rivals.hasSeenGranting(runtime.monotonic() - ledger.longestHoldMs());\n    const servers = ledger.summary().rivals;',
      },
    ],
  },
  {
    name: 'second-old-server-started',
    what: 'The status advises starting the second old server before the first has rejoined.',
    breaks: ['advice'],
    family: 'site-loss',
    patches: [
      {
        file: instanceSteps,
        find: 'steps.push(...startSteps(situation, server, start), ',
        replace: 'steps.unshift(start);\n    steps.push(',
      },
    ],
  },
  {
    name: 'units-recorded-twice',
    what: 'The lists of both old servers say to record the same units again.',
    breaks: ['usage'],
    family: 'site-loss',
    patches: [
      {
        file: `${server}/admin/recovery/rejoin-preview.ts`,
        find: '...(listedBefore && { listedBefore }), ',
        replace: '',
      },
    ],
  },
  {
    name: 'returned-borrow-unlisted',
    what: 'The list of a rejoin lacks the borrows that were returned only at that site.',
    breaks: ['advice'],
    family: 'site-loss',
    patches: [
      {
        file: `${server}/admin/recovery/unshared-records.ts`,
        find: 'returned: excerptOf(this.#returned)',
        replace: 'returned: excerptOf([])',
      },
    ],
  },
  {
    name: 'opposite-rejoins-accepted',
    what: 'An instance can be joined while its own server is leaving it.',
    breaks: ['advice'],
    family: 'site-loss',
    patches: [
      {
        file: `${server}/cluster/replica/departures.ts`,
        find: 'return 2 * answers.filter(Boolean).length > voters.length;',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'rejoin-over-failed-link',
    what: 'The status advises joining a server that the joining one cannot reach.',
    breaks: ['advice'],
    family: 'site-loss',
    patches: [
      { file: instanceSteps, find: 'return reports(one, other) || reports(other, one);', replace: 'return false;' },
    ],
  },
  {
    name: 'rejoin-without-copy',
    what: 'A server that rejoins keeps no copy of its log.',
    breaks: ['usage'],
    family: 'site-loss',
    patches: [
      {
        file: `${server}/lifecycle/log-backend/rejoin-steps.ts`,
        find: 'if (!isCopied) await store.keepCopy?.(rejoining.copyName);',
        replace: '',
      },
    ],
  },
];
