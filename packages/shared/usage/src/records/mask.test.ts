import { expect, it } from 'vitest';
import { createMask, type UnchainedRecord } from './mask.ts';

const seats = { grant: 'g1', feature: 'compare', version: '12.0', count: 1, inUse: 1, seats: 2 };
const record = (user: string, host: string): UnchainedRecord =>
  ({
    n: 1,
    at: '',
    kind: 'ending',
    reason: 'revoked',
    note: `ask ${user}`,
    hash: 'f0',
    ...seats,
    user,
    host,
  }) as UnchainedRecord;

it('gives each name one pseudonym, which depends on the secret', () => {
  const mask = createMask('a');
  const [ana, ben] = [mask(record('ana', 'ws7')), mask(record('ben', 'ws7'))];
  expect(ana).toEqual({
    n: 1,
    at: '',
    kind: 'ending',
    reason: 'revoked',
    ...seats,
    user: expect.stringMatching(/^user-[0-9a-f]{12}$/),
    host: expect.stringMatching(/^host-[0-9a-f]{12}$/),
  });
  expect(mask(record('ana', 'ws7'))).toEqual(ana);
  expect(ben).toMatchObject({ host: (ana as { host: string }).host });
  expect(ben).not.toMatchObject({ user: (ana as { user: string }).user });
  expect(createMask('b')(record('ana', 'ws7'))).not.toEqual(ana);
});

it('leaves out the text of a policy, which names people', () => {
  expect(createMask('a')({ n: 1, at: '', kind: 'policy', text: 'reserve: { user: ana }' })).toEqual({
    n: 1,
    at: '',
    kind: 'policy',
  });
});

it("masks a service's account as a user, and removes labels", () => {
  const mask = createMask('a');
  const shown = mask({ ...record('ana', 'ws7'), via: 'web', label: 'order of ana' } as UnchainedRecord);
  expect(mask(record('web', 'ws7'))).toHaveProperty('user', 'via' in shown && shown.via);
  expect(shown).not.toHaveProperty('label');
});
