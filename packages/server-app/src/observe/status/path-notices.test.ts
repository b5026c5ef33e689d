import { defaultTiming } from '@lic/core/internal';
import { noticeAt } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { usualFacts } from '../../cluster/replica/server-facts.test.fixture.ts';
import { linkDownNotice } from './link-notices.ts';
import { type NamedPath, withMtuAdvice } from './path-notices.ts';
import { redundancyOf } from './redundancy.ts';
import type { KnownServer } from './report-notices.ts';

const address = 'tls://b:7411';
const lossy: NamedPath = {
  from: 'a',
  to: 'b',
  roundTripMs: 0,
  losesLargeMessages: true,
  failures: [{ reason: 'silent', address, detail: '' }],
};

function onSharedLog(closed: readonly string[]) {
  const voters = ['a', 'b', 'c'];
  const known: KnownServer = { ...usualFacts('standby'), closed };
  return redundancyOf({
    roster: {
      voters,
      servers: voters.map((id, rank) => ({ id, name: id, rank, addresses: [] })),
      memberOf: () => 'voter',
    },
    gathered: new Map(voters.map((id) => [id, known])),
    paths: [lossy],
    timing: defaultTiming,
    leaderIndex: 1,
    followers: [],
    isLogShared: true,
  });
}

it('lost TLS handshakes degrade servers on a shared log too, and the advice names the MTU', () => {
  expect(onSharedLog([])).toMatchObject({
    isDegraded: true,
    notices: [{ code: 'ADDRESS_UNREACHABLE', advice: expect.stringContaining('MTU') }, { code: 'LARGE_MESSAGES_LOST' }],
  });
});

it('a server with a closed address gets no second notice that it is unreachable', () => {
  expect(onSharedLog([address]).notices).toMatchObject([{ code: 'LARGE_MESSAGES_LOST' }]);
});

it.each([
  ['a', 'b', true],
  ['b', 'a', true],
  ['a', 'c', false],
])('the MTU between a and b is blamed for the link from %s to %s: %s', (from, to, isBlamed) => {
  const [notice] = withMtuAdvice([noticeAt(from, linkDownNotice(to, undefined))], [lossy]);
  expect(notice?.advice?.includes('MTU')).toBe(isBlamed);
});
