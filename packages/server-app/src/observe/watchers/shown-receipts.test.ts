import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/interfaces/internal';
import { expect, it } from 'vitest';
import { ShownReceipts } from './shown-receipts.ts';

const nowMs = 1_000 * dayMs;

/** The record numbers of the receipts that count as proof, if these authentic ones are shown in turn. */
async function proofsAmong(...marks: readonly { records: number; atMs: number }[]): Promise<number[]> {
  const receipts = new ShownReceipts({
    runtime: { now: () => nowMs },
    logger: silentLogger,
    options: { scheme: { verify: async () => true } },
    ledger: { usage: () => ({ records: 1 }) },
    peers: { instance: 'triad' },
    roster: { isServer: () => true },
    calls: { handle() {} },
  });
  const proofs: number[] = [];
  receipts.onProof = ({ records }) => proofs.push(records);
  for (const { records, atMs } of marks) {
    receipts.shown(`${records} ${'0'.repeat(64)} ${atMs} ed25519:${'A'.repeat(43)} ${'A'.repeat(86)}`);
    await Promise.resolve();
  }
  return proofs;
}

it('ignores a receipt that a newer one covers', async () => {
  const newer = { records: 9, atMs: nowMs };
  expect(await proofsAmong(newer, newer, { records: 5, atMs: nowMs - 1 })).toEqual([9]);
});

it('counts a receipt with a lower number from after a recovery', async () => {
  expect(await proofsAmong({ records: 9, atMs: nowMs - 1 }, { records: 5, atMs: nowMs })).toEqual([9, 5]);
});

it.for([0, 900])('counts a later record although license time stood still, or was reset by %i days', async (days) => {
  expect(await proofsAmong({ records: 5, atMs: nowMs + days * dayMs }, { records: 9, atMs: nowMs })).toEqual([5, 9]);
});
