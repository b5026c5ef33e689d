import { dayMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { parseLicense } from '../../license/parse-license.ts';
import { earlyReturnsVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture, licenseText, sessionId, startMs, type TestFeature } from '../testing/ledger-fixture.ts';

const lending = (terms: Partial<NonNullable<TestFeature['borrow']>> = {}): TestFeature => ({
  name: 'compare',
  count: 5,
  borrow: { longestSeconds: 30 * 86_400, countMax: 5, ...terms },
});
const never = lending({ returnsMax: 0 });
const twoADay = lending({ returnsMax: 2, returnsPer: 'day' });
const refused = { kind: 'rejected', code: 'BORROW_NOT_RETURNABLE' };

/** Borrows for three days, and returns the borrow's id. */
function borrow(fixture: LedgerFixture, count = 1, feature = 'compare'): string {
  const id = sessionId(`borrow-${fixture.index}`);
  const request = { borrow: id, count, untilMs: fixture.atMs + 3 * dayMs };
  expect(fixture.client(`client-${fixture.index}`).borrow(feature, request).kind).toBe('borrowed');
  return id;
}
const giveBack = (fixture: LedgerFixture, id: string) => fixture.reply({ kind: 'return', borrow: id });

describe('a license that forbids early returns', () => {
  it('keeps the seat taken, whoever asks and however, until the borrow expires', () => {
    const fixture = new LedgerFixture([never]);
    const id = borrow(fixture);
    const { id: reported, untilMs } = fixture.ledger.borrow(id)!;
    for (const asked of [id, reported])
      expect(giveBack(fixture, asked)).toMatchObject({ ...refused, details: { untilMs } });
    const grants = [reported, reported.replace('b', 'g')];
    expect(fixture.reply({ kind: 'revoke', grants, reason: '' })).toMatchObject({ code: 'UNKNOWN_GRANT' });
    fixture.run({ kind: 'settle', grants });
    fixture.atMs = untilMs! - 1;
    expect(giveBack(fixture, id)).toMatchObject(refused);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1, earlyReturns: { left: 0 } });
    fixture.atMs++;
    expect(giveBack(fixture, id)).toEqual({ kind: 'ok' });
    expect(fixture.pool('compare')?.inUse).toBe(0);
  });

  it('says so, and names no period', () => {
    const fixture = new LedgerFixture([never]);
    expect(giveBack(fixture, borrow(fixture))).toHaveProperty('message', expect.stringContaining('no early return'));
    expect(fixture.pool('compare')?.earlyReturns).toEqual({ left: 0 });
  });

  it.each([
    ['the term', [lending()]],
    ['borrowing', [{ name: 'compare', count: 5 }]],
    ['the feature', [{ name: 'merge', count: 1 }]],
  ])('is not lifted by a license without %s, also after a snapshot', async (_, features) => {
    const fixture = new LedgerFixture([never]);
    const id = borrow(fixture);
    expect(fixture.install(features)).toEqual({ kind: 'ok' });
    await fixture.ledger.restore(fixture.ledger.snapshot());
    expect(giveBack(fixture, id)).toMatchObject(refused);
  });

  it('binds earlier borrows, and gives way to a license with another limit', () => {
    const fixture = new LedgerFixture([lending()]);
    const before = borrow(fixture);
    fixture.install([never]);
    const after = borrow(fixture);
    expect(giveBack(fixture, before)).toMatchObject(refused);
    fixture.install([twoADay]);
    expect(giveBack(fixture, after)).toEqual({ kind: 'ok' });
  });

  it('binds a borrow that is accepted after a recovery', () => {
    const fixture = new LedgerFixture([never]);
    fixture.run({ kind: 'recover' });
    const id = sessionId('lost');
    const lost = { user: 'ann', host: 'laptop', feature: 'compare', version: '1.0', count: 1 };
    fixture.run({ kind: 'acceptBorrow', borrow: id, ...lost, sinceMs: startMs, untilMs: startMs + dayMs });
    fixture.install([lending()]);
    expect(giveBack(fixture, id)).toMatchObject(refused);
  });

  it('needs its ledger version, unless it has no servers', () => {
    const earlier = { ledgerVersion: earlyReturnsVersion - 1 };
    expect(new LedgerFixture([never], earlier).ledger.license()).toBeNull();
    const standalone = new LedgerFixture([], { ...earlier, license: licenseText([never], { servers: [] }) });
    expect(standalone.ledger.license()).not.toBeNull();
    const fixture = new LedgerFixture([lending()], earlier);
    expect(fixture.install([never])).toMatchObject({ code: 'LEDGER_VERSION' });
    fixture.run({ kind: 'raiseVersion', ledgerVersion: earlyReturnsVersion });
    expect(fixture.install([never])).toEqual({ kind: 'ok' });
  });
});

describe('a limit on early returns', () => {
  it('counts seats, each return once, and begins anew with each period', () => {
    const fixture = new LedgerFixture([twoADay]);
    const [one, two] = [borrow(fixture), borrow(fixture, 2)];
    for (const id of [one, one, sessionId('unknown')]) expect(giveBack(fixture, id)).toEqual({ kind: 'ok' });
    expect(fixture.pool('compare')?.earlyReturns).toEqual({ left: 1, untilMs: startMs + dayMs });
    expect(giveBack(fixture, two)).toMatchObject({
      ...refused,
      message: expect.stringMatching(/1 left, 2 needed.*until 2026-06-04T.*from 2026-06-02T/),
      details: { returnableAtMs: startMs + dayMs },
    });
    fixture.atMs += dayMs;
    expect(giveBack(fixture, two)).toEqual({ kind: 'ok' });
  });

  it('promises no later return of more seats than a period allows', () => {
    const fixture = new LedgerFixture([twoADay]);
    const reply = giveBack(fixture, borrow(fixture, 3));
    expect(reply).toMatchObject(refused);
    expect(reply).not.toHaveProperty('details.returnableAtMs');
  });

  it('promises no return in a period that begins when the borrow expires', () => {
    const fixture = new LedgerFixture([lending({ returnsMax: 1, returnsPer: 'day' })]);
    const [one, two] = [borrow(fixture), borrow(fixture)];
    fixture.atMs += 2 * dayMs;
    giveBack(fixture, one);
    const reply = giveBack(fixture, two);
    expect(reply).toHaveProperty(
      'message',
      'The license allows the early return of 1 seat of "compare" each day: 0 left, 1 needed. The borrow stays valid until 2026-06-04T00:00:00.000Z.',
    );
    expect(reply).not.toHaveProperty('details.returnableAtMs');
  });

  it('counts the tokens that a borrow takes', () => {
    const fixture = new LedgerFixture([{ ...twoADay, tokens: [{ name: 'merge', version: '1.0', tokens: 2 }] }]);
    expect(giveBack(fixture, borrow(fixture, 1, 'merge'))).toEqual({ kind: 'ok' });
    expect(giveBack(fixture, borrow(fixture, 1, 'merge'))).toMatchObject(refused);
  });

  it('is not reset by reloads, a recovery or a snapshot', async () => {
    const fixture = new LedgerFixture([twoADay]);
    giveBack(fixture, borrow(fixture, 2));
    fixture.install([{ name: 'merge', count: 1 }]);
    fixture.install([twoADay]);
    const id = borrow(fixture);
    fixture.run({ kind: 'recover' });
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect(copy.pools()).toMatchObject([{ earlyReturns: { left: 0 } }]);
    expect(giveBack(fixture, id)).toMatchObject(refused);
  });

  it.each([{ returnsMax: 1 }, { returnsPer: 'day' }, { returnsMax: 0, returnsPer: 'day' }] as const)(
    'is refused as %j',
    (terms) => {
      expect(() => parseLicense(licenseText([lending(terms)]))).toThrow('features[0].borrow.returnsPer');
    },
  );
});
