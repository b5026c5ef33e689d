import { expect, it, vi } from 'vitest';
import { allUserKeys } from './user-requests.ts';

it('fetches all pages of keys, and sends a cursor only to a server that has returned one', async () => {
  const ask = vi
    .fn()
    .mockResolvedValueOnce({ users: [{ name: 'ann' }], isRequired: true, next: 'ann' })
    .mockResolvedValueOnce({ users: [{ name: 'bob' }], isRequired: true });
  expect(await allUserKeys(ask)).toEqual({ users: [{ name: 'ann' }, { name: 'bob' }], isRequired: true });
  expect(ask.mock.calls).toEqual([[{ verb: 'userKeys' }], [{ verb: 'userKeys', after: 'ann' }]]);
});
