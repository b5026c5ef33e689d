import { parseLicense } from '@lic/core';
import { timingProfiles } from '@lic/core/internal';
import { createLedger } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { RivalSightings } from '../../cluster/peers/rival-sightings.ts';
import { viewIn } from '../../cluster/replica/server-status.test.fixture.ts';
import type { RejoinPreviewParts } from './rejoin-preview.ts';
import type { RejoinTargetParts } from './rejoin-target.ts';

export const cedar = { id: 'cedar', name: 'cedar', rank: 3, addresses: [] };

/** The parts of the server `ash`, which leads the instance `old` and reaches no other server. */
export function partsOfAsh(runtime = createVirtualWorld({ seed: 1 }).runtime('ash')) {
  return {
    runtime,
    timing: timingProfiles.lan,
    self: 'ash',
    roster: { nameOf: (id) => id },
    license: { initial: { license: { vendor: 'acme' } }, readLicense: (text) => parseLicense(text) },
    peers: { instance: 'old', isUp: () => false, isHeard: () => false, failureOf: () => undefined },
    calls: { handle() {}, call: () => Promise.reject(new LicError('PEER_UNREACHABLE', 'There is no link.')) },
    sightings: new RivalSightings(runtime),
    ledger: createLedger({ verifyLicense: () => {} }),
    status: { view: () => viewIn('in-control'), consensus: undefined },
    comparisons: {
      findFork: async () => undefined,
      unitsAt: async () => ({ units: [], marks: [], lacksIds: false, isComplete: true }),
    },
    usage: undefined,
  } satisfies RejoinTargetParts & RejoinPreviewParts;
}
