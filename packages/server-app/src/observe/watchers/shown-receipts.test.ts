import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { earlyReceiptsMax, ShownReceipts } from './shown-receipts.ts';

const nowMs = 1_000 * dayMs;

const receiptFor = (records: number, atMs: number): string =>
  `${records} ${'0'.repeat(64)} ${atMs} ed25519:${'A'.repeat(43)} ${'A'.repeat(86)}`;

/** To this server, every receipt is authentic. */
function trustingServer(): ShownReceipts {
  return new ShownReceipts({
    runtime: { now: () => nowMs },
    logger: silentLogger,
    options: { scheme: { verify: async () => true } },
    ledger: { usage: () => ({ records: 1 }) },
    peers: { instance: 'triad' },
    roster: { isServer: () => true },
    calls: { handle() {} },
  });
}

/** The record numbers of the receipts that count as proof, if these authentic ones are shown in turn. */
async function proofsAmong(...marks: readonly { records: number; atMs: number }[]): Promise<number[]> {
  const receipts = trustingServer();
  const proofs: number[] = [];
  receipts.reportTo(({ records }) => proofs.push(records));
  for (const { records, atMs } of marks) {
    receipts.shown(receiptFor(records, atMs));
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

it.for([0, 900])('counts a later record although license time was stalled, or was reset by %i days', async (days) => {
  expect(await proofsAmong({ records: 5, atMs: nowMs + days * dayMs }, { records: 9, atMs: nowMs })).toEqual([5, 9]);
});

it('keeps the latest receipts that are shown before the server has joined its triad', async () => {
  const receipts = trustingServer();
  const shown = Array.from({ length: earlyReceiptsMax + 1 }, (_, at) => at + 2);
  for (const records of shown) receipts.shown(receiptFor(records, nowMs));
  await Promise.resolve();
  const proofs: number[] = [];
  receipts.reportTo(({ records }) => proofs.push(records));
  await Promise.resolve();
  expect(proofs).toEqual(shown.slice(1));
});
