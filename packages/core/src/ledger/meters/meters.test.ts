import { dayMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { movedSeatsVersion, recoverVersion, termsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply } from '../contract/replies.ts';
import {
  anyHash,
  LedgerFixture,
  licenseText,
  sessionId,
  startMs,
  type TestFeature,
} from '../testing/ledger-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const render: TestFeature = { name: 'render', count: 10, metered: 'month' };
const install = (...features: TestFeature[]) => ({
  kind: 'install' as const,
  license: licenseText(features),
  licenseHash: anyHash,
});
const codeOf = (reply: LedgerReply) => (reply.kind === 'denied' ? reply.denial.code : reply.kind);

describe('units of a metered feature', () => {
  it('are consumed all or nothing, or as many as are left, and never below zero', () => {
    const fixture = new LedgerFixture([render]);
    const ann = fixture.client('ann');
    expect(ann.consume('render', { count: 7 })).toMatchObject({
      consumption: { feature: 'render', version: '1.0', count: 7, left: 3, resetsAtMs: Date.UTC(2026, 6, 1) },
    });
    expect(ann.consume('render', { count: 4 })).toMatchObject({
      denial: { code: 'USED_UP', count: 10, inUse: 7, earliestMs: Date.UTC(2026, 6, 1) },
    });
    expect(ann.consume('render', { count: 4, countMin: 2 })).toMatchObject({ consumption: { count: 3, left: 0 } });
    expect(codeOf(ann.consume('render'))).toBe('USED_UP');
    expect(fixture.pool('render')).toMatchObject({ count: 10, inUse: 10, free: 0, metered: 'month' });
  });

  it('reset with the period without a command, and a tick updates reports', () => {
    const fixture = new LedgerFixture([{ ...render, metered: 'day' }]);
    fixture.client('ann').consume('render', { count: 10 });
    expect(fixture.ledger.nextDeadlineMs()).toBe(startMs + dayMs);
    fixture.atMs += dayMs - 1;
    expect(codeOf(fixture.client('bob').consume('render'))).toBe('USED_UP');
    fixture.atMs += 1;
    expect(fixture.client('cem').consume('render')).toMatchObject({ consumption: { left: 9 } });
    fixture.atMs += dayMs;
    fixture.run({ kind: 'tick' });
    expect(fixture.pool('render')).toMatchObject({ inUse: 0, free: 10, resetsAtMs: startMs + 3 * dayMs });
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });

  it("are consumed once for a repeated request, also from the client's next session", () => {
    const fixture = new LedgerFixture([render]);
    const ann = fixture.client('ann');
    const first = ann.consume('render', { count: 3 });
    expect(ann.consume('render', { count: 3 }, 1)).toEqual(first);
    const consumption = sessionId('ann-1');
    fixture.run({ kind: 'reclaim', session: ann.session, silentMs: 1e9 });
    fixture.atMs += ledgerLimits.consumptionRememberedMs - 1;
    expect(fixture.client('next').consume('render', { count: 3, consumption })).toEqual(first);
    expect(fixture.pool('render')?.inUse).toBe(3);
    fixture.atMs += 1;
    expect(fixture.client('late').consume('render', { count: 3, consumption })).toMatchObject({
      consumption: { left: 4 },
    });
  });

  it('are returned if their client aborted before the answer, and a late copy uses none', () => {
    const fixture = new LedgerFixture([render]);
    const consumption = sessionId('mine');
    const ann = fixture.client('ann');
    ann.consume('render', { count: 3, consumption });
    expect(fixture.run({ kind: 'return', borrow: consumption }).events).toMatchObject([
      { kind: 'unconsumed', feature: 'render', version: '1.0', count: 3 },
    ]);
    expect(fixture.pool('render')?.inUse).toBe(0);
    expect(fixture.reply({ kind: 'return', borrow: consumption })).toEqual({ kind: 'ok' });
    expect(fixture.client('bob').consume('render', { consumption })).toMatchObject({
      kind: 'refused',
      code: 'REFUSED',
    });
    expect(ann.consume('render', { count: 3, consumption }, 1)).toMatchObject({ kind: 'refused', code: 'REFUSED' });
    expect(fixture.pool('render')?.inUse).toBe(0);
  });

  it('are not refunded into a past period', () => {
    const fixture = new LedgerFixture([{ ...render, metered: 'day' }]);
    fixture.atMs += dayMs - 1000;
    fixture.client('ann').consume('render', { consumption: sessionId('mine') });
    fixture.atMs += 1000;
    fixture.client('bob').consume('render');
    expect(fixture.run({ kind: 'return', borrow: sessionId('mine') }).events).toEqual([]);
    expect(fixture.pool('render')?.inUse).toBe(1);
  });

  it('may be used above the count where the license says so, flagged, and in the grace period', () => {
    const fixture = new LedgerFixture([{ ...render, overdraft: 2, expiresAt: '2026-06-01', graceDays: 1 }]);
    const ann = fixture.client('ann');
    ann.consume('render', { count: 9 });
    const denied = ann.consume('render', { count: 4 });
    expect(denied).toMatchObject({ denial: { code: 'USED_UP', overdraft: 2 } });
    expect(ann.consume('render', { count: 2 })).toMatchObject({ consumption: { left: 0, overdraft: true } });
    expect(fixture.pool('render')).toMatchObject({ inUse: 11, free: 0, overdrawn: 1 });
    fixture.atMs += dayMs;
    expect(fixture.client('bob').consume('render')).toMatchObject({ consumption: { overdraft: true, inGrace: true } });
    fixture.atMs += dayMs;
    expect(codeOf(fixture.client('cem').consume('render'))).toBe('EXPIRED');
  });

  it('of the lowest version that has them are used first', () => {
    const pack: TestFeature = { name: 'render', version: '2.0', count: 5, metered: 'once' };
    const fixture = new LedgerFixture([render, pack]);
    const ann = fixture.client('ann');
    ann.consume('render', { count: 8 });
    expect(ann.consume('render', { count: 3 })).toMatchObject({ consumption: { version: '2.0', left: 2 } });
    expect(ann.consume('render', { count: 2 })).toMatchObject({ consumption: { version: '1.0', left: 0 } });
  });

  it.each([
    ['is too low', {}, { version: '2.0' }],
    ['has not begun', { startsAt: '2026-07-01' }, {}],
    ['is not supported for the release', { supportedUntil: '2026-03-31' }, { releasedAt: '2026-04-01' }],
  ])('are not taken from a version that %s', (_, terms, request) => {
    const ann = new LedgerFixture([
      { ...render, ...terms },
      { ...render, version: '2.0', count: 1 },
    ]).client('ann');
    expect(ann.consume('render', request)).toMatchObject({ consumption: { version: '2.0' } });
    expect(codeOf(ann.consume('render', request))).toBe('USED_UP');
  });

  it('are reported without overdraft or a reset if the license has neither', () => {
    const fixture = new LedgerFixture([{ ...render, metered: 'once' }]);
    const ann = fixture.client('ann');
    ann.consume('render', { count: 10 });
    fixture.run(install({ ...render, metered: 'once', count: 9 }));
    const reply = ann.consume('render');
    expect(reply).toMatchObject({
      denial: { message: expect.stringContaining('10 of 9 units of "render" are used.') },
    });
    for (const field of ['overdraft', 'earliestMs']) expect(reply).not.toHaveProperty(['denial', field]);
    for (const field of ['overdraft', 'overdrawn', 'resetsAtMs'])
      expect(fixture.pool('render')).not.toHaveProperty(field);
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });

  it('are not overdrawn while exactly the count is used', () => {
    const fixture = new LedgerFixture([{ ...render, overdraft: 2 }]);
    fixture.client('ann').consume('render', { count: 10 });
    expect(fixture.pool('render')).toHaveProperty('overdraft', 2);
    expect(fixture.pool('render')).not.toHaveProperty('overdrawn');
  });
});

describe('the counter', () => {
  it('continues under another license, even if the feature was removed meanwhile', () => {
    const fixture = new LedgerFixture([render]);
    fixture.client('ann').consume('render', { count: 8 });
    fixture.run(install({ ...render, count: 5 }));
    expect(fixture.pool('render')).toMatchObject({ count: 5, inUse: 8, free: 0 });
    expect(codeOf(fixture.client('bob').consume('render'))).toBe('USED_UP');
    fixture.run(install({ name: 'x', count: 1 }));
    expect(fixture.pool('render')).toBeUndefined();
    fixture.run(install({ ...render, count: 12 }));
    expect(fixture.pool('render')).toMatchObject({ count: 12, inUse: 8, free: 4 });
  });

  it('of non-renewing units resets only with a license that starts later', () => {
    const once: TestFeature = { ...render, metered: 'once', startsAt: '2026-01-01' };
    const fixture = new LedgerFixture([once]);
    expect(fixture.client('ann').consume('render', { count: 8 })).not.toHaveProperty('consumption.resetsAtMs');
    fixture.atMs += 400 * dayMs;
    fixture.run(install({ ...once, expiresAt: '2029-12-31' }));
    expect(fixture.pool('render')).toMatchObject({ inUse: 8 });
    fixture.run(install({ ...once, startsAt: '2027-01-01' }));
    expect(fixture.pool('render')).toMatchObject({ inUse: 0 });
    fixture.run(install(once));
    expect(fixture.pool('render')).toMatchObject({ inUse: 8 });
  });

  it.each([
    [movedSeatsVersion - 1, 0],
    [movedSeatsVersion, 8],
  ])('under ledger version %i passes %i used units on to a new version', (ledgerVersion, inUse) => {
    const fixture = new LedgerFixture([render], { ledgerVersion });
    fixture.client('ann').consume('render', { count: 8 });
    fixture.run(install({ ...render, version: '2.0' }));
    expect(fixture.pool('render')).toMatchObject({ version: '2.0', inUse });
  });

  it('survives a recovery as far as the remaining servers know it', () => {
    const fixture = new LedgerFixture([render]);
    fixture.client('ann').consume('render', { count: 8 });
    fixture.run({ kind: 'recover' });
    expect(codeOf(fixture.client('bob').consume('render'))).toBe('NOT_OPEN_YET');
    fixture.run({ kind: 'opened' });
    expect(fixture.client('cem').consume('render')).toMatchObject({ consumption: { left: 1 } });
  });
});

describe('metered and other features', () => {
  it('are distinguished: seats are checked out, units consumed', () => {
    const fixture = new LedgerFixture([render, { name: 'compare', count: 1 }]);
    const ann = fixture.client('ann');
    expect(ann.checkout('render')).toMatchObject({
      denial: { code: 'METERED', rule: { where: 'features[render].metered', text: '1.0: month' } },
    });
    expect(codeOf(ann.borrow('render'))).toBe('METERED');
    expect(codeOf(ann.consume('compare'))).toBe('NOT_METERED');
    expect(codeOf(ann.consume('gone'))).toBe('UNKNOWN_FEATURE');
    expect(codeOf(ann.consume('render', { count: 11 }))).toBe('COUNT_TOO_HIGH');
    expect(codeOf(ann.consume('render', { isHalted: true }))).toBe('STATE_DIFFERS');
  });

  it('may change kind: queued checkouts end, and holders keep their seats', () => {
    const fixture = new LedgerFixture([{ name: 'render', count: 1 }]);
    const ann = fixture.client('ann');
    const grant = ann.take('render');
    fixture.client('bob').checkout('render', { waitMs: 60_000 });
    expect(fixture.run(install(render)).events).toMatchObject([
      { kind: 'unqueued', denial: { code: 'METERED' } },
      { kind: 'licenseInstalled' },
    ]);
    expect(fixture.ledger.grant(grant)).toMatchObject({ state: 'active' });
    expect(ann.checkin(grant)).toMatchObject({ kind: 'done' });
  });

  it("obey the policy's include and exclude rules", () => {
    const fixture = new LedgerFixture([render]);
    const rules = [{ line: 3, feature: 'render', kind: 'exclude' as const, by: 'user' as const, name: 'eve' }];
    fixture.run({ kind: 'policy', text: '', document: { groups: {}, hostGroups: {}, rules } });
    expect(fixture.client('eve', { user: 'eve' }).consume('render')).toMatchObject({
      denial: { code: 'EXCLUDED', rule: { where: 'line 3' } },
    });
    expect(codeOf(fixture.client('ann').consume('render'))).toBe('consumed');
  });

  it('is unknown before its ledger version, where a consumption uses no sequence number', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: recoverVersion });
    const ann = fixture.client('ann');
    ann.take('compare');
    expect(ann.consume('compare')).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
    expect(fixture.reply(install(render))).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
    fixture.run({ kind: 'raiseVersion', ledgerVersion: termsVersion });
    ann.seq--;
    expect(codeOf(ann.consume('compare'))).toBe('NOT_METERED');
  });
});

it('keeps counters and consumptions in a snapshot, also while they change', async () => {
  const fixture = new LedgerFixture([{ ...render, metered: 'day' }]);
  const consumption = sessionId('mine');
  const first = fixture.client('ann').consume('render', { count: 3, consumption });
  fixture.client('bob').consume('render');
  expect(fixture.client('next').consume('render', { count: 3, consumption })).toEqual(first);
  fixture.run({ kind: 'return', borrow: consumption });
  fixture.atMs += dayMs;
  fixture.run({ kind: 'tick' });
  fixture.client('cem').consume('render');
  await expectRestoredServersAgree(fixture);
});
