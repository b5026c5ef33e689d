import { expect, it } from 'vitest';
import { defaultHoldMs, LedgerFixture, secretHash } from '../testing/ledger-fixture.ts';

const features = [
  { name: 'cad', count: 9 },
  { name: 'one', count: 1 },
];
const lacking = (feature: string, isLimit = false) => ({ items: [{ feature }], isLimit });

it("sums a session's like grants, lists each booking and each kind of queue entry, and follows changes", () => {
  const fixture = new LedgerFixture(features);
  fixture.client('bob').take('one');
  const ann = fixture.client('ann');
  const first = ann.take('cad');
  ann.take('cad', { count: 2 });
  for (const job of ['a', 'b']) ann.take('cad', { book: true, booking: secretHash(job) });
  for (const waitMs of [1000, 2000]) ann.checkout('one', { waitMs });
  const holdings = () => fixture.ledger.holdingsOf(ann.session, lacking('cad'));
  const booking = { taken: { seats: 1 }, isBooking: true };
  const entry = { holdMs: defaultHoldMs, isInTheWay: false };
  expect(holdings()).toMatchObject([
    { taken: { seats: 3 }, isBooking: false, isInTheWay: true },
    booking,
    booking,
    entry,
  ]);
  ann.checkin(first);
  expect(holdings()[0]).toMatchObject({ taken: { seats: 2 } });
});

it('finds the sessions of the same user and host, and for a limit also those that wait', () => {
  const fixture = new LedgerFixture(features);
  const who = { user: 'ann', host: 'desk' };
  const holder = fixture.client('holder', { ...who, user: 'Ann' });
  const waiter = fixture.client('waiter', who);
  holder.take('one');
  for (const client of [waiter, fixture.client('away', { user: 'ann' }), fixture.client('bob', { host: 'desk' })])
    client.checkout('one', { waitMs: 1000 });
  const found = (isLimit: boolean) => [...fixture.ledger.sessionsInTheWay(who, lacking('one', isLimit))];
  expect([found(false), found(true)]).toEqual([[holder.session], [holder.session, waiter.session]]);
});
