import { describe, expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';

describe('a checkout that accepts fewer seats', () => {
  it('gets its full count if enough seats are free', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 8 }]);
    expect(fixture.client('ann').checkout('build', { count: 8, countMin: 2 })).toMatchObject({ grant: { count: 8 } });
  });

  it('gets what is free, and nothing if that is below countMin', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 8 }]);
    fixture.client('ann').take('build', { count: 5 });
    expect(fixture.client('bob').checkout('build', { count: 8, countMin: 2 })).toMatchObject({ grant: { count: 3 } });
    expect(fixture.pool('build')).toMatchObject({ inUse: 8, free: 0 });
    expect(fixture.client('cyd').checkout('build', { count: 8, countMin: 1 })).toMatchObject({
      kind: 'denied',
      denial: { code: 'NO_SEATS' },
    });
  });

  it('may ask for more than is licensed, as long as countMin is licensed', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4 }]);
    expect(fixture.client('ann').checkout('build', { count: 9, countMin: 4 })).toMatchObject({ grant: { count: 4 } });
    expect(fixture.client('bob').checkout('build', { count: 9, countMin: 5 })).toMatchObject({
      denial: { code: 'COUNT_TOO_HIGH', requested: 9, count: 4 },
    });
  });

  it('prefers its full count with overdraft to a partial count', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4, overdraft: 2 }]);
    expect(fixture.client('ann').checkout('build', { count: 6, countMin: 1 })).toMatchObject({
      grant: { count: 6, overdraft: true },
    });
  });

  it('prefers a partial count without overdraft to one with overdraft', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4, overdraft: 2 }]);
    const reply = fixture.client('ann').checkout('build', { count: 9, countMin: 3 });
    expect(reply).toMatchObject({ grant: { count: 4 } });
    expect(fixture.client('bob').checkout('build', { count: 3, countMin: 2 })).toMatchObject({
      grant: { count: 2, overdraft: true },
    });
  });

  it('is served from the queue as soon as countMin seats are free', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4 }]);
    const ann = fixture.client('ann');
    const [first, second] = [ann.take('build', { count: 1 }), ann.take('build', { count: 3 })];
    const bob = fixture.client('bob');
    expect(bob.checkout('build', { count: 4, countMin: 2, waitMs: 60_000 })).toMatchObject({ kind: 'queued' });
    ann.checkin(first);
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    ann.checkin(second);
    const [next] = fixture.ledger.assignable(() => true);
    fixture.run({ kind: 'assign', entry: next!.id, epoch: bob.epoch });
    expect(bob.checkout('build', {}, 1)).toMatchObject({ kind: 'granted', grant: { count: 4 } });
  });

  it('passes a queue for seats that it can share, since that takes none from others', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 3, sharedBy: ['key'] }]);
    const share = fixture.client('ann').take('build', { count: 2, shareKey: 'k' });
    expect(fixture.client('bob').checkout('build', { count: 2, waitMs: 60_000 })).toMatchObject({ kind: 'queued' });
    expect(fixture.client('cyd').checkout('build', { count: 3, countMin: 2, shareKey: 'k' })).toMatchObject({
      grant: { count: 2, share },
    });
  });

  it('is served from the queue with seats that its holder has obtained meanwhile, if they suffice', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4, lingerSeconds: 60 }]);
    const [ann, bob] = [fixture.client('ann'), fixture.client('bob')];
    const grant = ann.take('build', { count: 3 });
    bob.take('build');
    const again = fixture.client('again', { user: 'user-ann', host: 'host-ann' });
    expect(again.checkout('build', { count: 4, countMin: 3, waitMs: 60_000 })).toMatchObject({ kind: 'queued' });
    ann.checkin(grant);
    expect(again.checkout('build', {}, 1)).toMatchObject({ kind: 'granted', grant: { count: 3 } });
    expect(fixture.pool('build')).toMatchObject({ inUse: 4, queued: 0 });
  });

  it('a repeat gets the same count, however many are free by then', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4 }]);
    const other = fixture.client('ann');
    const grant = other.take('build', { count: 3 });
    const bob = fixture.client('bob');
    bob.take('build', { count: 4, countMin: 1 });
    other.checkin(grant);
    expect(bob.checkout('build', { count: 4, countMin: 1 }, 1)).toMatchObject({ grant: { count: 1 } });
  });

  it('refuses a countMin of zero or above the count', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4 }]);
    for (const countMin of [0, 1.5, 3])
      expect(fixture.client(`c${countMin * 2}`).checkout('build', { count: 2, countMin })).toMatchObject({
        denial: { code: 'INVALID_REQUEST' },
      });
  });

  it('has no effect before ledger version 5, where servers grant all or nothing', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 4 }], { ledgerVersion: 2 });
    expect(fixture.client('ann').checkout('build', { count: 9, countMin: 1 })).toMatchObject({
      denial: { code: 'COUNT_TOO_HIGH' },
    });
  });

  it('gets as many as a max rule allows', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 8 }]);
    applyRules(fixture, [{ feature: 'build', kind: 'max', by: 'user', name: '*', count: 3 }]);
    expect(fixture.client('ann').checkout('build', { count: 8, countMin: 2 })).toMatchObject({ grant: { count: 3 } });
  });
});
