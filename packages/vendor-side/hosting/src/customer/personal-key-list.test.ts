import { LedgerFixture } from '@lic/core/internal/testing';
import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { PersonalKeyList } from './personal-key-list.ts';

it('a reset of license time does not make a recovery before the first key look like a later one', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const storage = { read: async () => undefined, write: async () => {} };
  const list = new PersonalKeyList({ storage, ledger: () => fixture.ledger });
  fixture.step(dayMs, 'accepted');
  fixture.run({ kind: 'recover', isHosted: true });
  await list.open();
  fixture.reset(dayMs);
  expect(list.restoredAtMs).toBeUndefined();
  fixture.pass(1);
  fixture.run({ kind: 'recover', isHosted: true });
  expect(list.restoredAtMs).toBe(fixture.atMs);
});
