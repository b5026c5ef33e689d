import { describe, expect, it } from 'vitest';
import { parseLicense } from '../license/parse-license.ts';
import { createLedger } from './create-ledger.ts';
import { earlyReturnsVersion } from './ledger-versions.ts';
import { LedgerRig, licenseText, sessionId, startMs, type TestFeature } from './testing/ledger-rig.ts';

const dayMs = 86_400_000;
const lending = (terms: Partial<NonNullable<TestFeature['borrow']>> = {}): TestFeature => ({
  name: 'compare',
  count: 5,
  borrow: { longestSeconds: 30 * 86_400, countMax: 5, ...terms },
});
const never = lending({ returnsMax: 0 });
const twoADay = lending({ returnsMax: 2, returnsPer: 'day' });
const refused = { kind: 'rejected', code: 'BORROW_NOT_RETURNABLE' };

/** Borrows for three days, and returns the borrow's id. */
function borrow(rig: LedgerRig, count = 1, feature = 'compare'): string {
  const id = sessionId(`borrow-${rig.index}`);
  const request = { borrow: id, count, untilMs: rig.atMs + 3 * dayMs };
  expect(rig.client(`client-${rig.index}`).borrow(feature, request).kind).toBe('borrowed');
  return id;
}
const giveBack = (rig: LedgerRig, id: string) => rig.reply({ kind: 'return', borrow: id });

describe('a license that forbids early returns', () => {
  it('keeps the seat taken, whoever asks and however, until the borrow ends', () => {
    const rig = new LedgerRig([never]);
    const id = borrow(rig);
    const { id: reported, untilMs } = rig.ledger.borrow(id)!;
    for (const asked of [id, reported])
      expect(giveBack(rig, asked)).toMatchObject({ ...refused, details: { untilMs } });
    const grants = [reported, reported.replace('b', 'g')];
    expect(rig.reply({ kind: 'revoke', grants, reason: '' })).toMatchObject({ code: 'UNKNOWN_GRANT' });
    rig.run({ kind: 'settle', grants });
    rig.atMs = untilMs! - 1;
    expect(giveBack(rig, id)).toMatchObject(refused);
    expect(rig.pool('compare')).toMatchObject({ inUse: 1, earlyReturns: { left: 0 } });
    rig.atMs++;
    expect(giveBack(rig, id)).toEqual({ kind: 'ok' });
    expect(rig.pool('compare')?.inUse).toBe(0);
  });

  it.each([
    ['the term', [lending()]],
    ['borrowing', [{ name: 'compare', count: 5 }]],
    ['the feature', [{ name: 'merge', count: 1 }]],
  ])('is not lifted by a license without %s, also after a snapshot', async (_, features) => {
    const rig = new LedgerRig([never]);
    const id = borrow(rig);
    expect(rig.install(features)).toEqual({ kind: 'ok' });
    await rig.ledger.restore(rig.ledger.snapshot());
    expect(giveBack(rig, id)).toMatchObject(refused);
  });

  it('binds earlier borrows, and gives way to a license with another limit', () => {
    const rig = new LedgerRig([lending()]);
    const before = borrow(rig);
    rig.install([never]);
    const after = borrow(rig);
    expect(giveBack(rig, before)).toMatchObject(refused);
    rig.install([twoADay]);
    expect(giveBack(rig, after)).toEqual({ kind: 'ok' });
  });

  it('binds a borrow that is accepted after a recovery', () => {
    const rig = new LedgerRig([never]);
    rig.run({ kind: 'recover' });
    const id = sessionId('lost');
    const lost = { user: 'ann', host: 'laptop', feature: 'compare', version: '1.0', count: 1 };
    rig.run({ kind: 'acceptBorrow', borrow: id, ...lost, sinceMs: startMs, untilMs: startMs + dayMs });
    rig.install([lending()]);
    expect(giveBack(rig, id)).toMatchObject(refused);
  });

  it('needs its ledger version, unless it has no servers', () => {
    const earlier = { ledgerVersion: earlyReturnsVersion - 1 };
    expect(new LedgerRig([never], earlier).ledger.license()).toBeNull();
    const standalone = new LedgerRig([], { ...earlier, license: licenseText([never], { servers: [] }) });
    expect(standalone.ledger.license()).not.toBeNull();
    const rig = new LedgerRig([lending()], earlier);
    expect(rig.install([never])).toMatchObject({ code: 'LEDGER_VERSION' });
    rig.run({ kind: 'raiseVersion', ledgerVersion: earlyReturnsVersion });
    expect(rig.install([never])).toEqual({ kind: 'ok' });
  });
});

describe('a limit on early returns', () => {
  it('counts seats, each return once, and begins anew with each period', () => {
    const rig = new LedgerRig([twoADay]);
    const [one, two] = [borrow(rig), borrow(rig, 2)];
    for (const id of [one, one, sessionId('unknown')]) expect(giveBack(rig, id)).toEqual({ kind: 'ok' });
    expect(rig.pool('compare')?.earlyReturns).toEqual({ left: 1, untilMs: startMs + dayMs });
    expect(giveBack(rig, two)).toMatchObject({
      ...refused,
      message: expect.stringMatching(/1 left, 2 needed.*until 2026-06-04T.*from 2026-06-02T/),
      details: { returnableAtMs: startMs + dayMs },
    });
    rig.atMs += dayMs;
    expect(giveBack(rig, two)).toEqual({ kind: 'ok' });
  });

  it('promises no later return of more seats than a period allows', () => {
    const rig = new LedgerRig([twoADay]);
    const reply = giveBack(rig, borrow(rig, 3));
    expect(reply).toMatchObject(refused);
    expect(reply).not.toHaveProperty('details.returnableAtMs');
  });

  it('counts the tokens that a borrow takes', () => {
    const rig = new LedgerRig([{ ...twoADay, tokens: [{ name: 'merge', version: '1.0', tokens: 2 }] }]);
    expect(giveBack(rig, borrow(rig, 1, 'merge'))).toEqual({ kind: 'ok' });
    expect(giveBack(rig, borrow(rig, 1, 'merge'))).toMatchObject(refused);
  });

  it('is not reset by reloads, a recovery or a snapshot', async () => {
    const rig = new LedgerRig([twoADay]);
    giveBack(rig, borrow(rig, 2));
    rig.install([{ name: 'merge', count: 1 }]);
    rig.install([twoADay]);
    const id = borrow(rig);
    rig.run({ kind: 'recover' });
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(rig.ledger.snapshot());
    expect(copy.pools()).toMatchObject([{ earlyReturns: { left: 0 } }]);
    expect(giveBack(rig, id)).toMatchObject(refused);
  });

  it.each([{ returnsMax: 1 }, { returnsPer: 'day' }, { returnsMax: 0, returnsPer: 'day' }] as const)(
    'is refused as %j',
    (terms) => {
      expect(() => parseLicense(licenseText([lending(terms)]))).toThrow('features[0].borrow.returnsPer');
    },
  );
});
