import { LicError, silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { LostEntriesCheck, type LostEntriesCheckParts } from './lost-entries-check.ts';

/** How often a fenced server sends its position in 5 s to a peer whose first calls fail with these codes. */
async function announcements(failures: string[], isSuspended = false): Promise<number> {
  const world = createVirtualWorld({ seed: 1 });
  let count = 0;
  const call = async (_peer: string, method: string) => {
    if (method !== 'log.fenced') return [];
    const code = failures[count++];
    if (code !== undefined) throw new LicError(code, 'The call has failed.');
    return null;
  };
  const parts = {
    runtime: world.runtime('fenced'),
    logger: silentLogger,
    timing: { roundMs: 100 },
    peers: { peers: () => ['peer'], isUp: () => true },
    calls: { call, handle: () => {} },
    ledger: { usage: () => ({ records: 3, hash: 'third' }), summary: () => ({ recoveredAtMs: null }) },
    status: { onChange: () => {}, consensus: { status: () => ({ state: 'fenced' }) } },
    suspensions: { isSuspended },
  };
  new LostEntriesCheck(parts as unknown as LostEntriesCheckParts).start();
  await world.run({ forMs: 5_000 });
  return count;
}

it('announces its position until the peer has it', async () => {
  expect(await announcements(['PEER_TIMEOUT', 'PEER_UNREACHABLE'])).toBe(3);
});

it('accepts that a server of 0.9.0 does not know the announcement', async () => {
  expect(await announcements(['METHOD_UNKNOWN'])).toBe(1);
});

it('announces nothing if it has suspended itself, since its state may be wrong', async () => {
  expect(await announcements([], true)).toBe(0);
});
