import type { GrantView, License } from '@lic/core';
import type { BorrowMessage } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { keyReuseOf } from './reused-key.ts';

const compare = { name: 'compare', version: '12.0', count: 1 };
const features = [compare, { ...compare, expiresAt: '2026-06-10' }];
const who = { user: 'ann', host: 'laptop' };

it.each([
  ['2026-06-11', '2026-06-20', undefined],
  ['2026-06-12', '2026-06-20', 'a borrow with another expiry'],
  ['2026-06-11', '2026-06-05', 'a borrow with another expiry'],
])('a borrow until %s answers a request until %s only if a drop in seats has cut it', (until, asked, reuse) => {
  const borrow = { ...who, sinceMs: Date.parse('2026-06-01'), untilMs: Date.parse(until) } as GrantView;
  const ledger = {
    grantsOf: () => [],
    queueOf: () => [],
    session: () => undefined,
    borrow: () => borrow,
    license: () => ({ features }) as License,
  };
  const message = { t: 'borrow', opening: who, ends: { atMs: Date.parse(asked) } } as BorrowMessage;
  expect(keyReuseOf(ledger, message)).toBe(reuse);
});
