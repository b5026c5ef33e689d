import type { Denial, GrantView } from '@lic/core';
import { denialCodes } from '@lic/core/internal/ledger';
import type { WireGrant } from '@lic/protocol/internal';
import { expect, test } from 'vitest';
import { deniedMessage, replyMessage } from './session-replies.ts';

const denial: Denial = {
  code: 'NO_SEATS',
  feature: 'compare',
  message: `All are in use. ${denialCodes.NO_SEATS.explanation}`,
  requested: 1,
  rule: { source: 'license', where: 'features[compare].count', text: '12.0: 2' },
  holders: [
    { user: 'ann', host: 'ws-1', count: 1, sinceMs: 5 },
    { user: 'bob', host: 'ws-2', count: 1, sinceMs: 6 },
  ],
};

test('a denial names the client itself among the holders, and masks everybody else', () => {
  expect(deniedMessage({ seq: 1, claimed: { user: 'bob', host: 'ws-2' } }, { epoch: 1, denial })).toEqual({
    t: 'denied',
    seq: 1,
    epoch: 1,
    denial: {
      ...denial,
      message: expect.stringMatching(/Wait in the queue, or ask the administrator, who can see the holders\.$/),
      holders: [
        { user: '***', host: '***', count: 1, sinceMs: 5 },
        { user: 'bob', host: 'ws-2', count: 1, sinceMs: 6 },
      ],
    },
  });
});

test.each([undefined, { user: 'bob', host: 'elsewhere' }, { user: 'eve', host: 'ws-2' }])(
  'a denial names no other user and no host to a client that claims %j',
  (claimed) => {
    expect(JSON.stringify(deniedMessage({ seq: 1, claimed }, { epoch: 1, denial }))).not.toMatch(/ann|ws-/);
  },
);

test.each([
  ['compare: reserve group design 2', 'compare: reserve group *** 2'],
  ['*: exclude address 10.0.0.0/8', '*: exclude address ***'],
  ['compare: includeBorrow user agent 007', 'compare: includeBorrow user ***'],
  ['compare: exclude user bob', 'compare: exclude user bob'],
  ['compare: include group bob', 'compare: include group ***'],
  ['compare: exclude host ws-2', 'compare: exclude host ws-2'],
  ['compare: exclude host bob', 'compare: exclude host ***'],
  ['compare: max host * 1', 'compare: max host * 1'],
  ['compare: borrow {"keep":1}', 'compare: borrow {"keep":1}'],
])('a denial shows the rule %j to bob as %j', (stored, shown) => {
  const by = (text: string): Denial => ({
    code: 'RESERVED',
    feature: 'compare',
    requested: 1,
    message: `Line 3 of the policy (${text}) decides.`,
    rule: { source: 'policy', where: 'line 3', text },
  });
  const sent = deniedMessage({ seq: 1, claimed: { user: 'bob', host: 'ws-2' } }, { epoch: 1, denial: by(stored) });
  expect(sent).toMatchObject({ denial: by(shown) });
});

test('a denial names all holders where names are public, and advises to ask them', () => {
  const sent = deniedMessage({ seq: 1, seesNames: true }, { epoch: 1, denial });
  expect(sent).toMatchObject({ denial });
});

const plainGrant = {
  id: 'g1',
  feature: 'compare',
  version: '12.0',
  count: 2,
  sinceMs: 5,
  leaseMs: 60_000,
  reclaim: 'lease',
  state: 'active',
  checkoutSeq: 1,
} as const;
const takes = { feature: 'tokens', version: '1.0', count: 10 };
const terms = { expiresAtMs: 9, inGrace: true, overdraft: true, share: 's1', takes, vendorData: 'x' } as const;
const ending = { state: 'ending', ending: { reason: 'revoked' } } as const;

test.each<[Partial<GrantView>, Partial<WireGrant>]>([
  [{}, {}],
  [terms, terms],
  [ending, ending],
  [{ state: 'lingering' }, {}],
  [{ version: '13.0', grantedVersion: '12.0' }, {}],
  [{ count: 1, takes: { ...takes, count: 5 }, booked: { count: 2, seats: 10 } }, { takes }],
])('a client sees a grant with %j as one with %j, and nothing of its holder', (stored, shown) => {
  const grant = { ...plainGrant, session: 'session', user: 'ann', host: 'ws-1', ...stored } as GrantView;
  const sent = { ...plainGrant, ...shown };
  const granted = { t: 'granted', id: 1, seq: 2, epoch: 3, grant: sent };
  const reply = { kind: 'granted', epoch: 3, grant } as const;
  expect(replyMessage({ id: 1, seq: 2 }, reply)).toStrictEqual(granted);
  expect(replyMessage({ id: 1, seq: 2 }, { ...reply, more: [grant] })).toStrictEqual({ ...granted, more: [sent] });
});

test('a denial keeps its advice for a user who holds all seats', () => {
  const own = { ...denial, holders: [{ user: 'bob', host: 'ws-2', count: 2, sinceMs: 6 }] };
  const sent = deniedMessage({ seq: 1, claimed: { user: 'bob', host: 'ws-2' } }, { epoch: 1, denial: own });
  expect(sent).toMatchObject({ denial: own });
});

test('a denial lists the licensed versions', () => {
  const versions = ['11.0'];
  expect(deniedMessage({ seq: 1 }, { epoch: 1, denial: { ...denial, versions } })).toMatchObject({
    denial: { versions },
  });
});

test('a client is refused if the ledger rejects its command, with the code as the reason', () => {
  expect(replyMessage({ id: 1, seq: 2 }, { kind: 'rejected', code: 'LEDGER_VERSION', message: 'No.' })).toMatchObject({
    t: 'error',
    id: 1,
    code: 'REFUSED',
    details: { reason: 'LEDGER_VERSION' },
  });
});
