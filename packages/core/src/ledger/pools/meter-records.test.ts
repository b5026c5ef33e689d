import { dayMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { movedSeatsVersion, timeStepsVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const versions = ['1.0', '2.0'].map((version) => ({ name: 'render', version, count: 9, metered: 'day' }) as const);
const used = ({ ledger }: LedgerFixture): number[] => ledger.pools().map(({ inUse }) => inUse);

/** Uses one unit of the first version, and two of the second. */
function consume(fixture: LedgerFixture): LedgerFixture {
  const client = fixture.client(`ann${fixture.index}`);
  for (const [at, { version }] of versions.entries()) client.consume('render', { version, count: at + 1 });
  return fixture;
}

it.each([movedSeatsVersion - 1, timeStepsVersion])(
  'counts each version in one meter under ledger version %i',
  async (ledgerVersion) => {
    const fixture = consume(consume(new LedgerFixture(versions, { ledgerVersion })));
    expect(used(fixture)).toEqual([2, 4]);
    expect((await readSnapshot(fixture.ledger.snapshot())).meters.size).toBe(2);
  },
);

it('leaves no units of any version in a period that a reset has moved them out of', () => {
  const fixture = new LedgerFixture(versions);
  fixture.step(dayMs, 'agreed');
  consume(fixture).reset(dayMs);
  expect(used(fixture)).toEqual([1, 2]);
  fixture.pass(dayMs);
  expect(used(fixture)).toEqual([0, 0]);
});

describe('a restored server', () => {
  it('has no deadline for a period that has just ended', async () => {
    const fixture = consume(new LedgerFixture(versions));
    fixture.step(dayMs, 'agreed');
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect([fixture.ledger.nextDeadlineMs(), copy.nextDeadlineMs()]).toEqual([null, null]);
  });

  it('deletes the remaining meters of a past period under ledger version 15', async () => {
    lowerLimits({ endsPerCommandMax: 1 });
    const fixture = consume(new LedgerFixture(versions, { ledgerVersion: timeStepsVersion - 1 }));
    fixture.pass(dayMs);
    fixture.pass(1);
    await expectRestoredServersAgree(fixture);
  });
});
