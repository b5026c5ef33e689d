import { createHash } from 'node:crypto';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { knowsVersion, ledgerVersions, termsVersion, usableSeatsVersion } from '../contract/ledger-versions.ts';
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

it('has the state hash and the snapshot of released servers under each of their ledger versions', async () => {
  const digests: string[] = [];
  for (let ledgerVersion = 1; ledgerVersion <= usableSeatsVersion; ledgerVersion++) {
    if (!knowsVersion(ledgerVersions, ledgerVersion)) continue;
    const fixture = new LedgerFixture(
      ledgerVersion < termsVersion ? [mesh] : [mesh, { name: 'cam', count: 1, lingerSeconds: 60 }],
      { ledgerVersion },
    );
    const ann = fixture.client('ann');
    ann.take('mesh');
    ann.checkout('mesh', { waitMs: 1000 });
    ann.checkout('mesh');
    if (ledgerVersion >= termsVersion) ann.checkin(ann.take('cam'));
    const digest = createHash('sha256');
    for await (const chunk of fixture.ledger.snapshot()) digest.update(chunk);
    fixture.run({ kind: 'recover' });
    digests.push(`${ledgerVersion}: ${digest.update(fixture.ledger.hash()).digest('hex').slice(0, 16)}`);
  }
  expect(digests).toMatchInlineSnapshot(`
    [
      "1: 869325f0cc68b2c1",
      "2: c405158e50118d96",
      "5: f98b54a719c2fd57",
      "6: 17f642d971e0012b",
      "7: 952bd6c08a0584e5",
      "8: 2d8d05e63d2e7f0b",
      "9: 3e40523c2d673ba4",
      "10: 596d2b3eb9043228",
      "11: 748f8859d701a48f",
      "12: 86cb62c31c37d6bc",
      "13: c526f92746b20e57",
      "14: 5146c4bec3e88047",
      "15: a1b7a9aaea2c6b74",
    ]
  `);
});

it('has the state hash of released servers under a policy', () => {
  const fixture = new LedgerFixture([cad], { ledgerVersion: usableSeatsVersion });
  fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules: [] } });
  expect(fixture.ledger.hash()).toBe('a8d0676b11c36fb073d85f7301f93bff');
});
