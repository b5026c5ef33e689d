import { expect, it } from 'vitest';
import { refusalNotices } from './refusal-notices.ts';

const roster = {
  isServer: (peer: string) => peer === 'key3',
  nameOf: () => 'lic3',
  find: (id: string) => (['key3', 'replaced'].includes(id) ? { id, name: 'lic3', rank: 3, addresses: [] } : undefined),
};
const linkDown = { peers: () => ['key3'], isUp: () => false };
const linkUp = { ...linkDown, isUp: () => true };
const own = { peer: 'key3', address: 'ws://10.0.0.3:47738', code: 'OTHER_INSTANCE', message: 'Another triad.' };
const remote = { peer: 'key3', address: 'tcp://10.0.0.3:7411', code: 'PEER_SAYS_OTHER_INSTANCE', message: 'No.' };

it('names a server that is refused once, however the link was tried, and says how to end it', () => {
  for (const refusals of [
    [own, remote],
    [remote, own],
  ])
    expect(refusalNotices(refusals, roster, linkDown)).toMatchObject([
      {
        text: 'A link with lic3 at 10.0.0.3 was refused: Another triad. (OTHER_INSTANCE)',
        advice: expect.stringContaining('--join'),
      },
    ]);
});

it('names an unknown server by its host', () => {
  expect(refusalNotices([{ ...own, peer: 'other', code: 'UNKNOWN_KEY' }], roster, linkDown)).toMatchObject([
    { id: 'LINK_REFUSED/UNKNOWN_KEY/10.0.0.3', severity: 'warning' },
  ]);
});

it('says nothing of a replaced server, and only informs of an unknown one while all links are up', () => {
  const unknownKey = { ...own, code: 'UNKNOWN_KEY' };
  expect(refusalNotices([{ ...unknownKey, peer: 'replaced' }], roster, linkDown)).toEqual([]);
  expect(refusalNotices([{ ...unknownKey, peer: 'other' }], roster, linkUp)).toMatchObject([{ severity: 'info' }]);
});

it.each(['WRONG_RECEIVER', 'PEER_SAYS_WRONG_KEY', 'SELF_CONNECTION'])(
  'leaves %s to the notice about the missing link',
  (code) => {
    expect(refusalNotices([{ ...own, code }], roster, linkDown)).toEqual([]);
    expect(refusalNotices([{ ...own, code }], roster, linkUp)).toEqual([]);
  },
);
