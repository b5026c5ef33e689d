import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, secretHash, sessionId, startMs } from '../testing/ledger-fixture.ts';

// No reply shows these parts of the state, but servers of two releases would halt if they differed in them.

const cad = { name: 'cad', count: 1, borrow: { longestSeconds: 7200, countMax: 1 } };
const mesh = { name: 'mesh', count: 1 };
const borrow = sessionId('trip');

function endGrantOfRemovedPool(fixture: LedgerFixture): void {
  const ann = fixture.client('ann');
  const grant = ann.take('cad');
  fixture.install([mesh]);
  ann.acknowledge(grant);
}

function endBorrowOfRemovedPool(fixture: LedgerFixture): void {
  fixture.client('ann').borrow('cad', { borrow });
  fixture.install([mesh]);
  fixture.run({ kind: 'return', borrow });
}

function acceptLostBorrow(fixture: LedgerFixture): void {
  const seats = { feature: 'cad', version: '1.0', count: 1, sinceMs: startMs, untilMs: startMs + hourMs };
  fixture.run({ kind: 'recover' });
  fixture.run({ kind: 'acceptBorrow', borrow, user: 'ann', host: 'laptop', ...seats });
}

function queueBooking(fixture: LedgerFixture): void {
  fixture.client('ann').take('cad');
  fixture.client('booker').checkout('cad', { booking: secretHash('job'), book: true, waitMs: 1000 });
}

it.each([
  ['the last grant of a removed pool has ended', endGrantOfRemovedPool, '3620b087d2b2bc1b2c4a0a789f165c40'],
  ['the last borrow of a removed pool has ended', endBorrowOfRemovedPool, 'd2cdf24ee5a6060c8ae860515074ab67'],
  ['a lost borrow is accepted in its own version', acceptLostBorrow, '8b39193c60ccb0a949a90e337e7bf66b'],
  ['a booking of one feature waits', queueBooking, 'cbdc7179add5477ce169e46a9a4d8a5a'],
])('has the state hash of released servers when %s', (_, play, hash) => {
  const fixture = new LedgerFixture([cad], { ledgerVersion: usableSeatsVersion });
  play(fixture);
  expect(fixture.ledger.hash()).toBe(hash);
});
