import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture, startMs } from '../testing/ledger-fixture.ts';
import { previewTimeReset, viewTimeSteps } from './time-views.ts';

const cad = { name: 'cad', count: 1, borrow: { longestSeconds: 86_400, countMax: 1 } };
const stateOf = ({ ledger }: LedgerFixture) => readSnapshot(ledger.snapshot());

it('shows the time without the recorded steps, and the provisional ones together', async () => {
  const fixture = new LedgerFixture([cad]);
  expect(viewTimeSteps(await stateOf(fixture))).toMatchObject({ resets: 0, withoutStepsMs: null, provisional: null });
  fixture.pass(hourMs);
  for (const byMs of [dayMs, 2 * dayMs]) fixture.step(byMs, 'start');
  expect(viewTimeSteps(await stateOf(fixture))).toMatchObject({
    resetFloorMs: expect.any(Number),
    withoutStepsMs: startMs + hourMs,
    provisional: { fromMs: startMs + hourMs, stepMs: 3 * dayMs },
  });
});

it('previews a reset with the borrows that would count again, unless there is nothing to undo', async () => {
  const fixture = new LedgerFixture([cad]);
  fixture.pass(hourMs);
  const toMs = fixture.atMs;
  fixture.client('ann').borrow('cad');
  fixture.step(9 * dayMs, 'agreed');
  const state = await stateOf(fixture);
  expect(previewTimeReset(state, { toMs })).toMatchObject({ fromMs: fixture.atMs, toMs, borrows: 1 });
  expect(previewTimeReset(state, { toMs: fixture.atMs })).toBeNull();
});
