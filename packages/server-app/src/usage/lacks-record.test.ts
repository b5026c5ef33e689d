import { expect, it } from 'vitest';
import { consensusIn, viewIn } from '../cluster/replica/server-status.test.fixture.ts';
import { lacksRecord, type RecordWitnesses } from './lacks-record.ts';

const record = { records: 2, hash: 'second' };

/** A leader that has applied only the first record, and whose read barrier ends as `barrier` does. */
function leader(barrier: () => Promise<typeof record>): RecordWitnesses {
  let head = { records: 1, hash: 'first' };
  const readBarrier = async () => {
    head = await barrier();
  };
  const status = { view: () => viewIn('in-control'), consensus: { ...consensusIn('in-control'), readBarrier } };
  return { ledger: { usage: () => ({ ...head, unsigned: 0, unsignedSinceMs: 0 }) }, status, usage: undefined };
}

it('takes no record for lost that a peer has applied before the leader', async () => {
  const lagging = leader(async () => record);
  expect(await lacksRecord(record, lagging)).toBe(false);
});

it('gives no verdict on a leader that was deposed', async () => {
  const deposed = leader(() => Promise.reject(new Error('not in control')));
  await expect(lacksRecord(record, deposed)).rejects.toThrow('not in control');
});
