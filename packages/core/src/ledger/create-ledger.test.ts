import { describe, expect, it } from 'vitest';
import { encodeCommand } from './commands/command-codec.ts';
import { ledgerVersions } from './contract/ledger-versions.ts';
import { createLedger } from './create-ledger.ts';
import {
  anyHash,
  defaultHoldMs,
  initializeCommand,
  LedgerFixture,
  licenseText,
  startMs,
  testSettings,
  type Unstamped,
} from './testing/ledger-fixture.ts';

describe('an opened ledger', () => {
  it('grants, checks in and lists current grants', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2, version: '12.0' }]);
    const a = fixture.client('a');
    const reply = a.checkout('compare');
    expect(reply).toEqual({
      kind: 'granted',
      epoch: 1,
      grant: {
        id: expect.any(String),
        session: a.session,
        feature: 'compare',
        version: '12.0',
        count: 1,
        user: 'user-a',
        host: 'host-a',
        sinceMs: startMs,
        state: 'active',
        leaseMs: 60_000,
        holdMs: defaultHoldMs,
        reclaim: 'lease',
        checkoutSeq: 1,
      },
    });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1, free: 1, queued: 0 });
    const grant = reply.kind === 'granted' ? reply.grant.id : '';
    expect(a.checkin(grant)).toEqual({ kind: 'done', epoch: 1 });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 0, free: 2 });
    expect(fixture.ledger.summary()).toMatchObject({
      sessions: 1,
      grants: 0,
      queued: 0,
      isOpen: true,
      ledgerVersion: ledgerVersions.current,
    });
  });

  it('resumes a session with all its grants', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    const grant = a.take('compare');
    expect(b.checkout('compare', { waitMs: 5000 })).toMatchObject({ kind: 'queued', entry: { position: 1 } });
    expect(a.resume('r1')).toMatchObject({ kind: 'resumed', epoch: 2, grants: [{ id: grant }], queue: [], ended: [] });
    expect(b.resume('r2')).toMatchObject({ kind: 'resumed', epoch: 2, grants: [], queue: [{ position: 1 }] });
  });
});

describe('prepare', () => {
  const open = initializeCommand([{ name: 'compare', count: 1 }]);

  it('has the license verified, and its hash compared', async () => {
    const verified: string[] = [];
    const ledger = createLedger({ verifyLicense: (text) => void verified.push(text), licenseHashOf: () => anyHash });
    await ledger.prepare(encodeCommand(open));
    expect(verified).toEqual([open.license]);
    const other = encodeCommand({ ...open, licenseHash: 'f'.repeat(64) });
    await expect(ledger.prepare(other)).rejects.toMatchObject({ code: 'LICENSE_HASH' });
  });

  it('rejects an unverifiable license, which fences the server', async () => {
    const ledger = createLedger({ verifyLicense: () => Promise.reject(new Error('signed by somebody else')) });
    const install = { kind: 'install' as const, at: 0, license: open.license, licenseHash: anyHash };
    await expect(ledger.prepare(encodeCommand(open))).rejects.toThrow('somebody else');
    await expect(ledger.prepare(encodeCommand(install))).rejects.toThrow('somebody else');
  });

  it('rejects ledger versions that it does not know, and changes nothing', async () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const before = fixture.ledger.hash();
    for (const command of [
      { ...open, ledgerVersion: ledgerVersions.max + 1 },
      { kind: 'raiseVersion', at: startMs, ledgerVersion: ledgerVersions.max + 1 } as const,
    ])
      await expect(fixture.ledger.prepare(encodeCommand(command))).rejects.toMatchObject({ code: 'LEDGER_VERSION' });
    expect(fixture.ledger.hash()).toBe(before);
  });

  it('passes everything else immediately, including invalid commands', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    expect(fixture.ledger.prepare(encodeCommand({ kind: 'tick', at: 0 }))).toBeUndefined();
    expect(fixture.ledger.prepare(new Uint8Array([1, 2, 3]))).toBeUndefined();
  });
});

describe('before open', () => {
  it('rejects commands and has nothing to show', () => {
    const ledger = createLedger({ verifyLicense: () => undefined });
    expect(ledger.apply(1, encodeCommand({ kind: 'tick', at: 5 })).reply).toMatchObject({ code: 'NOT_FORMED' });
    expect(ledger.summary()).toMatchObject({ licenseTimeMs: 0, licenseHash: null, settings: null, isOpen: false });
    expect([ledger.license(), ledger.licenseText(), ledger.nextDeadlineMs()]).toEqual([null, null, null]);
    expect(ledger.pools()).toEqual([]);
  });

  it('rejects an invalid license, and stays uninitialized', () => {
    const ledger = createLedger({ verifyLicense: () => undefined });
    const hash = ledger.hash();
    const reply = ledger.apply(1, encodeCommand(initializeCommand([], { license: '{' }))).reply;
    expect(reply).toMatchObject({ kind: 'rejected', code: 'LICENSE_INVALID' });
    expect(ledger.hash()).toBe(hash);
  });

  it('opens once', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const again = { kind: 'open' as const, license: licenseText([{ name: 'x', count: 9 }]), licenseHash: anyHash };
    const reply = fixture.reply({ ...again, settings: testSettings, isNew: true, ledgerVersion: 1 });
    expect(reply).toMatchObject({ kind: 'rejected', code: 'FORMED_ALREADY' });
    expect(fixture.pool('x')).toBeUndefined();
  });
});

it('gives `runInSlices` the work of a policy, whole or in parts, and of no other command', () => {
  const commands: Unstamped[] = [
    { kind: 'policy', text: '', document: { groups: {}, hostGroups: {}, rules: [] } },
    { kind: 'policyPart', revision: 'first', part: 0, data: '', textChars: 0 },
    { kind: 'tick' },
  ];
  const ledger = createLedger({ verifyLicense: () => undefined, runInSlices: () => Promise.resolve() });
  ledger.apply(1, encodeCommand(initializeCommand([{ name: 'compare', count: 1 }])));
  const isSliced = commands.map((command) => ledger.prepare(encodeCommand({ at: startMs, ...command })) !== undefined);
  expect(isSliced).toEqual([true, true, false]);
});

it('stamps each recovery with its own time, whatever a reset did to an earlier one', () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
  const stampMs = () => fixture.ledger.summary().recoveryStampMs;
  expect(stampMs()).toBeNull();
  fixture.step(5000, 'accepted');
  fixture.run({ kind: 'recover' });
  fixture.reset(5000);
  expect(stampMs()).toBe(startMs + 5000);
  fixture.run({ kind: 'recover' });
  expect(stampMs()).toBe(startMs);
});

describe('the views of a queue', () => {
  function twoWaiting() {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2 }]);
    const [holder, ann, bob] = [fixture.client('holder'), fixture.client('ann'), fixture.client('bob')];
    holder.take('compare', { count: 2 });
    for (const client of [ann, bob]) client.checkout('compare', { waitMs: 1000 });
    return { ledger: fixture.ledger, holder, bob };
  }

  it('list all entries that the free seats can serve together', () => {
    const { ledger, holder } = twoWaiting();
    holder.goodbye();
    expect(ledger.assignable(() => true)).toHaveLength(2);
  });

  it('skip an entry that leaves during the iteration', () => {
    const { ledger, bob } = twoWaiting();
    const entries = ledger.queue('compare');
    bob.goodbye();
    expect([...entries]).toMatchObject([{ user: 'user-ann' }]);
  });

  it('are empty for a feature that is not licensed', () => {
    expect([...twoWaiting().ledger.queue('unknown')]).toEqual([]);
  });
});
