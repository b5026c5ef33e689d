import { createLedger } from '@lic/core';
import { hourMs } from '@lic/interfaces';
import type { ClientMessage, ServerMessage } from '@lic/protocol';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { ClientDetour } from './client-detour.ts';

// The simulator's `rivals-resume.test.ts` has the cases that real servers and clients can play.

/** A leader with an empty ledger that knows of another instance, and one of its clients. */
function setUp({ remote, isYielding }: { readonly remote: string; readonly isYielding: boolean }) {
  const world = createVirtualWorld({ seed: 1 });
  const sent: ServerMessage[] = [];
  const link: ClientLink = {
    ...{ id: 1, remote, address: 'desk', limitKey: 'desk', protocol: 3, challenge: undefined, relayedBy: undefined },
    ...{ mayBeRelayed: true, isEncrypted: true, isOpen: true, end: undefined },
    ...{ beginSession() {}, notify() {}, sendText() {}, sendRelayed() {}, close() {} },
    send: (message) => void sent.push(message),
  };
  const detour = new ClientDetour({
    runtime: world.runtime('ash'),
    timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    options: { settings: { leaseMs: 60_000, drift: 0.2, marginMs: 1_000, allowShortLeases: false } },
    ledger: createLedger({ verifyLicense() {} }),
    status: { view: () => ({ state: 'in-control', term: 2, leader: 'ash', trouble: null }), leaderHint: () => null },
    rivals: () => ({ isYielding, possibleRival: () => 'cedar' }),
    announce() {},
  });
  return { world, sent, refuses: (message: ClientMessage) => detour.refuses(link, message) };
}

it('sends an HTTP caller away every time, because its epoch does not show that it was served elsewhere', async () => {
  const { world, sent, refuses } = setUp({ remote: 'https://192.0.2.1', isYielding: false });
  const resume = { t: 'resume', id: 1, session: 's', secret: 's', epoch: 1, request: 's', attempt: 1 } as const;
  expect(refuses(resume)).toBe(true);
  await world.run({ forMs: hourMs });
  expect(refuses(resume)).toBe(true);
  // An announcement would fail the caller's request with an unknown outcome.
  expect(sent.map(({ t }) => t)).toEqual(['error', 'error']);
});

it.each([true, false])(
  'leaves a presented borrow to the other instance for 2 s if it yields: %s',
  async (isYielding) => {
    const { world, refuses } = setUp({ remote: 'tls://192.0.2.1', isYielding });
    const present = { t: 'present', id: 1, token: '{}' } as const;
    expect(refuses(present)).toBe(isYielding);
    await world.run({ forMs: 2_000 });
    expect(refuses(present)).toBe(false);
  },
);
