import { describe, expect, it } from 'vitest';
import { recoverVersion, termsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, newClient, type TestRule } from '../testing/policy-fixture.ts';

const cad: TestFeature = { name: 'cad', count: 1 };
const named = { named: { changesMax: 1, per: 'month' } } as const;
const reserve = (name: string, count: number): TestRule => ({
  feature: 'cad',
  kind: 'reserve',
  by: 'user',
  name,
  count,
});
const max = (feature: string, count: number): TestRule => ({ feature, kind: 'max', by: 'user', name: '*', count });

describe('a checkout that accepts fewer seats', () => {
  it('gets one seat of a pool with named users', () => {
    const fixture = new LedgerFixture([{ ...cad, count: 3, ...named }]);
    expect(fixture.client('ann').checkout('cad', { count: 3, countMin: 1 })).toMatchObject({ grant: { count: 1 } });
  });

  it('is not served from the queue by a version that has not begun', () => {
    const fixture = new LedgerFixture([cad, { ...cad, version: '2.0', count: 2, startsAt: '2026-06-02' }]);
    fixture.client('bob').take('cad');
    fixture.client('ann').checkout('cad', { count: 2, countMin: 1, waitMs: 1000 });
    const entry = fixture.ledger.queueHeads()[0]!.id;
    expect(fixture.reply({ kind: 'assign', entry, epoch: 1 })).toMatchObject({ code: 'NO_SEATS' });
  });

  it('gets as many free seats as a max rule allows', () => {
    const fixture = new LedgerFixture([{ ...cad, count: 3 }]);
    applyRules(fixture, [max('cad', 2)]);
    expect(fixture.client('ann').checkout('cad', { count: 3, countMin: 1 })).toMatchObject({ grant: { count: 2 } });
  });
});

it("uses the user's named seat before a floating seat of a lower version", () => {
  const ann = new LedgerFixture([cad, { ...cad, version: '2.0', ...named }]).client('ann');
  ann.checkin(ann.take('cad', { version: '2.0' }));
  expect(ann.checkout('cad')).toMatchObject({ grant: { version: '2.0' } });
});

it('lets a sharer pass the queue if the rest of its count is reserved for it', () => {
  const fixture = new LedgerFixture([{ ...cad, count: 3, sharedBy: ['user'] }]);
  applyRules(fixture, [reserve('ann', 2)]);
  const ann = newClient(fixture, 'ann');
  ann.take('cad');
  newClient(fixture, 'bob').take('cad');
  expect(newClient(fixture, 'cem').checkout('cad', { waitMs: 1000 }).kind).toBe('queued');
  expect(ann.checkout('cad', { count: 2 }).kind).toBe('granted');
});

describe('a denial', () => {
  it.each([
    ['ann', 'RESERVED'],
    ['cem', 'NO_SEATS'],
  ])('blames a reservation only if the seats would suffice without it: %s gets %s', (user, code) => {
    const fixture = new LedgerFixture([{ ...cad, count: 3, sharedBy: ['user'] }]);
    applyRules(fixture, [reserve('eve', 1)]);
    for (const holder of ['ann', 'bob']) newClient(fixture, holder).take('cad');
    expect(newClient(fixture, user).checkout('cad', { count: 2 })).toMatchObject({ denial: { code } });
  });

  it('names the max rule of a pool that is large enough', () => {
    const tokens = [{ name: 'cad', version: '1.0', tokens: 1 }];
    const fixture = new LedgerFixture([
      { name: 'few', count: 1, tokens },
      { name: 'many', count: 9, tokens },
    ]);
    applyRules(fixture, [max('few', 1), max('many', 1)]);
    expect(fixture.client('ann').checkout('cad', { count: 2 })).toMatchObject({
      denial: { code: 'MAX_REACHED', rule: { where: 'line 2' } },
    });
  });

  it('blames the queue if only it keeps the checkout from the overdraft', () => {
    const fixture = new LedgerFixture([{ ...cad, overdraft: 1 }]);
    const bob = fixture.client('bob');
    bob.take('cad');
    bob.checkout('cad', { count: 2, waitMs: 1000 });
    expect(bob.checkout('cad')).toHaveProperty('denial.message', expect.stringContaining('Others wait'));
  });

  it('is NOT_OPEN_YET after a recovery, even for a checkout that would wait for a full pool', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.client('bob').take('cad');
    fixture.run({ kind: 'recover' });
    expect(fixture.client('ann').checkout('cad', { waitMs: 1000 })).toMatchObject({ denial: { code: 'NOT_OPEN_YET' } });
  });
});

describe('a field of a checkout counts only from its ledger version on', () => {
  it.each([
    [recoverVersion - 1, 'granted'],
    [recoverVersion, 'denied'],
  ])('isHalted under %i: %s', (ledgerVersion, kind) => {
    const ann = new LedgerFixture([cad], { ledgerVersion }).client('ann');
    expect(ann.checkout('cad', { isHalted: true }).kind).toBe(kind);
  });

  it.each([
    [recoverVersion, 1],
    [termsVersion, 2],
  ])('more under %i: %i grants and sequence numbers', (ledgerVersion, taken) => {
    const fixture = new LedgerFixture([cad, { name: 'mesh', count: 1 }], { ledgerVersion });
    const ann = fixture.client('ann');
    const grant = ann.take('cad', { more: [{ feature: 'mesh', count: 1 }] });
    ann.seq = taken;
    expect(ann.checkin(grant).kind).toBe('done');
    expect(fixture.ledger.grantsOf(ann.session)).toHaveLength(taken - 1);
  });
});
