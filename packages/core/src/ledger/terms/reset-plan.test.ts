import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { LedgerFixture, startMs } from '../testing/ledger-fixture.ts';

const features = [{ name: 'cad', count: 2 }];
/** The fixture's licenses were issued on this day. */
const issuedMs = Date.UTC(2026, 0, 1);
const beginnings = ({ ledger }: LedgerFixture) => [...ledger.grants()].map(({ sinceMs }) => sinceMs);

describe('the dates after a reset', () => {
  it('leave a wait its duration, although the clock has drifted since the step', () => {
    const fixture = new LedgerFixture(features);
    fixture.step(dayMs, 'accepted');
    fixture.step(1000);
    fixture.client('ann').take('cad', { count: 2 });
    fixture.client('bob').checkout('cad', { waitMs: hourMs });
    fixture.reset(dayMs);
    expect([...fixture.ledger.queue('cad')]).toMatchObject([{ untilMs: fixture.atMs + hourMs }]);
  });

  it('go back for a grant of the very moment of the step, which real time has passed since', () => {
    const fixture = new LedgerFixture(features);
    fixture.step(dayMs, 'accepted');
    fixture.client('ann').take('cad');
    fixture.pass(2 * dayMs);
    fixture.reset(dayMs);
    expect(beginnings(fixture)).toEqual([startMs]);
  });

  it('go back for a grant of ledger version 15 only if it would begin in the future', () => {
    const fixture = new LedgerFixture(features, { ledgerVersion: 15 });
    fixture.client('ann').take('cad');
    fixture.pass(10 * dayMs);
    fixture.client('bob').take('cad');
    fixture.pass(hourMs);
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    fixture.reset(10 * dayMs + hourMs);
    expect(beginnings(fixture)).toEqual([startMs, startMs - hourMs]);
  });
});

describe('the steps that a reset undoes', () => {
  it('are all of them if the requested time is earlier still', () => {
    const fixture = new LedgerFixture(features);
    for (const stepMs of [dayMs, hourMs]) fixture.step(stepMs, 'agreed');
    expect(fixture.ledger.previewTimeReset({ toMs: 0 })).toMatchObject({ toMs: issuedMs });
  });

  it('leave a later step told apart from the time before forming', () => {
    const fixture = new LedgerFixture(features);
    fixture.reset(startMs - issuedMs);
    fixture.step(dayMs, 'agreed');
    expect(fixture.ledger.summary().timeSteps.withoutStepsMs).toBe(issuedMs);
  });

  it('pass over one that running time has caught up with', () => {
    const fixture = new LedgerFixture(features);
    fixture.step(hourMs, 'agreed');
    fixture.step(0, undefined, hourMs);
    const toMs = fixture.atMs - 1000;
    expect(fixture.ledger.previewTimeReset({ toMs })).toMatchObject({ toMs, step: { fromMs: issuedMs } });
  });

  it.each([startMs, issuedMs - dayMs])('begin no earlier than necessary for hosted seats: %i', (toMs) => {
    const fixture = new LedgerFixture(features);
    fixture.step(dayMs, 'agreed');
    expect(fixture.ledger.previewTimeReset({ toMs, isHosted: true })).toMatchObject({ toMs, step: { fromMs: toMs } });
  });
});
