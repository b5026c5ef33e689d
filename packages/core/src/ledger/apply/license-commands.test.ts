import { describe, expect, it } from 'vitest';
import { encodeCommand } from '../commands/command-codec.ts';
import type { LedgerEvent } from '../contract/events.ts';
import { ledgerVersions } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import {
  anyHash,
  LedgerFixture,
  licenseText,
  serverKeys,
  startMs,
  type TestFeature,
} from '../testing/ledger-fixture.ts';

const otherHash = '1'.repeat(64);

function install(fixture: LedgerFixture, features: readonly TestFeature[], changes: Record<string, unknown> = {}) {
  return fixture.run({ kind: 'install', license: licenseText(features, changes), licenseHash: otherHash });
}

describe('install', () => {
  it('puts another license into effect', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const { reply, events } = install(fixture, [{ name: 'merge', count: 2 }], { licensee: 'Somebody' });
    expect(reply).toEqual({ kind: 'ok' });
    expect(events).toEqual([{ kind: 'licenseInstalled', licenseHash: otherHash }]);
    expect(fixture.ledger.summary().licenseHash).toBe(otherHash);
    expect(fixture.ledger.license()).toMatchObject({ licensee: 'Somebody' });
    expect(fixture.ledger.licenseText()).toContain('Somebody');
    expect(fixture.ledger.pools().map(({ feature }) => feature)).toEqual(['merge']);
  });

  it('evicts nobody from a pool that shrank, and denies until it fits (I2)', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 3 }]);
    const a = fixture.client('a');
    const grants = [a.take('compare'), a.take('compare'), a.take('compare')];
    expect(install(fixture, [{ name: 'compare', count: 2 }]).events).toHaveLength(1);
    expect(fixture.pool('compare')).toMatchObject({ count: 2, inUse: 3, free: 0 });
    a.checkin(grants[0]!);
    expect(a.checkout('compare')).toMatchObject({ denial: { code: 'NO_SEATS', count: 2, inUse: 2 } });
    a.checkin(grants[1]!);
    expect(a.checkout('compare')).toMatchObject({ kind: 'granted' });
  });

  it('marks grants of removed features as ending, and drops the pool with the last grant', () => {
    const fixture = new LedgerFixture([
      { name: 'compare', count: 2 },
      { name: 'merge', count: 1 },
    ]);
    const a = fixture.client('a');
    const grants = [a.take('compare'), a.take('compare')];
    fixture.run({ kind: 'revoke', grants: [grants[0]!], reason: 'x' });
    const { events } = install(fixture, [{ name: 'merge', count: 1 }]);
    expect(events).toMatchObject([
      { kind: 'ending', grant: { id: grants[1], ending: { reason: 'removed' } } },
      { kind: 'licenseInstalled' },
    ]);
    expect(fixture.pool('compare')).toMatchObject({ count: 0, inUse: 2, free: 0 });
    expect(a.checkout('compare')).toMatchObject({ denial: { code: 'UNKNOWN_FEATURE' } });
    a.acknowledge(...grants);
    expect(fixture.pool('compare')).toBeUndefined();
  });

  it('ends the grants of a large pool in bounded steps, whatever ends in between', { tags: 'slow' }, () => {
    const fixture = new LedgerFixture([
      { name: 'compare', count: 'uncounted' },
      { name: 'merge', count: 1 },
    ]);
    const a = fixture.client('a');
    const step = ledgerLimits.endsPerCommandMax;
    const grants = Array.from({ length: 2 * step + 5 }, () => a.take('compare'));
    const endings = (events: readonly LedgerEvent[]) => events.filter(({ kind }) => kind === 'ending').length;
    expect(endings(install(fixture, [{ name: 'merge', count: 1 }]).events)).toBe(step);
    expect(fixture.ledger.nextDeadlineMs()).toBe(fixture.atMs);
    // The next sweep runs before the checkin, which ends exactly the grant that the following sweep would begin with.
    const { reply, events } = fixture.run({ kind: 'checkin', ...a.envelope(), grant: grants[2 * step]! });
    expect([reply.kind, endings(events)]).toEqual(['done', step]);
    expect(endings(fixture.run({ kind: 'tick' }).events)).toBe(4);
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
    expect(fixture.pool('compare')).toMatchObject({ inUse: 2 * step + 4 });
    expect([...fixture.ledger.endingGrants()]).toHaveLength(2 * step + 4);
  });

  it('revives a removed pool that a later license names, in any spelling of its version', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2, version: '12.0' }]);
    const a = fixture.client('a');
    const ending = a.take('compare');
    install(fixture, [{ name: 'merge', count: 1 }]);
    install(fixture, [{ name: 'compare', count: 2, version: '12' }]);
    expect(fixture.ledger.pools()).toMatchObject([{ feature: 'compare', version: '12', count: 2, inUse: 1 }]);
    expect(fixture.ledger.grant(ending)).toMatchObject({ state: 'ending', version: '12' });
    a.take('compare');
  });

  it('ends queue entries that nothing can serve any more', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 3 }]);
    const holder = fixture.client('holder');
    holder.take('compare', { count: 3 });
    const [large, small] = [fixture.client('large'), fixture.client('small')];
    large.checkout('compare', { count: 3, waitMs: 60_000 });
    small.checkout('compare', { waitMs: 60_000 });
    const { events } = install(fixture, [{ name: 'compare', count: 2 }]);
    expect(events).toMatchObject([{ kind: 'unqueued', why: 'removed', entry: { session: large.session } }, {}]);
    expect(large.checkout('compare', {}, 1)).toMatchObject({ denial: { code: 'COUNT_TOO_HIGH', requested: 3 } });
    expect(small.checkout('compare', {}, 1)).toMatchObject({ kind: 'queued', entry: { position: 1 } });
    install(fixture, [{ name: 'merge', count: 1 }]);
    expect(small.checkout('compare', {}, 1)).toMatchObject({ denial: { code: 'UNKNOWN_FEATURE' } });
  });

  it('changes neither lease nor hold of existing grants', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2, leaseSeconds: 30, reclaim: 'disconnect' }]);
    const a = fixture.client('a');
    const grant = a.take('compare');
    install(fixture, [{ name: 'compare', count: 2, leaseSeconds: 90 }]);
    expect(fixture.ledger.grant(grant)).toMatchObject({ leaseMs: 30_000, holdMs: 31_300, reclaim: 'disconnect' });
    expect(fixture.ledger.grant(a.take('compare'))).toMatchObject({ leaseMs: 90_000, reclaim: 'lease' });
  });

  it.each([
    ['another vendor', { vendor: 'other' }, 'OTHER_VENDOR'],
    [
      'two other servers',
      { servers: [server(0, serverKeys[1]), server(1, serverKeys[2]), server(2, serverKeys[0])] },
      'ONE_SERVER_AT_A_TIME',
    ],
    ['nonsense', { features: [] }, 'LICENSE_INVALID'],
  ])('refuses %s and keeps the active license', (_what, changes, code) => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }], {
      license: licenseText([{ name: 'compare', count: 1 }], { servers: [server(0, serverKeys[0])] }),
    });
    const before = fixture.ledger.hash();
    const servers = { servers: [server(0, serverKeys[0])] };
    expect(install(fixture, [{ name: 'merge', count: 1 }], { ...servers, ...changes }).reply).toMatchObject({ code });
    expect(fixture.ledger.hash()).toBe(before);
  });

  it('accepts new names, addresses and ranks of the same servers', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const servers = [server(0, serverKeys[2]), server(1, serverKeys[0]), server(2, serverKeys[1])];
    expect(install(fixture, [{ name: 'compare', count: 1 }], { servers }).reply).toEqual({ kind: 'ok' });
  });
});

describe('install with another server', () => {
  const license = (keys: readonly string[]) => ({ servers: keys.map((key, at) => server(at, key)) });
  const [fourth, fifth] = ['D', 'E'].map((letter) => `ed25519:${letter.repeat(42)}A`) as [string, string];

  it.for([
    { ledgerVersion: 15, successors: [] },
    { ledgerVersion: 16, successors: [fourth] },
  ])(
    'replaces one server, and from version 16 on passes its drain on: $ledgerVersion',
    ({ ledgerVersion, successors }) => {
      const fixture = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion });
      const [first, second, third] = serverKeys;
      fixture.run({ kind: 'drain', server: third, on: true });
      expect(install(fixture, [{ name: 'compare', count: 1 }], license([first, fourth, fifth])).reply).toMatchObject({
        code: 'ONE_SERVER_AT_A_TIME',
      });
      expect(fixture.ledger.summary().drained).toEqual([third]);
      expect(install(fixture, [{ name: 'compare', count: 1 }], license([first, fourth, second])).reply).toEqual({
        kind: 'ok',
      });
      expect(fixture.ledger.summary().drained).toEqual(successors);
    },
  );

  it('drains no server that replaces an undrained one, or is one of several new ones', () => {
    const features = [{ name: 'compare', count: 1 }];
    const [first, , third] = serverKeys;
    const fixture = new LedgerFixture(features);
    fixture.run({ kind: 'drain', server: third, on: true });
    install(fixture, features, license([first, fourth, third]));
    expect(fixture.ledger.summary().drained).toEqual([third]);
    const text = licenseText(features, license([first, fifth, serverKeys[1]]));
    fixture.run({ kind: 'install', license: text, licenseHash: otherHash, anyServers: true });
    expect(fixture.ledger.summary().drained).toEqual([]);
  });
});

it('a license may replace any number of servers that use a shared log', () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
  const servers = ['D', 'E', 'F', 'G'].map((letter, at) => server(at, `ed25519:${letter.repeat(42)}A`));
  const text = licenseText([{ name: 'compare', count: 1 }], { servers });
  const command = { kind: 'install', license: text, licenseHash: otherHash } as const;
  expect(fixture.run(command).reply).toMatchObject({ code: 'ONE_SERVER_AT_A_TIME' });
  expect(fixture.run({ ...command, anyServers: true }).reply).toEqual({ kind: 'ok' });
  expect(fixture.ledger.license()?.servers).toHaveLength(4);
});

it('a license cannot replace a server under ledger version 1, which had no rule for it', () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: 1 });
  const [first, second, third] = serverKeys;
  const next = { servers: [first, second, `ed25519:${'D'.repeat(42)}A`].map((key, at) => server(at, key)) };
  fixture.run({ kind: 'drain', server: third, on: true });
  expect(install(fixture, [{ name: 'compare', count: 1 }], next).reply).toMatchObject({ code: 'ONE_SERVER_AT_A_TIME' });
  fixture.run({ kind: 'raiseVersion', ledgerVersion: 2 });
  expect(install(fixture, [{ name: 'compare', count: 1 }], next).reply).toEqual({ kind: 'ok' });
});

describe('drain', () => {
  it('lasts until undrain', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const drain = { kind: 'drain', server: serverKeys[1], on: true } as const;
    expect(fixture.run(drain).events).toEqual([{ kind: 'drainChanged', server: serverKeys[1], on: true }]);
    expect(fixture.run(drain)).toEqual({ reply: { kind: 'ok' }, events: [], lines: [] });
    expect(fixture.ledger.summary().drained).toEqual([serverKeys[1]]);
    fixture.run({ ...drain, on: false });
    expect(fixture.ledger.summary().drained).toEqual([]);
    expect(fixture.reply({ ...drain, server: 'ed25519:x' })).toMatchObject({ code: 'UNKNOWN_SERVER' });
  });
});

describe('the ledger version', () => {
  it('is refused if unknown, both before the command and in a snapshot', async () => {
    const old = { min: 1, max: 1 };
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: 1 });
    const ledger = createLedger({ verifyLicense: () => undefined, versions: old });
    await ledger.restore(fixture.ledger.snapshot());
    const raise = encodeCommand({ kind: 'raiseVersion', at: startMs, ledgerVersion: 2 });
    await expect(ledger.prepare(raise)).rejects.toMatchObject({
      code: 'LEDGER_VERSION',
      details: { version: 2, ...old },
    });
    expect(ledger.summary().ledgerVersion).toBe(1);
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 2 });
    await expect(ledger.restore(fixture.ledger.snapshot())).rejects.toMatchObject({ code: 'LEDGER_VERSION' });
    // A version that this code no longer supports is refused too.
    const newer = createLedger({ verifyLicense: () => undefined, versions: { min: 3, max: 4 } });
    await expect(newer.restore(fixture.ledger.snapshot())).rejects.toMatchObject({ code: 'LEDGER_VERSION' });
  });

  it('only rises, and only to a known version', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const { current, max } = ledgerVersions;
    expect(fixture.reply({ kind: 'raiseVersion', ledgerVersion: current })).toMatchObject({ code: 'VERSION_IN_FORCE' });
    expect(fixture.reply({ kind: 'raiseVersion', ledgerVersion: max + 1 })).toMatchObject({ code: 'LEDGER_VERSION' });
    expect(fixture.ledger.summary()).toMatchObject({ ledgerVersion: current, licenseHash: anyHash });
  });
});

function server(i: number, key: string) {
  return { rank: i + 1, name: `n${i + 1}`, address: `tcp://n${i + 1}:7411`, key };
}

describe('a reload that removes a drained server', () => {
  const [first, second, third] = serverKeys;
  const [fourth, fifth] = ['D', 'E'].map((letter) => `ed25519:${letter.repeat(42)}A`) as [string, string];

  function drainedAfter(keys: readonly string[], ledgerVersion: number = ledgerVersions.current): readonly string[] {
    const features = [{ name: 'compare', count: 1 }];
    const fixture = new LedgerFixture(features, { ledgerVersion });
    fixture.run({ kind: 'drain', server: second, on: true });
    const license = licenseText(features, { servers: keys.map((key, at) => server(at, key)) });
    expect(fixture.reply({ kind: 'install', license, licenseHash: otherHash, anyServers: true })).toEqual({
      kind: 'ok',
    });
    return fixture.ledger.summary().drained;
  }

  it.each([
    ['adds two servers', [first, third, fourth, fifth]],
    ['removes another server too', [first, fourth]],
  ])('drains no new server if it %s', (_, keys) => {
    expect(drainedAfter(keys)).toEqual([]);
  });

  it('keeps its drain under ledger version 1', () => {
    expect([1, 2].map((version) => drainedAfter([first, third, fourth], version))).toEqual([[second], []]);
  });
});

it('is not formed under a ledger version that it does not know', () => {
  const { ledger } = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: ledgerVersions.max + 1 });
  expect(ledger.summary()).toMatchObject({ ledgerVersion: 0, licenseHash: null });
});
