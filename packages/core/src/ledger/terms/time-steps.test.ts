import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture, licenseText, startMs } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

const { clockToleranceMs, followedStepMsMax, provisionalStepMs } = ledgerLimits;
const cad = { name: 'cad', count: 9, borrow: { longestSeconds: 86_400, countMax: 1 } };

/** Servers that were formed under a license that was issued that moment, so that forming is no step. */
function justIssued(): LedgerFixture {
  return new LedgerFixture([], { license: licenseText([cad], { issuedAt: new Date(startMs).toISOString() }) });
}

/** The lengths of the stored steps after that of forming. */
async function stepsOf({ ledger }: LedgerFixture): Promise<number[]> {
  const { steps } = await readSnapshot(ledger.snapshot());
  return steps.all.slice(1).map(({ fromMs, toMs }) => toMs - fromMs);
}

describe('a step', () => {
  it('is the time that no server saw pass, if that is announced or beyond the tolerance', async () => {
    const fixture = justIssued();
    fixture.step(hourMs + clockToleranceMs, undefined, hourMs);
    fixture.step(hourMs + clockToleranceMs + 1, undefined, hourMs);
    fixture.step(hourMs, 'agreed', hourMs);
    fixture.step(hourMs + 1, 'agreed', hourMs);
    fixture.pass(followedStepMsMax);
    fixture.pass(followedStepMsMax + 1);
    expect(await stepsOf(fixture)).toEqual([clockToleranceMs + 1, 1, followedStepMsMax + 1]);
  });

  it('is forgotten if it is the shortest of too many, unless it is the oldest provisional one', async () => {
    lowerLimits({ timeStepsMax: 4 });
    const fixture = justIssued();
    for (const ms of [3000, 2000, 4000, 5000]) fixture.step(ms, 'agreed');
    expect(await stepsOf(fixture)).toEqual([3000, 4000, 5000]);
    fixture.step(1000, 'start');
    fixture.step(6000, 'start');
    expect(await stepsOf(fixture)).toEqual([5000, 1000, 6000]);
  });

  it('at a start is shown together with the later provisional ones, each of which becomes final in its turn', () => {
    const fixture = justIssued();
    const provisional = () => fixture.ledger.summary().timeSteps.provisional;
    fixture.step(hourMs, 'start');
    fixture.pass(minuteMs);
    fixture.step(2 * hourMs, 'start');
    const untilMs = fixture.atMs + provisionalStepMs;
    expect(provisional()).toEqual({ fromMs: startMs, stepMs: 3 * hourMs, untilMs });
    fixture.pass(provisionalStepMs - minuteMs);
    expect(provisional()).toEqual({ fromMs: startMs + hourMs + minuteMs, stepMs: 2 * hourMs, untilMs });
  });

  it.each(['agreed', 'accepted'] as const)('that is %s makes the provisional ones final', (step) => {
    const fixture = justIssued();
    fixture.step(hourMs, 'start');
    fixture.step(step === 'agreed' ? hourMs : 1000, step);
    expect(fixture.ledger.summary().timeSteps.provisional).toBeNull();
  });
});

describe('a reset', () => {
  it('undoes the newest step first, and leaves what it does not take back of an earlier one', async () => {
    const fixture = justIssued();
    fixture.step(5 * dayMs, 'agreed');
    fixture.pass(hourMs);
    fixture.step(3 * dayMs, 'agreed');
    fixture.reset(dayMs);
    expect(await stepsOf(fixture)).toEqual([5 * dayMs, 2 * dayMs]);
    fixture.reset(3 * dayMs);
    expect(await stepsOf(fixture)).toEqual([4 * dayMs]);
    fixture.reset(4 * dayMs);
    expect([await stepsOf(fixture), fixture.atMs]).toEqual([[], startMs + hourMs]);
  });

  it('reaches into an earlier step only if the clock is further back than the tolerance', () => {
    const undone = [clockToleranceMs, clockToleranceMs + 1].map((furtherMs) => {
      const fixture = justIssued();
      for (const ms of [dayMs, 2 * dayMs]) fixture.step(ms, 'agreed');
      const beforeMs = fixture.atMs;
      fixture.reset(2 * dayMs + furtherMs);
      return beforeMs - fixture.atMs;
    });
    expect(undone).toEqual([2 * dayMs, 2 * dayMs + clockToleranceMs + 1]);
  });

  it('that undoes a start touches no final step, also for hosted seats', () => {
    const fixture = justIssued();
    fixture.step(dayMs, 'agreed');
    expect(fixture.reset(dayMs, { isUndo: true, isHosted: true }).reply).toMatchObject({ code: 'NO_TIME_STEP' });
    fixture.step(hourMs, 'start');
    fixture.reset(dayMs, { isUndo: true });
    expect(fixture.atMs).toBe(startMs + dayMs);
  });

  it('moves each date back by the steps that preceded it', () => {
    const fixture = justIssued();
    const ann = fixture.client('ann');
    ann.take('cad', { count: 7 });
    for (const stepMs of [5 * dayMs, 3 * dayMs]) {
      fixture.pass(hourMs);
      fixture.step(stepMs, 'agreed');
      fixture.pass(hourMs);
      ann.take('cad');
    }
    ann.checkout('cad', { waitMs: hourMs });
    fixture.reset(8 * dayMs);
    const hours = (atMs: number): number => (atMs - startMs) / hourMs;
    expect([...fixture.ledger.grants()].map(({ sinceMs }) => hours(sinceMs))).toEqual([0, 2, 4]);
    expect(fixture.ledger.queueOf(ann.session).map(({ untilMs }) => hours(untilMs))).toEqual([5]);
  });

  it.each([
    [followedStepMsMax, followedStepMsMax],
    [followedStepMsMax + 1, 0],
  ])('by %i ms leaves a borrow of the wrong time %i ms longer than it was asked for', (stepMs, longerMs) => {
    const fixture = justIssued();
    fixture.step(stepMs, 'accepted');
    fixture.client('ann').borrow('cad');
    fixture.reset(stepMs);
    expect([...fixture.ledger.grants()]).toMatchObject([{ sinceMs: startMs, untilMs: startMs + hourMs + longerMs }]);
  });

  it("ends a queue entry when its key's corrected expiry is reached", () => {
    const fixture = justIssued();
    fixture.step(dayMs, 'accepted');
    fixture.client('holder').take('cad', { count: 9 });
    fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'key' }], untilMs: fixture.atMs + minuteMs });
    fixture.client('ann', { user: 'ann' }).checkout('cad', { waitMs: hourMs, credential: 'key' });
    fixture.reset(dayMs);
    expect(fixture.ledger.nextDeadlineMs()).toBe(startMs + minuteMs);
    expect(fixture.pass(minuteMs).events).toMatchObject([{ kind: 'unqueued', denial: { code: 'KEY_EXPIRED' } }]);
    expect(fixture.pass(2 * dayMs).events).toEqual([]);
  });
});

it('treats a leap that no clock command announced as final', () => {
  const fixture = justIssued();
  fixture.pass(followedStepMsMax + 1);
  expect(fixture.ledger.summary().timeSteps).toMatchObject({ withoutStepsMs: startMs, provisional: null });
});

it('forgets the older of two equally short steps', async () => {
  lowerLimits({ timeStepsMax: 4 });
  const fixture = justIssued();
  for (const ms of [2000, 3000, 2000, 4000]) fixture.step(ms, 'agreed');
  expect(await stepsOf(fixture)).toEqual([3000, 2000, 4000]);
});

it('reports a drift of the clock without a step', () => {
  expect(justIssued().step(1000, undefined, 900).events).toStrictEqual([
    { kind: 'clock', fromMs: startMs, ranMs: 900 },
  ]);
});
