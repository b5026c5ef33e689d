import { expect, it } from 'vitest';
import { allSteps } from '../../steps/all-steps.ts';
import { ledgerVersions } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { readSnapshot } from './snapshot-reader.ts';

const { ledger } = new LedgerFixture([{ name: 'cad', count: 1 }]);

it('reads the next chunk only after the slices of the previous one have run', async () => {
  const runInSlices = async (work: Generator<void, void>): Promise<void> => {
    for (let turn = 0; turn < 20; turn++) await Promise.resolve();
    allSteps(work);
  };
  expect((await readSnapshot(ledger.snapshot(), ledgerVersions, { runInSlices })).hash()).toBe(ledger.hash());
});

it('says what is wrong with a damaged snapshot', async () => {
  async function* withExtraByte(): AsyncGenerator<Uint8Array> {
    yield* ledger.snapshot();
    yield Uint8Array.of(0);
  }
  await expect(readSnapshot(withExtraByte())).rejects.toMatchObject({
    code: 'SNAPSHOT_INVALID',
    message: expect.stringContaining('incomplete: bytes after the last whole block.'),
  });
});

it('refuses a snapshot of a ledger version that it does not know', async () => {
  const known = { min: ledgerVersions.min, max: ledgerVersions.current - 1 };
  await expect(readSnapshot(ledger.snapshot(), known)).rejects.toMatchObject({
    code: 'LEDGER_VERSION',
    details: { version: ledgerVersions.current },
  });
});

it('compares the names of users as the server did that wrote the snapshot', async () => {
  const restored = createLedger({ verifyLicense: () => undefined });
  await restored.restore(ledger.snapshot());
  expect(restored.userKey?.('Ann')).toBe('ann');
});

it('reads the parts of an incomplete policy only before the records', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  fixture.run({ kind: 'policyPart', revision: 'first', part: 0, data: 'policy: 1' });
  const chunks: Uint8Array[] = [];
  for await (const chunk of fixture.ledger.snapshot()) chunks.push(chunk);
  async function* inOrder(...order: number[]): AsyncGenerator<Uint8Array> {
    for (const at of order) yield chunks[at]!;
  }
  const [head, part, pools, end] = [0, 1, 2, 3];
  expect((await readSnapshot(inOrder(head, part, pools, end))).hash()).toBe(fixture.ledger.hash());
  await expect(readSnapshot(inOrder(head, pools, part, end))).rejects.toMatchObject({ code: 'SNAPSHOT_INVALID' });
});
