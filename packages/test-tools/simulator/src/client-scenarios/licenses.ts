import { firstRequest, grant, granted, holding, start } from './servers.ts';
import { allowAllBut, checkout, ended, expect, type Fields, holds, result, type Scenario, wait } from './steps.ts';

const merge = { feature: 'merge' };

const uncovered: readonly (readonly [what: string, request: Fields, given: Fields])[] = [
  ['of another feature than was requested', {}, { feature: 'solve' }],
  ['of a feature that the license lacks', merge, merge],
  ['of more seats than are licensed', { count: 5 }, { count: 5 }],
  ['for a release after the end of support', { feature: 'mesh', releasedAt: '2026-08-01' }, { feature: 'mesh' }],
];

export const licenseScenarios: readonly Scenario[] = [
  ...uncovered.map(([what, request, given]) => ({
    name: `a grant ${what} is refused and given back`,
    guarantees: ['C1'],
    steps: [
      firstRequest(request),
      granted('first', grant(1, given)),
      result('a', 'NOT_COVERED'),
      expect({ t: 'checkin', grant: 'g1' }),
    ],
  })),
  {
    name: 'grants that were requested together are counted together',
    guarantees: ['C1'],
    steps: [
      holding(),
      checkout('b', { count: 3 }),
      checkout('c'),
      expect({ t: 'checkout', seq: 2 }, { as: 'second' }),
      expect({ t: 'checkout', seq: 3 }, { as: 'third' }),
      granted('second', grant(2, { count: 3 })),
      granted('third', grant(3)),
      result('b', 'OK'),
      result('c', 'NOT_COVERED'),
    ],
  },
  {
    name: 'a seat is not held later than two days after its license has expired',
    guarantees: ['C1'],
    steps: [
      firstRequest({ feature: 'draft' }),
      granted('first', grant(1, { feature: 'draft' })),
      result('a', 'OK'),
      wait(99_000),
      holds('a', true),
      ended('a', 'expired', 2_000),
      // It may have been lost while the client asked for a renewed license.
      allowAllBut(0),
    ],
  },
  {
    name: 'a grant under a new license is accepted when that license is verified',
    guarantees: ['C2'],
    steps: [
      firstRequest(merge),
      start('larger1'),
      granted('first', grant(1, merge), { licenseHash: '$largerHash' }),
      result('a', 'OK'),
      holds('a', true),
    ],
  },
  {
    name: 'a grant under a license that the vendor has not signed is refused',
    guarantees: ['C2'],
    steps: [
      firstRequest(),
      start('forged1'),
      granted('first', grant(1), { licenseHash: '$forgedHash' }),
      allowAllBut(31_000, { t: 'result', code: 'OK' }),
    ],
  },
  {
    name: 'no request is sent to a server that has signed another certificate than it shows',
    guarantees: ['C2'],
    steps: [
      start('intercepted1'),
      checkout('a'),
      expect({ t: 'result' }, { withinMs: 31_000 }),
      wait(0, { t: 'checkout' }),
    ],
  },
];
