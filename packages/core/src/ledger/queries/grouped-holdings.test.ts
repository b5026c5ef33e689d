import { expect, it } from 'vitest';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { groupedHoldingsOf } from './grouped-holdings.ts';

it("lists a session's holdings by kind, and follows their changes", () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 4 }]);
  const service = fixture.client('service');
  const shortage = { items: [{ feature: 'cad' }], isLimit: false };
  const seats = () => fixture.ledger.holdingsOf(service.session, shortage).map(({ taken }) => taken?.seats);
  const first = service.take('cad');
  service.take('cad', { count: 3 });
  expect(seats()).toEqual([4]);
  for (let i = 0; i < 3; i++) service.checkout('cad', { waitMs: 1000 });
  expect(seats()).toEqual([4, undefined]);
  fixture.run({ kind: 'revoke', grants: [first], reason: '' });
  fixture.run({ kind: 'settle', grants: [first] });
  expect(seats()).toEqual([3, undefined]);
});

it('does not group unchanged holdings again', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  fixture.client('service').take('cad');
  const state = await readSnapshot(fixture.ledger.snapshot());
  const session = state.sessions.first()!;
  expect(groupedHoldingsOf(state, session)).toBe(groupedHoldingsOf(state, session));
});
