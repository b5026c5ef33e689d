import { describe, expect, it } from 'vitest';
import { createLedger } from './create-ledger.ts';
import { incidentsVersion } from './ledger-versions.ts';
import { LedgerRig } from './testing/ledger-rig.ts';

const features = [
  { name: 'compare', count: 1, borrow: { longestSeconds: 3_600, countMax: 1 } },
  { name: 'render', count: 10, metered: 'month' as const },
];
const denied = { kind: 'denied', denial: { code: 'OTHER_INSTANCE', rule: { source: 'server' } } };

describe('a ledger that yields to another instance', () => {
  it('denies checkouts, borrows and consumptions, also after a snapshot', async () => {
    const rig = new LedgerRig(features);
    rig.run({ kind: 'yield', on: true });
    rig.run({ kind: 'opened' });
    expect(rig.client('ann').checkout('compare', { waitMs: 1_000 })).toMatchObject(denied);
    expect(rig.client('bob').borrow('compare', { untilMs: rig.atMs + 60_000 })).toMatchObject(denied);
    expect(rig.client('eve').consume('render')).toMatchObject(denied);
    const copy = createLedger({ verifyLicense: () => {} });
    await copy.restore(rig.ledger.snapshot());
    expect([copy.summary().isYielding, copy.hash()]).toEqual([true, rig.ledger.hash()]);
  });

  it('keeps grants and queue places, and serves the queue only afterwards', () => {
    const rig = new LedgerRig(features);
    const ann = rig.client('ann');
    ann.checkout('compare');
    rig.client('bob').checkout('compare', { waitMs: 60_000 });
    rig.run({ kind: 'yield', on: true });
    expect(rig.ledger.summary()).toMatchObject({ grants: 1, queued: 1 });
    ann.goodbye();
    expect(rig.ledger.assignable(() => true)).toEqual([]);
    const [place] = rig.ledger.queue('compare');
    const assign = { kind: 'assign', entry: place!.id, epoch: 1 } as const;
    expect(rig.reply(assign)).toMatchObject({ kind: 'rejected' });
    rig.run({ kind: 'yield', on: false });
    expect(rig.reply(assign)).toMatchObject({ kind: 'granted' });
  });

  it('is a new instance after a recovery', () => {
    const rig = new LedgerRig(features);
    rig.run({ kind: 'yield', on: true });
    rig.run({ kind: 'recover' });
    expect(rig.ledger.summary()).toMatchObject({ isYielding: false, isOpen: false });
  });

  it('needs its ledger version: before, the command has no effect, as on released servers', () => {
    const rig = new LedgerRig(features, { ledgerVersion: incidentsVersion - 1 });
    const before = rig.ledger.hash();
    rig.atMs += 1_000;
    expect(rig.reply({ kind: 'yield', on: true })).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
    expect(rig.ledger.hash()).toBe(before);
  });
});
