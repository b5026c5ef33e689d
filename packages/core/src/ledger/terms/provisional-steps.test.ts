import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import {
  anyHash,
  LedgerFixture,
  licenseText,
  secretHash,
  sessionId,
  startMs,
  type TestFeature,
} from '../testing/ledger-fixture.ts';

const stepMs = 9 * hourMs;
const windowMs = ledgerLimits.provisionalStepMs;
const withinStep = new Date(startMs + 4 * hourMs).toISOString();
const borrow = { longestSeconds: 7 * 86_400, countMax: 1 };
const cad: TestFeature = { name: 'cad', count: 1, borrow };

const undo = (fixture: LedgerFixture, byMs = stepMs) => fixture.reset(byMs, { isUndo: true });
const held = ({ ledger }: LedgerFixture) => [...ledger.grants()].map(({ user, state }) => `${user} ${state}`);
const provisional = ({ ledger }: LedgerFixture) => ledger.summary().timeSteps.provisional;

/** Ann has borrowed the only seat for an hour, and the servers have started nine hours later. */
function stepped(feature = cad): LedgerFixture {
  const fixture = new LedgerFixture([feature]);
  fixture.client('ann').borrow('cad');
  fixture.step(stepMs, 'start');
  return fixture;
}

describe('a step that servers follow at their start', () => {
  it('gives the new time from the first command, and records how long servers ran', () => {
    const fixture = new LedgerFixture([cad]);
    const { lines } = fixture.step(3 * dayMs, 'start', 2000);
    expect(lines.map(({ line }) => JSON.parse(line))).toMatchObject([
      { kind: 'clock', from: '2026-06-01T00:00:00.000Z', at: '2026-06-04T00:00:00.000Z', ranMs: 2000, step: 'start' },
    ]);
    expect(fixture.client('ann').borrow('cad')).toMatchObject({ borrow: { sinceMs: startMs + 3 * dayMs } });
  });

  it('keeps a borrowed seat from others, and leaves no trace if it is undone', () => {
    const fixture = stepped();
    expect(fixture.client('bob').checkout('cad')).toMatchObject({ denial: { code: 'NO_SEATS' } });
    fixture.pass(windowMs - 1);
    expect(undo(fixture).events.map(({ kind }) => kind)).toEqual(['timeReset']);
    expect(fixture.atMs).toBe(startMs + windowMs - 1);
    expect([...fixture.ledger.grants()]).toMatchObject([{ sinceMs: startMs, untilMs: startMs + hourMs }]);
    expect(fixture.ledger.summary().timeSteps).toMatchObject({ resets: 1, provisional: null });
  });

  it('becomes final after ten minutes, which is a deadline', () => {
    const fixture = stepped();
    expect(fixture.ledger.nextDeadlineMs()).toBe(fixture.atMs + windowMs);
    fixture.pass(windowMs);
    expect(held(fixture)).toEqual([]);
    expect(undo(fixture).reply).toMatchObject({ code: 'NO_TIME_STEP' });
  });

  it('becomes final when an administrator accepts the time', () => {
    const fixture = stepped();
    fixture.run({ kind: 'acceptTime' });
    expect([held(fixture), provisional(fixture)]).toEqual([[], null]);
  });

  it('does not become final while license time is stalled', () => {
    const fixture = stepped();
    fixture.step(0, undefined, 2 * windowMs);
    expect(held(fixture)).toEqual(['user-ann borrowed']);
    expect(undo(fixture, stepMs - 2 * windowMs).reply).toEqual({ kind: 'ok' });
  });

  it('stays provisional through a second restart, and both are undone together', () => {
    const fixture = stepped();
    fixture.pass(minuteMs);
    fixture.step(20 * minuteMs, 'start');
    expect(held(fixture)).toEqual(['user-ann borrowed']);
    undo(fixture);
    expect(fixture.atMs).toBe(startMs + 21 * minuteMs);
    expect(held(fixture)).toEqual(['user-ann borrowed']);
  });

  it('becomes final in a crash loop once the servers have run for ten minutes in all', () => {
    const fixture = stepped();
    const runs = 2 * ledgerLimits.timeStepsMax;
    for (let run = 0; run < runs; run++) {
      expect(held(fixture)).toHaveLength(1);
      fixture.step(3000, 'start');
      fixture.pass(Math.ceil(windowMs / runs));
    }
    expect(held(fixture)).toEqual([]);
  });

  it('keeps the part that really passed, which stays provisional', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.client('ann').borrow('cad');
    fixture.step(2 * dayMs + stepMs, 'start');
    undo(fixture);
    expect(provisional(fixture)).toEqual({ fromMs: startMs, stepMs: 2 * dayMs, untilMs: fixture.atMs + windowMs });
    fixture.pass(windowMs);
    expect(held(fixture)).toEqual([]);
  });

  it('ends no grant or wait of a feature that expires within it, but grants nothing new', () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 1, expiresAt: withinStep }]);
    const ann = fixture.client('ann');
    const grant = ann.take('cad');
    fixture.client('bob').checkout('cad', { waitMs: hourMs });
    fixture.step(stepMs, 'start');
    expect(fixture.client('cem').checkout('cad')).toMatchObject({ denial: { code: 'EXPIRED' } });
    expect(fixture.ledger.summary()).toMatchObject({ grants: 1, queued: 1 });
    expect(fixture.ledger.surpluses?.()).toEqual([]);
    undo(fixture);
    ann.checkin(grant);
    expect(fixture.ledger.assignable(() => true)).toHaveLength(1);
  });

  it('ends them when it becomes final', () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 1, expiresAt: withinStep }]);
    fixture.client('ann').take('cad');
    fixture.client('bob').checkout('cad', { waitMs: dayMs });
    fixture.step(stepMs, 'start');
    fixture.pass(windowMs);
    expect(fixture.ledger.summary()).toMatchObject({ grants: 0, queued: 0 });
  });

  it('takes no seats from a booking whose add-on expires within it', () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
    const addOn = licenseText([{ name: 'cad', count: 2, expiresAt: withinStep }], { id: 'add-on' });
    fixture.run({ kind: 'install', license: fixture.ledger.licenseText()!, others: [addOn], licenseHash: anyHash });
    fixture.client('job').take('cad', { count: 3, book: true, booking: secretHash('job') });
    fixture.step(stepMs, 'start');
    expect(fixture.pool('cad')).toMatchObject({ booked: 3 });
    fixture.pass(windowMs);
    expect(fixture.pool('cad')).toMatchObject({ booked: 1 });
  });

  it('grants a feature that starts within it, and after an undo ends no grant but makes no more', () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2, startsAt: withinStep }]);
    fixture.step(stepMs, 'start');
    fixture.client('ann').take('cad');
    undo(fixture);
    expect(held(fixture)).toEqual(['user-ann active']);
    expect(fixture.client('bob').checkout('cad').kind).toBe('denied');
  });

  it('ends lingering and waits after their own duration, whether they began before it or after', () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2, lingerSeconds: 120 }]);
    const [ann, bob] = [fixture.client('ann'), fixture.client('bob')];
    const grants = [ann.take('cad'), bob.take('cad')];
    ann.checkin(grants[0]!);
    fixture.client('cem').checkout('cad', { count: 2, waitMs: 3 * minuteMs });
    fixture.step(stepMs, 'start');
    fixture.client('dan').checkout('cad', { waitMs: 5000 });
    const endsAfter = (ms: number) => {
      expect(fixture.ledger.nextDeadlineMs()).toBe(fixture.atMs + ms);
      return fixture.pass(ms).events.flatMap(({ kind }) => (kind === 'denied' ? [] : kind));
    };
    expect([endsAfter(5000), endsAfter(115_000), endsAfter(minuteMs)]).toEqual([
      ['unqueued'],
      ['lingered'],
      ['unqueued'],
    ]);
  });

  it('keeps the seat of a borrow that was made during it for as long as its token is valid', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.step(stepMs, 'start');
    fixture.client('ann').borrow('cad');
    undo(fixture);
    expect([...fixture.ledger.grants()]).toMatchObject([{ sinceMs: startMs, untilMs: startMs + stepMs + hourMs }]);
  });

  it('allows no early return that the license forbids', () => {
    const fixture = stepped({ ...cad, borrow: { ...borrow, returnsMax: 0 } });
    fixture.run({ kind: 'return', borrow: sessionId('ann-1') });
    undo(fixture);
    expect(held(fixture)).toEqual(['user-ann borrowed']);
  });

  it('forgets no consumption, so that a repeat uses no more units', () => {
    const fixture = new LedgerFixture([{ name: 'render', count: 10, metered: 'day' }]);
    const consumption = sessionId('job');
    fixture.client('ann').consume('render', { consumption, count: 4 });
    fixture.step(dayMs, 'start');
    fixture.client('again').consume('render', { consumption, count: 4 });
    undo(fixture, dayMs);
    expect(fixture.pool('render')).toMatchObject({ inUse: 4 });
  });
});
