import { timingProfiles } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { expect, it } from 'vitest';
import type { Json, PeerCalls } from '../peers/peer-calls.ts';
import { Departures } from './departures.ts';

type Voter = 'staying' | 'leaving' | 'refused' | 'down';

/** Whether the first of these voters finds that their instance keeps its quorum. `refused` has failed to rejoin. */
async function keepsQuorum(voters: readonly Voter[]): Promise<boolean | undefined> {
  const handlers = new Map<string, Parameters<PeerCalls['handle']>[1]>();
  const ids = voters.map((_, at) => String(at));
  const servers = ids.map((self) => {
    const calls: PeerCalls = {
      handle: (method, handler) => void handlers.set(`${self} ${method}`, handler),
      async call(peer, method, params) {
        const voter = voters[Number(peer)];
        if (peer === self || voter === 'down') throw new LicError('PEER_UNREACHABLE', 'There is no link.');
        return (await handlers.get(`${peer} ${method}`)?.(params as Json, self)) as Json;
      },
    };
    return new Departures({ timing: timingProfiles.lan, self, calls, roster: { voters: ids } });
  });
  for (const [at, server] of servers.entries()) {
    if (voters[at] === 'leaving') await server.leave(async () => {});
    if (voters[at] === 'refused') await server.leave(() => Promise.reject(new Error('No.'))).catch(() => {});
  }
  return servers[0]?.keepsQuorum();
}

it.each<[readonly Voter[], boolean]>([
  [['staying'], true],
  [['leaving'], false],
  [['refused'], true],
  [['staying', 'leaving'], false],
  [['leaving', 'staying', 'staying'], true],
  [['staying', 'refused', 'down'], true],
  [['staying', 'leaving', 'down'], false],
])('an instance with the voters %j can be joined: %s', async (voters, expected) => {
  expect(await keepsQuorum(voters)).toBe(expected);
});
