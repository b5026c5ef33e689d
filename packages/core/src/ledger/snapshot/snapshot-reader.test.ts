import { expect, it } from 'vitest';
import { allSteps } from '../../steps/all-steps.ts';
import { ledgerVersions } from '../contract/ledger-versions.ts';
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
