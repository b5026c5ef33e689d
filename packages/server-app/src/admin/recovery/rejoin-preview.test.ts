import { createLedger } from '@lic/core';
import { expect, it } from 'vitest';
import type { ForkSearch } from '../../cluster/peers/fork-search.ts';
import { findGivenUp, type RejoinPreviewParts } from './rejoin-preview.ts';

const cedar = { server: { id: 'c', name: 'cedar', rank: 3, addresses: [] }, instance: 'new', isYielding: false };

/** The preview of a server with an empty ledger, whose comparison has this outcome. */
function givenUpAfter(fork: ForkSearch | undefined, usage?: RejoinPreviewParts['usage'], state = 'in-control') {
  const parts = {
    self: 'a',
    ledger: createLedger({ verifyLicense: () => {} }),
    roster: { nameOf: () => 'ash' },
    status: { view: () => ({ state }) },
    comparisons: { compareWith: async () => fork },
    usage,
  };
  return findGivenUp(parts as unknown as RejoinPreviewParts, cedar);
}

it.each([
  [undefined, 'could not be compared'],
  [{ low: 40, high: 41, isShared: false }, 'deleted the usage records up to number 40'],
])('says that it does not know the last shared record (%j)', async (fork, text) => {
  expect(await givenUpAfter(fork)).toMatchObject({ sharedRecords: null, unknown: [expect.stringContaining(text)] });
});

it('takes the held seats from the usage files if the server has no quorum', async () => {
  const seats = { user: 'ann', host: 'desk', feature: 'cad', version: '1.0', count: 1, inUse: 1, seats: 4 };
  const head = { at: '2027-01-01T00:00:00.000Z', hash: '0'.repeat(64) };
  const lines = [
    { kind: 'granted', grant: 'g1', ...seats },
    { kind: 'granted', grant: 'g2', ...seats, user: 'bob' },
    { kind: 'ended', grant: 'g1', since: head.at, reason: 'checkedIn', ...seats },
  ].map((record, at) => JSON.stringify({ n: at + 1, ...head, ...record }));
  const usage = { read: async () => ({ first: 1, records: lines.length, lines }) };
  const givenUp = await givenUpAfter({ low: 0, high: 1, isShared: true }, usage, 'isolated');
  expect(givenUp.seats).toEqual({ count: 1, first: ['bob on desk: 1 of cad 1.0'] });
});

it('reads a bounded number of records, and names the rest', async () => {
  const lines = Array.from({ length: 50_000 }, () => '');
  const usage = { read: async () => ({ first: 1, records: 9_000_000, lines }) };
  const { unknown } = await givenUpAfter({ low: 10, high: 11, isShared: true }, usage);
  expect(unknown).toEqual([expect.stringContaining('Usage records 250011 to 9000000 were not examined')]);
});

it('names the records that can not be read', async () => {
  const usage = { read: () => Promise.reject(new Error('The disk has failed.')) };
  const { unknown } = await givenUpAfter({ low: 10, high: 11, isShared: true }, usage);
  expect(unknown).toEqual(["The usage records from 11 on can't be read: The disk has failed."]);
});
