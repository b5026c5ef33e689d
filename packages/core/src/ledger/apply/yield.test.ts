import { describe, expect, it } from 'vitest';
import { incidentsVersion, lastingYieldVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

const features = [
  { name: 'compare', count: 1, borrow: { longestSeconds: 3_600, countMax: 1 } },
  { name: 'render', count: 10, metered: 'month' as const },
];
const sameLeases = { leaseExtensionMs: 0, waitMsMin: 0 };
const denied = { kind: 'denied', denial: { code: 'OTHER_INSTANCE', rule: { source: 'server' } } };

describe('a ledger that yields to another instance', () => {
  it('denies checkouts, borrows and consumptions, also after a snapshot', async () => {
    const fixture = new LedgerFixture(features);
    fixture.run({ kind: 'yield', on: true });
    fixture.run({ kind: 'opened' });
    expect(fixture.client('ann').checkout('compare', { waitMs: 1_000 })).toMatchObject(denied);
    expect(fixture.client('bob').borrow('compare', { untilMs: fixture.atMs + 60_000 })).toMatchObject(denied);
    expect(fixture.client('eve').consume('render')).toMatchObject(denied);
    const copy = createLedger({ verifyLicense: () => {} });
    await copy.restore(fixture.ledger.snapshot());
    expect([copy.summary().isYielding, copy.hash()]).toEqual([true, fixture.ledger.hash()]);
  });

  it('keeps grants and queue entries, and serves the queue only afterwards', () => {
    const fixture = new LedgerFixture(features);
    const ann = fixture.client('ann');
    ann.checkout('compare');
    fixture.client('bob').checkout('compare', { waitMs: 60_000 });
    fixture.run({ kind: 'yield', on: true });
    expect(fixture.ledger.summary()).toMatchObject({ grants: 1, queued: 1 });
    ann.goodbye();
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    const [place] = fixture.ledger.queue('compare');
    const assign = { kind: 'assign', entry: place!.id, epoch: 1 } as const;
    expect(fixture.reply(assign)).toMatchObject({ kind: 'rejected' });
    fixture.run({ kind: 'yield', on: false });
    expect(fixture.reply(assign)).toMatchObject({ kind: 'granted' });
  });

  it('keeps yielding through a recovery, unless that ends it, and then waits', () => {
    const fixture = new LedgerFixture(features);
    fixture.run({ kind: 'yield', on: true });
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'opened' });
    expect(fixture.client('ann').checkout('compare')).toMatchObject(denied);
    fixture.run({ kind: 'recover', endsYielding: true });
    expect(fixture.client('bob').checkout('compare')).toMatchObject({ denial: { code: 'NOT_OPEN_YET' } });
  });

  it('remembers the licensed servers of its rival, and which of them have rejoined, until the end', async () => {
    const fixture = new LedgerFixture(features);
    const [server = '', other = ''] = fixture.ledger.license()!.servers.map(({ key }) => key);
    const meet = (instance: string) =>
      fixture.run({ kind: 'yield', on: true, rival: { instance, servers: [server, 'unlicensed'], ...sameLeases } });
    const act = (verb: string, by: string) =>
      fixture.run({ kind: 'act', by, verb, role: 'admin', about: '', own: { server: by, id: verb }, doneMs: 1 });
    meet('first');
    act('repair', server);
    act('rejoin', other);
    meet('first');
    expect(fixture.ledger.summary().rivals).toMatchObject([{ server, instance: 'first', hasRejoined: false }]);
    act('rejoin', server);
    meet('first');
    const copy = createLedger({ verifyLicense: () => {} });
    await copy.restore(fixture.ledger.snapshot());
    expect(copy.summary().rivals).toMatchObject([{ server, instance: 'first', hasRejoined: true }]);
    meet('second');
    expect(fixture.ledger.summary().rivals).toMatchObject([{ server, instance: 'second', hasRejoined: false }]);
    fixture.run({ kind: 'recover', endsYielding: true });
    expect(fixture.ledger.summary().rivals).toEqual([]);
  });

  it('records no rival that comes with the end of the yielding', () => {
    const fixture = new LedgerFixture(features);
    const servers = fixture.ledger.license()!.servers.map(({ key }) => key);
    fixture.run({ kind: 'yield', on: false, rival: { instance: 'other', servers, ...sameLeases } });
    expect(fixture.ledger.summary()).toMatchObject({ isYielding: false, rivals: [] });
  });

  it("waits for its rival's seats by the longest leases that the rival has had", () => {
    const waitsAfter = (leases: typeof sameLeases) => {
      const fixture = new LedgerFixture([...features, { name: 'solve', count: 1, leaseSeconds: 600 }]);
      const servers = fixture.ledger.license()!.servers.map(({ key }) => key);
      for (const reported of [leases, sameLeases])
        fixture.run({ kind: 'yield', on: true, rival: { instance: 'other', servers, ...reported } });
      fixture.run({ kind: 'recover', endsYielding: true });
      return ['compare', 'solve'].map((name) => fixture.ledger.closedForMs(name, 0));
    };
    const [compareMs = 0, solveMs = 0] = waitsAfter(sameLeases);
    expect(compareMs).toBeLessThan(solveMs);
    expect(waitsAfter({ ...sameLeases, waitMsMin: 300_000 })).toEqual([300_000, solveMs]);
    expect(waitsAfter({ ...sameLeases, waitMsMin: 3_000_000 })).toEqual([3_000_000, 3_000_000]);
    const [extendedMs = 0, alsoExtendedMs = 0] = waitsAfter({ ...sameLeases, leaseExtensionMs: 10_000 });
    expect(Math.min(extendedMs - compareMs, alsoExtendedMs - solveMs)).toBeGreaterThanOrEqual(10_000);
  });

  it('records no rival before its ledger version, where every recovery ends the yielding', () => {
    const fixture = new LedgerFixture(features, { ledgerVersion: lastingYieldVersion - 1 });
    const servers = fixture.ledger.license()!.servers.map(({ key }) => key);
    fixture.run({ kind: 'yield', on: true, rival: { instance: 'other', servers, ...sameLeases } });
    expect(fixture.ledger.summary()).toMatchObject({ isYielding: true, rivals: [] });
    fixture.run({ kind: 'recover' });
    expect(fixture.ledger.summary()).toMatchObject({ isYielding: false, isOpen: false });
  });

  it('needs its ledger version: before, the command has no effect, as on servers of 0.1.0', () => {
    const fixture = new LedgerFixture(features, { ledgerVersion: incidentsVersion - 1 });
    const before = fixture.ledger.hash();
    fixture.atMs += 1_000;
    expect(fixture.reply({ kind: 'yield', on: true })).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
    expect(fixture.ledger.hash()).toBe(before);
  });
});
