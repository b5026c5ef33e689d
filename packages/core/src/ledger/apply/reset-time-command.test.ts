import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerResult } from '../contract/replies.ts';
import {
  LedgerFixture,
  licenseText,
  sessionId,
  startMs,
  type TestFeature,
  testSettings,
} from '../testing/ledger-fixture.ts';
import { applyRules, serveQueues } from '../testing/policy-fixture.ts';

const stepMs = 800 * dayMs;
const borrow = { longestSeconds: 30 * 86_400, countMax: 2 };
const cad: TestFeature = { name: 'cad', count: 1, expiresAt: '2026-12-31', borrow };
/** The fixture's licenses were issued on this day. */
const issuedMs = Date.UTC(2026, 0, 1);

const records = ({ lines }: LedgerResult) => lines.map(({ line }) => JSON.parse(line) as Record<string, unknown>);
const works = (fixture: LedgerFixture) => fixture.client(`user-${fixture.index}`).checkout('cad').kind === 'granted';

/** Servers that were formed under a license that was issued that moment. */
function justIssued(): LedgerFixture {
  return new LedgerFixture([], { license: licenseText([cad], { issuedAt: '2026-06-01T00:00:00Z' }) });
}

describe('a reset of license time', () => {
  it('makes a license work again that a wrong clock has ended, and is an incident at the new time', () => {
    const fixture = new LedgerFixture([cad]);
    const [step] = records(fixture.step(stepMs, 'accepted'));
    fixture.pass(hourMs);
    expect(works(fixture)).toBe(false);
    const at = '2026-06-01T01:00:00.000Z';
    expect(records(fixture.reset(stepMs))).toMatchObject([
      { kind: 'timeReset', at, from: '2028-08-09T01:00:00.000Z', step: step!.n },
      { kind: 'incident', at, code: 'TIME_RESET' },
    ]);
    expect(works(fixture)).toBe(true);
  });

  it('is refused without a step, and changes nothing', () => {
    const fixture = justIssued();
    fixture.pass(30 * dayMs);
    const hash = fixture.ledger.hash();
    expect(fixture.ledger.summary().timeSteps.resetFloorMs).toBeNull();
    expect(fixture.ledger.previewTimeReset({ toMs: startMs })).toBeNull();
    expect(fixture.reset(dayMs).reply).toMatchObject({ kind: 'rejected', code: 'NO_TIME_STEP' });
    expect(fixture.ledger.hash()).toBe(hash);
  });

  it('takes back no time for which the servers ran, also while license time was stalled', () => {
    const fixture = justIssued();
    fixture.pass(10 * dayMs);
    fixture.step(stepMs, 'accepted');
    fixture.pass(2 * dayMs);
    fixture.step(0, undefined, dayMs);
    expect(fixture.ledger.summary().timeSteps.resetFloorMs).toBe(startMs + 13 * dayMs);
    fixture.reset(2 * stepMs);
    expect(fixture.atMs).toBe(startMs + 13 * dayMs);
    expect(fixture.reset(dayMs).reply).toMatchObject({ code: 'NO_TIME_STEP' });
  });

  it('undoes several steps, and no earlier one that is right, although the clock has drifted', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.step(2 * dayMs, 'start');
    fixture.pass(dayMs);
    const [first] = records(fixture.step(30 * dayMs, 'agreed'));
    fixture.pass(hourMs);
    fixture.step(stepMs, 'accepted');
    expect(records(fixture.reset(stepMs + 30 * dayMs + 5000))[0]).toMatchObject({ step: first!.n });
    expect(fixture.atMs).toBe(startMs + 3 * dayMs + hourMs);
  });

  it('still undoes a step after more restarts than the ledger remembers', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.step(stepMs, 'accepted');
    for (let restart = 0; restart < 2 * ledgerLimits.timeStepsMax; restart++) fixture.step(hourMs, 'start');
    fixture.reset(stepMs);
    expect(fixture.atMs).toBe(startMs + 2 * ledgerLimits.timeStepsMax * hourMs);
    expect(works(fixture)).toBe(true);
  });

  it('undoes a leap that no clock command announced', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.pass(stepMs);
    fixture.reset(stepMs);
    expect(works(fixture)).toBe(true);
  });

  it('repairs servers that were formed with a wrong clock, back to the issue of the license', () => {
    const fixture = new LedgerFixture([cad], { at: startMs + stepMs });
    fixture.atMs += stepMs;
    expect(fixture.ledger.summary().timeSteps.resetFloorMs).toBe(issuedMs);
    expect(records(fixture.reset(stepMs))[0]).toMatchObject({ kind: 'timeReset', step: 1 });
    expect([fixture.atMs, works(fixture)]).toEqual([startMs, true]);
  });

  it('goes back to before the issue of the license only for hosted seats', () => {
    const fixture = justIssued();
    fixture.pass(hourMs);
    expect(fixture.reset(stepMs).reply.kind).toBe('rejected');
    fixture.reset(stepMs, { isHosted: true });
    expect(fixture.atMs).toBe(startMs + hourMs - stepMs);
  });

  it('repairs a step that was made under ledger version 15, once the version is raised', () => {
    const fixture = new LedgerFixture([cad], { ledgerVersion: 15 });
    const grant = (name: string) =>
      fixture.run({ kind: 'admin', name, right: { key: name, role: 'viewer', untilMs: fixture.atMs + 30 * dayMs } });
    grant('before');
    fixture.pass(stepMs);
    grant('after');
    expect(fixture.reset(stepMs).reply).toMatchObject({ code: 'BAD_COMMAND' });
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    fixture.reset(stepMs);
    expect(works(fixture)).toBe(true);
    expect(fixture.ledger.administrators().map(({ untilMs }) => untilMs)).toEqual([
      startMs + 30 * dayMs,
      startMs + 30 * dayMs,
    ]);
  });
});

describe('what began in a wrong time', () => {
  it('waits for a limit, for a seat and for lingering to end as long as without the reset', () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2, lingerSeconds: 7200 }]);
    applyRules(fixture, [{ feature: 'cad', kind: 'max', by: 'user', name: '*', count: 1 }]);
    fixture.step(stepMs, 'accepted');
    const [ann, bob] = [fixture.client('ann'), fixture.client('bob')];
    ann.take('cad');
    bob.checkin(bob.take('cad'));
    ann.checkout('cad', { waitMs: 2 * hourMs });
    fixture.client('cem').checkout('cad', { waitMs: 3 * hourMs });
    fixture.pass(hourMs);
    fixture.reset(stepMs);
    expect(records(fixture.pass(hourMs - 1))).toEqual([]);
    expect(records(fixture.pass(1))).toMatchObject([
      { kind: 'lingered', user: 'user-bob' },
      { kind: 'denied', code: 'MAX_REACHED', user: 'user-ann' },
    ]);
    expect(serveQueues(fixture)).toMatchObject([{ user: 'user-cem', sinceMs: startMs + 2 * hourMs }]);
  });

  it('is a recovery that keeps its stamp and its prolonged wait, also in a snapshot', async () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
    fixture.step(stepMs, 'accepted');
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'prolongWait', settings: { ...testSettings, leaseMs: hourMs } });
    const waitMs = fixture.ledger.closedForMs('cad', 0);
    expect(waitMs).toBeGreaterThan(hourMs);
    fixture.reset(stepMs);
    await fixture.ledger.restore(fixture.ledger.snapshot());
    expect(fixture.ledger.closedForMs('cad', 0)).toBe(waitMs);
    expect(fixture.ledger.summary()).toMatchObject({ recoveredAtMs: startMs, recoveryStampMs: startMs + stepMs });
    fixture.run({ kind: 'recover' });
    expect(fixture.ledger.summary()).toMatchObject({ recoveryStampMs: startMs });
  });
});

describe('a borrow that a step has ended', () => {
  const untilMs = startMs + 7 * dayMs;

  function lapsed(feature: TestFeature = { name: 'cad', count: 1, borrow }, byMs = 25 * dayMs): LedgerFixture {
    const fixture = new LedgerFixture([feature]);
    fixture.client('ann', { project: 'bridge' }).borrow('cad', { untilMs });
    fixture.step(byMs, 'agreed');
    expect(fixture.ledger.summary().grants).toBe(0);
    return fixture;
  }

  it('counts again after a reset, even above the count, as the preview said', () => {
    const fixture = lapsed();
    const bob = fixture.client('bob');
    const grant = bob.take('cad');
    expect(fixture.ledger.previewTimeReset({ toMs: startMs })).toEqual({
      fromMs: fixture.atMs,
      toMs: startMs,
      step: { fromMs: startMs, toMs: fixture.atMs },
      borrows: 1,
    });
    expect(records(fixture.reset(25 * dayMs)).at(-1)).toMatchObject({
      kind: 'borrowed',
      user: 'user-ann',
      project: 'bridge',
      until: '2026-06-08T00:00:00.000Z',
      inUse: 2,
    });
    bob.checkin(grant);
    expect(works(fixture)).toBe(false);
    fixture.run({ kind: 'return', borrow: sessionId('ann-1') });
    expect(works(fixture)).toBe(true);
  });

  it('counts again after each of several steps and resets', () => {
    const fixture = lapsed();
    fixture.reset(25 * dayMs);
    fixture.step(stepMs, 'accepted');
    fixture.reset(stepMs);
    expect(fixture.ledger.borrow(sessionId('ann-1'))).toMatchObject({ sinceMs: startMs, untilMs });
  });

  it('counts again if it ended only later, but too early', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.client('ann').borrow('cad', { untilMs });
    fixture.step(2 * dayMs, 'agreed');
    fixture.pass(6 * dayMs);
    fixture.reset(2 * dayMs);
    expect(fixture.pool('cad')).toMatchObject({ borrowed: 1 });
  });

  it('returns to its suite, although the feature has seats of its own', () => {
    const suite = { name: 'studio', count: 1, borrow, suite: [{ name: 'cad', version: '1.0' }] };
    const fixture = new LedgerFixture([{ name: 'cad', count: 1 }, suite]);
    fixture.client('ann').borrow('cad', { untilMs });
    fixture.step(stepMs, 'accepted');
    fixture.reset(stepMs);
    expect(fixture.pool('studio')).toMatchObject({ borrowed: 1 });
  });

  it('stays ended if it has really expired meanwhile', () => {
    const fixture = lapsed();
    fixture.pass(8 * dayMs);
    fixture.reset(25 * dayMs);
    expect(works(fixture)).toBe(true);
  });

  it.each([
    [undefined, true],
    [0, false],
  ])('that was returned meanwhile, with returnsMax %s, is free afterwards: %s', (returnsMax, isFree) => {
    const fixture = lapsed({ ...cad, borrow: { ...borrow, ...(returnsMax !== undefined && { returnsMax }) } });
    fixture.run({ kind: 'return', borrow: sessionId('ann-1') });
    fixture.reset(25 * dayMs);
    expect(works(fixture)).toBe(isFree);
  });

  it('counts again if a step to its expiry allowed a return that the license forbids', () => {
    const fixture = new LedgerFixture([{ ...cad, borrow: { ...borrow, returnsMax: 0 } }]);
    fixture.client('ann').borrow('cad', { untilMs });
    fixture.step(7 * dayMs, 'agreed');
    expect(fixture.reply({ kind: 'return', borrow: sessionId('ann-1') })).toEqual({ kind: 'ok' });
    fixture.reset(7 * dayMs);
    expect(works(fixture)).toBe(false);
  });
});
