import { describe, expect, it } from 'vitest';
import { ledgerVersions, lostEntriesVersion, recoverVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import { defaultHoldMs, LedgerFixture, sessionId } from '../testing/ledger-fixture.ts';

const features = [{ name: 'compare', count: 2 }] as const;

describe('recover', () => {
  it('closes checkouts for one longest hold, and ends no grant', () => {
    const fixture = new LedgerFixture(features);
    const ada = fixture.client('ada');
    const grant = ada.take('compare');
    fixture.atMs += 1_000;
    expect(fixture.run({ kind: 'recover' })).toMatchObject({ reply: { kind: 'ok' }, events: [{ kind: 'recovered' }] });
    expect(fixture.ledger.summary()).toMatchObject({ isOpen: false, recoveredAtMs: fixture.atMs, grants: 1 });
    fixture.run({ kind: 'waited', totalMs: 600 });
    expect(fixture.client('bob').checkout('compare')).toMatchObject({
      kind: 'denied',
      denial: { code: 'NOT_OPEN_YET', leftMs: defaultHoldMs - 600 },
    });
    expect(ada.resume('r1')).toMatchObject({ kind: 'resumed', grants: [{ id: grant }] });
    expect(fixture.run({ kind: 'opened' }).events).toEqual([{ kind: 'opened' }]);
    expect(fixture.client('carol').checkout('compare')).toMatchObject({ kind: 'granted' });
  });

  it('gives no seat to a queue until checkouts are open; its entries are kept', () => {
    const fixture = new LedgerFixture(features);
    const [ada, bob] = [fixture.client('ada'), fixture.client('bob')];
    const grant = ada.take('compare', { count: 2 });
    const queued = bob.checkout('compare', { waitMs: 600_000 });
    if (queued.kind !== 'queued') throw new Error('expected a queue entry');
    fixture.run({ kind: 'recover' });
    ada.checkin(grant);
    const assign = { kind: 'assign', entry: queued.entry.id, epoch: bob.epoch } as const;
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    expect(fixture.reply(assign)).toMatchObject({ kind: 'rejected', code: 'NOT_OPEN_YET' });
    fixture.run({ kind: 'opened' });
    expect(fixture.ledger.assignable(() => true)).toMatchObject([{ id: queued.entry.id }]);
    expect(fixture.reply(assign)).toMatchObject({ kind: 'granted' });
  });

  it('shares no held or lingering seat until checkouts are enabled', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, lingerSeconds: 600 }]);
    const ada = fixture.client('ada');
    const grant = ada.take('compare');
    ada.checkout('compare', { waitMs: 600_000 });
    fixture.run({ kind: 'recover' });
    expect(ada.checkin(grant)).toMatchObject({ kind: 'done' });
    expect(fixture.ledger.summary()).toMatchObject({ grants: 1, queued: 1 });
    expect(fixture.run({ kind: 'opened' }).events).toMatchObject([
      { kind: 'opened' },
      { kind: 'lingered' },
      { kind: 'granted', fromQueue: true },
    ]);
    expect(fixture.ledger.summary()).toMatchObject({ grants: 1, queued: 0 });
  });

  it('answers unknown sessions with ENDED and the reason, and accepts new ones', () => {
    const fixture = new LedgerFixture(features);
    const unknownClient = fixture.client('unknownClient');
    unknownClient.seq = 4;
    unknownClient.epoch = 2;
    expect(unknownClient.resume('r1')).toMatchObject({ kind: 'refused', code: 'UNKNOWN_SESSION' });
    fixture.run({ kind: 'recover' });
    expect(unknownClient.resume('r1')).toMatchObject({ kind: 'refused', code: 'ENDED', reason: 'recovered' });
    expect(unknownClient.checkin('g77')).toMatchObject({ kind: 'refused', code: 'ENDED', reason: 'recovered' });
    expect(unknownClient.goodbye()).toMatchObject({ kind: 'done' });
    fixture.run({ kind: 'opened' });
    const known = fixture.client('known');
    known.take('compare');
    known.goodbye();
    expect(known.resume('r1')).toMatchObject({ code: 'ENDED', reason: 'sessionEnded' });
    expect(fixture.client('new').checkout('compare')).toMatchObject({ kind: 'granted' });
  });

  it('is in the hash and in the snapshot', async () => {
    const fixture = new LedgerFixture(features);
    const before = fixture.ledger.hash();
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'opened' });
    expect(fixture.ledger.hash()).not.toBe(before);
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect(copy.hash()).toBe(fixture.ledger.hash());
    expect(copy.summary()).toEqual(fixture.ledger.summary());
  });
});

describe('a ledger of version 1', () => {
  const older = { ledgerVersion: 1 } as const;
  /** The hash of these commands in the code that knew only version 1. */
  const hashThen = '690a5b1f78d7a6d97c024878ee1d7141';

  it('keeps its original hash, and restores from a snapshot of that version', async () => {
    const fixture = new LedgerFixture(features, older);
    fixture.client('ada').take('compare');
    expect(fixture.ledger.hash()).toBe(hashThen);
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect(copy.summary()).toMatchObject({ ledgerVersion: 1, recoveredAtMs: null });
    expect(copy.hash()).toBe(hashThen);
  });

  it('recovers only after its version is raised', () => {
    const fixture = new LedgerFixture(features, older);
    fixture.client('ada').take('compare');
    const hash = fixture.ledger.hash();
    expect(fixture.reply({ kind: 'recover' })).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
    expect(fixture.ledger.hash()).toBe(hash);
    expect(fixture.reply({ kind: 'raiseVersion', ledgerVersion: recoverVersion })).toEqual({ kind: 'ok' });
    expect(fixture.reply({ kind: 'recover' })).toEqual({ kind: 'ok' });
    expect(ledgerVersions.current).toBeGreaterThanOrEqual(recoverVersion);
    expect(fixture.client(sessionId('x')).resume('r')).toMatchObject({ code: 'ENDED' });
  });
});

describe('a session that went on after the backup', () => {
  function restored(ledgerVersion: number, recovers = true) {
    const fixture = new LedgerFixture(features, { ledgerVersion });
    const ada = fixture.client('ada');
    const grant = ada.take('compare');
    if (recovers) fixture.run({ kind: 'recover' });
    return { ada, grant };
  }

  it('resumes from a later epoch, which locks out copies with an earlier one', () => {
    const { ada, grant } = restored(lostEntriesVersion);
    expect(ada.resume('r1', 1, 3)).toMatchObject({ kind: 'resumed', epoch: 4, grants: [{ id: grant }] });
    expect(ada.resume('copy', 1, 3)).toMatchObject({ code: 'SUPERSEDED' });
  });

  it('continues after the requests that were answered, and skips no other', () => {
    const { ada, grant } = restored(lostEntriesVersion);
    ada.awaited = 6;
    expect(ada.checkin(grant, 7)).toMatchObject({ code: 'REFUSED' });
    expect(ada.checkin(grant, 6)).toMatchObject({ kind: 'done' });
  });

  it.each([
    ['without a recovery', lostEntriesVersion, false, 3],
    ['under an earlier ledger version', lostEntriesVersion - 1, true, 3],
    ['with a number that could overflow', lostEntriesVersion, true, ledgerLimits.lostNumberMax + 2],
  ])('is refused %s', (_, version, recovers, number) => {
    const { ada, grant } = restored(version, recovers);
    ada.awaited = number;
    expect(ada.resume('r1', 1, number)).toMatchObject({ code: 'SUPERSEDED' });
    expect(ada.checkin(grant, number)).toMatchObject({ code: 'REFUSED' });
  });
});
