import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  acceptClock,
  afterStamp,
  agreedClock,
  type ClockDecision,
  type ClockState,
  clockAtStart,
  clockRules,
  decideClock,
  isOff,
} from './license-time.ts';

const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const noon = Date.UTC(2026, 5, 1, 12);

describe('the agreed clock', () => {
  it.each([
    ['the median of three', [0, 5, 900], 3, 5],
    ['the median of three, whichever is whose', [900, 0, 5], 3, 5],
    ['the earlier of two within 60 s', [0, 60 * second], 3, 0],
    ['none of two that are further apart', [0, 60 * second + 1], 3, null],
    ['none of one where there are three', [7], 3, null],
    ['none of one where there are two', [7], 2, null],
    ['the earlier of two where there are only two', [9, 3], 2, 3],
    ['the median of five', [0, 900, 5, 7, 950], 5, 7],
    ['the earlier of the middle two of four', [900, 0, 5, 7], 5, 5],
    ['its own where there is one', [7], 1, 7],
    ['none of two that are far apart, though one alone would do', [0, 2 * minute], 1, null],
  ])('is %s', (_what, clocksMs, members, expected) => {
    expect(agreedClock(clocksMs, members)).toBe(expected);
  });

  it.each([
    [60 * second, false],
    [60 * second + 1, true],
    [-60 * second, false],
    [-60 * second - 1, true],
  ])('raises the alarm of one that is %i ms off: %s', (offMs, expected) => {
    expect(isOff(noon + offMs, noon)).toBe(expected);
  });
});

/** A server that reads its clocks periodically. */
class ClockFixture {
  state: ClockState = clockAtStart;
  monotonicMs = 0;
  canUndo = false;
  /** By how much each clock, its own first, is ahead of noon plus elapsed time. */
  offsMs: readonly number[];
  licenseTimeMs: number;
  readonly members: number;

  constructor({
    offsMs = [0, 0, 0],
    licenseTimeMs = 0,
    members = 3,
  }: { offsMs?: readonly number[]; licenseTimeMs?: number; members?: number }) {
    this.offsMs = offsMs;
    this.licenseTimeMs = licenseTimeMs;
    this.members = members;
  }

  get trueMs(): number {
    return noon + this.monotonicMs;
  }

  /** Advances time, reads the clocks every second, and returns the last decision. */
  after(ms: number): ClockDecision {
    for (const endMs = this.monotonicMs + ms; this.monotonicMs < endMs; ) {
      this.monotonicMs = Math.min(this.monotonicMs + second, endMs);
      this.decide();
    }
    return this.decide();
  }

  decide(): ClockDecision {
    const clocksMs = this.offsMs.map((offMs) => this.trueMs + offMs);
    const decision = decideClock(this.state, {
      monotonicMs: this.monotonicMs,
      clocksMs,
      members: this.members,
      licenseTimeMs: this.licenseTimeMs,
      canUndo: this.canUndo,
    });
    this.state = decision.state;
    return decision;
  }

  /** Stamps a command that is applied. */
  apply(): number {
    const { stampMs } = this.decide();
    this.licenseTimeMs = Math.max(this.licenseTimeMs, stampMs);
    return stampMs;
  }

  accept(): void {
    this.state = acceptClock(this.state, this.monotonicMs);
  }
}

describe('license time', () => {
  it('begins at the agreed clock, whatever that is', () => {
    const fixture = new ClockFixture({ offsMs: [20 * 365 * 24 * hour, 0, 5] });
    expect(fixture.decide()).toMatchObject({ stampMs: noon + 5, pendingLeapMs: null, isAgreed: true });
  });

  it('does not begin while the clocks do not agree', () => {
    const fixture = new ClockFixture({ offsMs: [0] });
    expect(fixture.after(minute)).toMatchObject({ stampMs: 0, agreedMs: null, isAgreed: false });
    fixture.offsMs = [0, 0];
    expect(fixture.decide().stampMs).toBe(fixture.trueMs);
  });

  it('follows clocks that were corrected before anything was applied', () => {
    const fixture = new ClockFixture({ offsMs: [24 * hour, 24 * hour, 24 * hour] });
    expect(fixture.after(minute).stampMs).toBe(fixture.trueMs + 24 * hour);
    fixture.offsMs = [0, 0, 0];
    expect(fixture.after(second).stampMs).toBe(fixture.trueMs);
  });

  it('does not leap when a restarted server reads its log late', () => {
    const fixture = new ClockFixture({ offsMs: [3 * hour, 3 * hour, 3 * hour] });
    fixture.after(second);
    fixture.licenseTimeMs = noon;
    fixture.decide();
    expect(fixture.after(minute)).toMatchObject({ stampMs: noon + minute, pendingLeapMs: 3 * hour + second });
  });

  it('continues from the last agreement if too few clocks can be read', () => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = [30 * minute];
    expect(fixture.after(hour)).toMatchObject({ stampMs: fixture.trueMs, isAgreed: false });
    fixture.offsMs = [0, 2 * minute];
    expect(fixture.after(hour)).toMatchObject({ stampMs: fixture.trueMs, isAgreed: false });
  });

  it('continues from the last applied time if the clocks never agreed', () => {
    const fixture = new ClockFixture({ offsMs: [5 * hour], licenseTimeMs: noon - hour });
    fixture.decide();
    expect(fixture.after(minute).stampMs).toBe(noon - hour + minute);
  });

  it('takes a step of up to an hour at once', () => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = [hour, hour, hour];
    expect(fixture.decide()).toMatchObject({ stampMs: fixture.trueMs + hour, pendingLeapMs: null });
  });

  it('does not take a longer step in several short ones', () => {
    const fixture = new ClockFixture({});
    fixture.apply();
    for (let step = 1; step <= 3; step++) {
      fixture.offsMs = [0, 1, 2].map(() => step * 59 * minute);
      fixture.after(minute);
      fixture.apply();
    }
    expect(fixture.decide().pendingLeapMs).toBeGreaterThan(hour);
    // It has the first step, and what has elapsed since.
    expect(fixture.licenseTimeMs).toBe(fixture.trueMs + 59 * minute);
  });

  it('runs at the rate of elapsed time until all have agreed on a leap for ten minutes', () => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = [3 * hour, 3 * hour, 3 * hour + second];
    expect(fixture.decide()).toMatchObject({ stampMs: noon, pendingLeapMs: 3 * hour });
    expect(fixture.after(10 * minute - second)).toMatchObject({ stampMs: fixture.trueMs, pendingLeapMs: 3 * hour });
    expect(fixture.after(second)).toMatchObject({ stampMs: fixture.trueMs + 3 * hour, pendingLeapMs: null });
  });

  it.each([
    ['a reachable server disagrees', [3 * hour, 3 * hour, 0]],
    ['a reachable server is just outside of a minute', [3 * hour, 3 * hour, 3 * hour + minute + 1]],
  ])('does not leap while %s', { tags: 'slow' }, (_what, offsMs) => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = offsMs;
    expect(fixture.after(24 * hour)).toMatchObject({ stampMs: fixture.trueMs, pendingLeapMs: 3 * hour });
    fixture.offsMs = [3 * hour, 3 * hour, 3 * hour];
    expect(fixture.after(11 * minute).pendingLeapMs).toBeNull();
  });

  it.each([
    ['one falls out for a moment', (fixture: ClockFixture) => (fixture.offsMs = [3 * hour, 0, 3 * hour])],
    ['the others can not be reached for a moment', (fixture: ClockFixture) => (fixture.offsMs = [3 * hour])],
    ['the agreed time itself moves', (fixture: ClockFixture) => (fixture.offsMs = [4 * hour, 4 * hour, 4 * hour])],
  ])('restarts the ten minutes when %s', (_what, disturb) => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = [3 * hour, 3 * hour, 3 * hour];
    fixture.after(9 * minute);
    disturb(fixture);
    fixture.after(second);
    fixture.offsMs = [3 * hour, 3 * hour, 3 * hour];
    expect(fixture.after(9 * minute).stampMs).toBe(fixture.trueMs);
    expect(fixture.after(2 * minute).stampMs).toBe(fixture.trueMs + 3 * hour);
  });

  it('leaps with two of three reachable, and with one of one, after ten minutes', () => {
    for (const { members, offsMs } of [
      { members: 3, offsMs: [3 * hour, 3 * hour] },
      { members: 1, offsMs: [3 * hour] },
    ]) {
      const fixture = new ClockFixture({ members, licenseTimeMs: noon, offsMs });
      expect(fixture.after(9 * minute).pendingLeapMs).toBeGreaterThanOrEqual(3 * hour);
      expect(fixture.after(2 * minute).pendingLeapMs).toBeNull();
    }
  });

  it('leaps immediately when an operator accepts it', () => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = [3 * hour, 3 * hour, 0];
    fixture.after(minute);
    fixture.accept();
    expect(fixture.decide()).toMatchObject({ stampMs: fixture.trueMs + 3 * hour, pendingLeapMs: null });
  });

  it('treats time applied on another server as elapsed', () => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = [3 * hour, 3 * hour, 3 * hour];
    expect(fixture.decide().pendingLeapMs).not.toBeNull();
    fixture.licenseTimeMs = fixture.trueMs + 2.5 * hour;
    expect(fixture.decide()).toMatchObject({ pendingLeapMs: null, stampMs: fixture.trueMs + 3 * hour });
  });

  it('does not go back with the clocks, and continues once they have caught up', () => {
    const fixture = new ClockFixture({});
    fixture.apply();
    fixture.offsMs = [-hour, -hour, -hour];
    expect(fixture.after(30 * minute).stampMs).toBe(noon);
    expect(fixture.after(hour).stampMs).toBe(noon + 30 * minute);
  });

  it('waits after a restart that took a weekend, if the ledger version can not undo a step', () => {
    const fixture = new ClockFixture({ licenseTimeMs: noon - 60 * hour });
    fixture.decide();
    expect(fixture.after(9 * minute)).toMatchObject({ stampMs: fixture.trueMs - 60 * hour, pendingLeapMs: 60 * hour });
    expect(fixture.after(2 * minute)).toMatchObject({ stampMs: fixture.trueMs, pendingLeapMs: null });
  });
});

describe('a step', () => {
  const day = 24 * hour;
  const started = (behindMs: number): ClockFixture =>
    Object.assign(new ClockFixture({ licenseTimeMs: noon - behindMs }), { canUndo: true });

  it('of up to 35 days is followed from the start', () => {
    expect(started(35 * day).decide()).toMatchObject({ stampMs: noon, pendingLeapMs: null, isRefused: false });
  });

  it('of more than 35 days is followed only once it is accepted', () => {
    const fixture = started(35 * day + 1);
    fixture.decide();
    expect(fixture.after(hour)).toMatchObject({ stampMs: fixture.trueMs - 35 * day - 1, isRefused: true });
    fixture.accept();
    expect(fixture.decide()).toMatchObject({ stampMs: fixture.trueMs, pendingLeapMs: null, isRefused: false });
  });

  it('of any size is followed at an accepted start', () => {
    const fixture = started(400 * day);
    fixture.state = { ...fixture.state, start: 'accepted' };
    expect(fixture.decide()).toMatchObject({ stampMs: noon, isRefused: false });
  });

  it('at the start binds nobody until a command has used it', () => {
    const fixture = started(0);
    fixture.offsMs = [9 * hour, 9 * hour, 9 * hour];
    expect(fixture.after(second).stampMs).toBe(fixture.trueMs + 9 * hour);
    fixture.offsMs = [0, 0, 0];
    expect(fixture.after(second)).toMatchObject({ stampMs: fixture.trueMs, behindMs: null });
  });

  it('still counts as one at the start if the clocks were in the past at first', () => {
    const fixture = started(60 * hour);
    fixture.offsMs = [-noon, -noon, -noon];
    fixture.state = afterStamp(fixture.decide(), fixture.monotonicMs);
    fixture.offsMs = [0, 0, 0];
    expect(fixture.after(second).stampMs).toBe(fixture.trueMs);
  });

  it('waits for ten minutes once the start is over', () => {
    const fixture = started(0);
    fixture.state = afterStamp(fixture.decide(), fixture.monotonicMs);
    fixture.offsMs = [9 * hour, 9 * hour, 9 * hour];
    expect(fixture.after(9 * minute)).toMatchObject({ stampMs: fixture.trueMs, pendingLeapMs: 9 * hour });
  });
});

const offMs = fc.oneof(
  fc.integer({ min: -90 * second, max: 90 * second }),
  fc.integer({ min: -5 * hour, max: 5 * hour }),
  fc.constantFrom(-100 * 365 * 24 * hour, 100 * 365 * 24 * hour, 0, hour, -hour),
);
/** One random step: the readable clocks, their values, the duration, and whether a command is applied. */
const randomStep = fc.record({
  offsMs: fc.array(offMs, { minLength: 1, maxLength: 3 }),
  forMs: fc.oneof(fc.integer({ min: 0, max: 5_000 }), fc.integer({ min: 0, max: 20 * minute })),
  isApplied: fc.boolean(),
  isAccepted: fc.boolean(),
});

describe('whatever the clocks say', () => {
  it('stamps never run back after the first applied entry, and follow the applied time (I7)', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(fc.array(randomStep, { maxLength: 40 }), fc.constantFrom(0, noon), (steps, licenseTimeMs) => {
        const fixture = new ClockFixture({ licenseTimeMs });
        let beforeMs = 0;
        for (const { offsMs, forMs, isApplied, isAccepted } of steps) {
          fixture.offsMs = offsMs;
          if (isAccepted) fixture.accept();
          fixture.monotonicMs += forMs;
          const wasApplied = fixture.licenseTimeMs > 0;
          const stampMs = isApplied ? fixture.apply() : fixture.decide().stampMs;
          if (wasApplied) expect(stampMs).toBeGreaterThanOrEqual(beforeMs);
          expect(stampMs).toBeGreaterThanOrEqual(fixture.licenseTimeMs);
          beforeMs = stampMs;
        }
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  it('one wrong clock of three moves license time neither ahead of the others nor, for long, behind them', {
    tags: 'slow',
  }, () => {
    const lies = fc.array(
      fc.record({
        lieMs: offMs,
        isRead: fc.boolean(),
        isOtherRead: fc.boolean(),
        forMs: fc.integer({ min: 0, max: 5 * minute }),
      }),
      {
        minLength: 1,
        maxLength: 60,
      },
    );
    const honest = fc.integer({ min: -20 * second, max: 20 * second });
    fc.assert(
      fc.property(lies, honest, honest, fc.nat(2), (steps, ownMs, otherMs, liar) => {
        const fixture = new ClockFixture({ offsMs: [ownMs, otherMs, 0] });
        // All three clocks are read first, so the median lies between the correct ones.
        for (const { lieMs, isRead, isOtherRead, forMs } of steps) {
          // The deciding server may have the wrong clock itself.
          const clocks =
            liar === 0
              ? [lieMs, ownMs, otherMs]
              : [ownMs, ...(isOtherRead ? [otherMs] : []), ...(isRead ? [lieMs] : [])];
          fixture.offsMs = clocks;
          fixture.monotonicMs += forMs;
          const { stampMs, isAgreed } = fixture.decide();
          if (stampMs === 0) continue;
          fixture.apply();
          expect(stampMs).toBeLessThanOrEqual(fixture.trueMs + Math.max(ownMs, otherMs));
          // With all correct clocks read, the time lies between them, unless an earlier stamp is higher.
          if (isAgreed && clocks.length === 3)
            expect(stampMs).toBeGreaterThanOrEqual(Math.floor(fixture.trueMs + Math.min(ownMs, otherMs)));
        }
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  it('license time gains at most an hour on elapsed time within ten minutes, unless somebody accepts it', {
    tags: 'slow',
  }, () => {
    fc.assert(
      fc.property(fc.array(randomStep, { maxLength: 40 }), (steps) => {
        const fixture = new ClockFixture({ licenseTimeMs: noon });
        const stamps: { readonly monotonicMs: number; readonly stampMs: number }[] = [];
        for (const { offsMs, forMs } of steps) {
          fixture.offsMs = offsMs;
          fixture.monotonicMs += Math.min(forMs, 30 * second);
          stamps.push({ monotonicMs: fixture.monotonicMs, stampMs: fixture.apply() });
          for (const { monotonicMs, stampMs } of stamps) {
            const elapsedMs = fixture.monotonicMs - monotonicMs;
            if (elapsedMs < clockRules.leapAgreedMs)
              expect(fixture.licenseTimeMs - stampMs).toBeLessThanOrEqual(elapsedMs + hour);
          }
        }
      }),
      { seed: 1, numRuns: 500 },
    );
  });
});
