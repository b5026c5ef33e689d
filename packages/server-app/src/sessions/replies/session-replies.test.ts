import { type Denial, denialCodes } from '@lic/core';
import { expect, test } from 'vitest';
import { deniedMessage } from './session-replies.ts';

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
