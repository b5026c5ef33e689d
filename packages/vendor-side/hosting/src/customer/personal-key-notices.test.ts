import type { PersonalKeyView } from '@lic/core';
import { foldCase } from '@lic/core/internal/policy';
import { expect, it } from 'vitest';
import { keyNotices } from './personal-key-notices.ts';

const personalKeys = (): PersonalKeyView[] =>
  ['Ann', 'ann', 'bob'].map((name) => ({ name, key: name, isJob: false, standing: 'valid' }));

it('names the keys that differ only in case, while case is ignored', () => {
  expect(keyNotices({ personalKeys, userKey: foldCase }, 0)).toMatchObject([
    { code: 'KEYS_DIFFER_IN_CASE', text: expect.stringMatching(/: Ann and ann\.$/) },
  ]);
  expect(keyNotices({ personalKeys, userKey: (user) => user }, 0)).toEqual([]);
});
