import { describe, expect, it } from 'vitest';
import { createLedger } from '../create-ledger.ts';
import { anyHash, LedgerFixture, licenseText, type TestFeature } from '../testing/ledger-fixture.ts';

const compare = { name: 'compare', version: '2.0' };
const merge = { name: 'merge', version: '1.0' };
const studio: TestFeature = { name: 'studio', count: 2, suite: [compare, merge] };
const tokens: TestFeature = {
  name: 'tokens',
  count: 10,
  tokens: [
    { name: 'mesh', version: '3.0', tokens: 3 },
    { name: 'mesh', version: '4.0', tokens: 5 },
    { name: 'solve', version: '1.0', tokens: 4 },
  ],
};

describe('a package', () => {
  const pack = { name: 'pack', count: 2, overdraft: 1, package: [{ ...compare, seats: 3 }, merge] };

  it('adds seats to each of its features, beside separately licensed ones, and is named as their source', () => {
    const fixture = new LedgerFixture([{ ...compare, count: 4 }, pack]);
    expect(fixture.pool('compare')).toMatchObject({ count: 10, overdraft: 3, packages: [{ name: 'pack', count: 6 }] });
    expect(fixture.pool('merge')).toMatchObject({ count: 2, overdraft: 1 });
    expect(fixture.pool('pack')).toBeUndefined();
    expect(fixture.client('a').checkout('pack')).toMatchObject({ kind: 'denied', denial: { code: 'UNKNOWN_FEATURE' } });
    const grant = fixture.ledger.grant(fixture.client('b').take('compare'));
    expect(grant).toMatchObject({ feature: 'compare', version: '2.0', count: 1 });
    expect(grant).not.toHaveProperty('takes');
  });
});

describe('a suite', () => {
  it('covers all its features with one seat, for one user on one host', () => {
    const fixture = new LedgerFixture([studio]);
    const a = fixture.client('a');
    const first = a.take('compare');
    expect(fixture.ledger.grant(first)).toMatchObject({
      feature: 'compare',
      version: '2.0',
      count: 1,
      takes: { feature: 'studio', version: '1.0', count: 1 },
    });
    const second = a.take('merge');
    expect(fixture.pool('studio')).toMatchObject({ inUse: 1, suite: [compare, merge] });
    fixture.client('b').take('merge');
    expect(fixture.pool('studio')).toMatchObject({ inUse: 2 });
    expect(fixture.client('c').checkout('compare')).toMatchObject({
      kind: 'denied',
      denial: { code: 'NO_SEATS', count: 2, inUse: 2, rule: { where: 'features[studio].count' } },
    });
    a.checkin(first);
    expect(fixture.pool('studio')).toMatchObject({ inUse: 2 });
    a.checkin(second);
    expect(fixture.pool('studio')).toMatchObject({ inUse: 1 });
  });

  it('is used once the own seats of a feature are taken, in a version that suffices', () => {
    const fixture = new LedgerFixture([studio, { ...compare, version: '1.0', count: 1 }]);
    const a = fixture.client('a');
    expect(fixture.ledger.grant(a.take('compare'))).not.toHaveProperty('takes');
    expect(fixture.ledger.grant(a.take('compare'))).toMatchObject({ version: '2.0', takes: { feature: 'studio' } });
    expect(a.checkout('compare', { version: '2.1' })).toMatchObject({
      denial: { code: 'VERSION_NOT_LICENSED', versions: ['1.0', '2.0'] },
    });
  });

  it('serves several features of a checkout with one seat, and takes none if another feature is denied', () => {
    const fixture = new LedgerFixture([
      { ...studio, count: 1 },
      { name: 'build', count: 1 },
    ]);
    fixture.client('b').take('build');
    const a = fixture.client('a');
    const build = { feature: 'build', count: 1 };
    const before = fixture.ledger.hash();
    expect(
      fixture.ledger.forecast({ feature: 'compare', count: 1, user: 'a', host: 'a', more: [build] }),
    ).toMatchObject({
      granted: false,
      denial: { feature: 'build' },
    });
    expect(fixture.ledger.hash()).toBe(before);
    expect(a.checkout('compare', { more: [{ feature: 'merge', count: 1 }, build] })).toMatchObject({ kind: 'denied' });
    expect(fixture.pool('studio')).toMatchObject({ inUse: 0 });
    expect(a.checkout('compare', { more: [{ feature: 'merge', count: 1 }] })).toMatchObject({ kind: 'granted' });
    expect(fixture.pool('studio')).toMatchObject({ inUse: 1 });
  });

  it('ends only the grants of a feature that it no longer covers', async () => {
    const fixture = new LedgerFixture([studio]);
    const a = fixture.client('a');
    const [first, second] = [a.take('compare'), a.take('merge')];
    fixture.run({ kind: 'install', license: licenseText([{ ...studio, suite: [merge] }]), licenseHash: anyHash });
    expect(fixture.ledger.grant(first)).toMatchObject({ state: 'ending', ending: { reason: 'removed' } });
    expect(fixture.ledger.grant(second)).toMatchObject({ state: 'active' });
    expect(a.checkout('compare')).toMatchObject({ denial: { code: 'UNKNOWN_FEATURE' } });
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect([copy.hash(), copy.nextDeadlineMs()]).toEqual([fixture.ledger.hash(), fixture.ledger.nextDeadlineMs()]);
    expect([...copy.grants()]).toEqual([...fixture.ledger.grants()]);
  });
});

describe('tokens', () => {
  it('are charged per seat, at the price of the lowest sufficient version', () => {
    const fixture = new LedgerFixture([tokens]);
    const a = fixture.client('a');
    expect(fixture.ledger.grant(a.take('mesh', { count: 2 }))).toMatchObject({
      feature: 'mesh',
      version: '3.0',
      count: 2,
      takes: { feature: 'tokens', count: 6 },
    });
    expect(a.checkout('mesh', { version: '3.1' })).toMatchObject({
      denial: { code: 'NO_SEATS', count: 2, inUse: 2, holders: [{ count: 2 }] },
    });
    a.take('solve');
    expect(fixture.pool('tokens')).toMatchObject({ inUse: 10, free: 0 });
    expect(a.checkout('mesh', { count: 4 })).toMatchObject({ denial: { code: 'COUNT_TOO_HIGH', count: 3 } });
  });

  it('count as in use where too few are left for one more seat', () => {
    const fixture = new LedgerFixture([{ ...tokens, count: 3, overdraft: 2 }]);
    const a = fixture.client('a');
    a.take('mesh');
    expect(a.checkout('solve')).toMatchObject({ denial: { code: 'NO_SEATS', count: 0, overdraft: 1, inUse: 1 } });
  });

  it('are never spent twice by one checkout of several features', () => {
    const fixture = new LedgerFixture([{ ...tokens, count: 6 }]);
    const a = fixture.client('a');
    const solve = { feature: 'solve', count: 1 };
    expect(a.checkout('mesh', { more: [solve] })).toMatchObject({
      denial: { code: 'COUNT_TOO_HIGH', feature: 'solve' },
    });
    expect(fixture.pool('tokens')).toMatchObject({ inUse: 0 });
    a.take('mesh');
    expect(fixture.pool('tokens')).toMatchObject({ inUse: 3 });
  });

  it('give as many seats as they can pay for if the request accepts fewer', () => {
    const fixture = new LedgerFixture([tokens]);
    expect(fixture.ledger.grant(fixture.client('a').take('solve', { count: 3, countMin: 1 }))).toMatchObject({
      count: 2,
      takes: { count: 8 },
    });
  });

  it('can be borrowed, and are restored from a snapshot', async () => {
    const fixture = new LedgerFixture([{ ...tokens, borrow: { longestSeconds: 3600, countMax: 9 } }]);
    const a = fixture.client('a');
    expect(a.borrow('solve', { count: 2 })).toMatchObject({
      kind: 'borrowed',
      borrow: { feature: 'solve', count: 2, takes: { feature: 'tokens', count: 8 } },
    });
    expect(a.borrow('solve')).toMatchObject({ denial: { code: 'BORROW_LIMIT' } });
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect([...copy.grants()]).toEqual([...fixture.ledger.grants()]);
    expect(copy.pools()).toEqual(fixture.ledger.pools());
  });
});

describe('a queue of features that share a pool', () => {
  const assign = (fixture: LedgerFixture) => {
    const [entry] = fixture.ledger.assignable(() => true);
    if (entry === undefined) return undefined;
    const { id, session, pool } = entry;
    const epoch = fixture.ledger.session(session)!.epoch;
    return fixture.reply({ kind: 'assign', entry: id, epoch, ...(pool === undefined ? {} : { pool }) });
  };

  it('is served in order across features, and lets no small request pass a large one', () => {
    const fixture = new LedgerFixture([tokens]);
    const a = fixture.client('a');
    const held = [a.take('mesh'), a.take('mesh'), a.take('mesh')];
    expect(fixture.client('b').checkout('solve', { count: 2, waitMs: 9000 })).toMatchObject({ entry: { position: 1 } });
    expect(fixture.client('c').checkout('mesh', { waitMs: 9000 })).toMatchObject({ entry: { position: 2 } });
    // Four tokens are free: enough for c, but kept for b.
    a.checkin(held[0]!);
    expect(assign(fixture)).toBeUndefined();
    expect(fixture.client('d').checkout('mesh')).toMatchObject({ denial: { code: 'NO_SEATS' } });
    a.checkin(held[1]!);
    a.checkin(held[2]!);
    expect(assign(fixture)).toMatchObject({ grant: { feature: 'solve', takes: { count: 8 } } });
    expect(assign(fixture)).toBeUndefined();
  });

  it('gives no seat to a later checkout while it is kept for an earlier one', () => {
    const suite = { ...studio, count: 2, sharedBy: ['key' as const] };
    const fixture = new LedgerFixture([suite, { name: 'packs', count: 1, tokens: [{ ...merge, tokens: 1 }] }]);
    const a = fixture.client('a');
    const held = [a.take('compare'), a.take('compare'), a.take('merge')];
    fixture.client('b').checkout('compare', { count: 2, waitMs: 9000 });
    fixture.client('c').checkout('merge', { waitMs: 9000 });
    a.checkin(held[0]!);
    a.checkin(held[2]!);
    // One seat of the suite and one token are free: c has the token.
    expect(assign(fixture)).toMatchObject({ grant: { feature: 'merge', takes: { feature: 'packs' } } });
    a.checkin(held[1]!);
    expect(assign(fixture)).toMatchObject({ grant: { feature: 'compare', count: 2, takes: { feature: 'studio' } } });
  });
});

describe('a policy', () => {
  const groups = { groups: {}, hostGroups: {} };

  it('applies to a suite whatever its seats are used for, and to the feature', () => {
    const fixture = new LedgerFixture([tokens]);
    fixture.run({
      kind: 'policy',
      text: '',
      document: {
        ...groups,
        rules: [
          { line: 1, feature: 'tokens', kind: 'max', by: 'user', name: 'user-a', count: 7 },
          { line: 2, feature: 'tokens', kind: 'exclude', by: 'user', name: 'user-b' },
          { line: 3, feature: 'mesh', kind: 'max', by: 'user', name: 'user-a', count: 1 },
          { line: 4, feature: 'tokens', kind: 'idle', ms: 5000 },
          { line: 5, feature: 'mesh', kind: 'idle', ms: 9000 },
        ],
      },
    });
    const a = fixture.client('a');
    const mesh = a.take('mesh');
    expect(fixture.ledger.idleMsFor(mesh)).toBe(5000);
    const max = (line: number) => ({ denial: { code: 'MAX_REACHED', rule: { where: `line ${line}` } } });
    expect(a.checkout('mesh')).toMatchObject(max(3));
    a.take('solve');
    expect(a.checkout('solve')).toMatchObject(max(1));
    expect(fixture.client('b').checkout('mesh')).toMatchObject({
      denial: { code: 'EXCLUDED', rule: { where: 'line 2' } },
    });
    a.checkin(mesh);
    a.take('mesh');
  });

  it('counts seats taken for a feature through a former suite, and lets them end', () => {
    const fixture = new LedgerFixture([studio]);
    const a = fixture.client('a');
    const grant = a.take('merge');
    fixture.run({ kind: 'install', license: licenseText([{ name: 'studio', count: 2 }]), licenseHash: anyHash });
    const rules = [{ line: 1, feature: 'merge', kind: 'max', by: 'user', name: 'user-a', count: 1 }] as const;
    fixture.run({ kind: 'policy', text: '', document: { ...groups, rules } });
    fixture.run({ kind: 'settle', grants: [grant] });
    expect(fixture.ledger.grant(grant)).toBeUndefined();
    expect(fixture.pool('studio')).toMatchObject({ inUse: 0 });
  });

  it('is named in a denial if it excludes the client from the only pool that is large enough', () => {
    const fixture = new LedgerFixture([tokens, { name: 'solve', version: '1.0', count: 1 }]);
    const rules = [{ line: 3, feature: 'tokens', kind: 'max', by: 'user', name: '*', count: 4 }] as const;
    fixture.run({ kind: 'policy', text: '', document: { ...groups, rules } });
    const a = fixture.client('a');
    expect(a.checkout('solve', { count: 2 })).toMatchObject({
      denial: { code: 'MAX_REACHED', rule: { where: 'line 3' } },
    });
    a.take('solve');
    a.take('solve');
  });
});
