import { createLedger } from '@lic/core';
import { expect, it } from 'vitest';
import type { ForkSearch } from '../../cluster/rivals/fork-search.ts';
import { findGivenUp, type RejoinPreviewParts } from './rejoin-preview.ts';

const cedar = { server: { id: 'c', name: 'cedar', rank: 3, addresses: [] }, instance: 'new', isYielding: false };

/** The preview of a leader without seats, whose comparison has this outcome. */
function givenUpAfter(fork: ForkSearch | undefined, usage?: RejoinPreviewParts['usage']) {
  const parts = {
    self: 'a',
    ledger: createLedger({ verifyLicense: () => {} }),
    roster: { nameOf: () => 'ash' },
    status: { view: () => ({ state: 'in-control' }) },
    comparisons: { compareWith: async () => fork },
    usage,
  };
  return findGivenUp(parts as unknown as RejoinPreviewParts, cedar);
}

it.each([
  [undefined, 'could not be compared'],
  [{ low: 40, high: 41, isShared: false }, 'deleted the usage records up to 40'],
])('says that it does not know the last shared record (%j)', async (fork, text) => {
  expect(await givenUpAfter(fork)).toMatchObject({ sharedRecords: null, unknown: [expect.stringContaining(text)] });
});

it('reads a bounded number of records, and names the rest', async () => {
  const lines = Array.from({ length: 50_000 }, () => '');
  const usage = { read: async () => ({ first: 1, records: 9_000_000, lines }) };
  const { unknown } = await givenUpAfter({ low: 10, high: 11, isShared: true }, usage);
  expect(unknown).toEqual([expect.stringContaining('Usage records 250011 to 9000000 were not read')]);
});

it('names the records that can not be read', async () => {
  const usage = { read: () => Promise.reject(new Error('The disk has failed.')) };
  const { unknown } = await givenUpAfter({ low: 10, high: 11, isShared: true }, usage);
  expect(unknown).toEqual(["The usage records from 11 on can't be read: The disk has failed."]);
});
