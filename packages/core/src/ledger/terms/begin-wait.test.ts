import { describe, expect, it } from 'vitest';
import { parseLicense } from '../../license/parse-license.ts';
import { frozenWaitVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { describeOpeningTimes } from '../queries/opening-text.ts';
import {
  anyHash,
  defaultHoldMs,
  LedgerFixture,
  licenseText,
  serverKeys,
  type TestFeature,
  testSettings,
} from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

const hourHoldMs = 3_637_000;
const borrow = { longestSeconds: 86_400, countMax: 2 };
const quick = { name: 'quick', count: 2, borrow };
const slow = { name: 'slow', count: 2, leaseSeconds: 3_600, borrow };
const suiteOf = (...names: string[]) => names.map((name) => ({ name, version: '1.0' }));
const closed = (leftMs: number) => ({ kind: 'denied', denial: { code: 'NOT_OPEN_YET', leftMs } });
const granted = { kind: 'granted' };

function recovered(features: readonly TestFeature[], waitedMs = 0): LedgerFixture {
  const fixture = new LedgerFixture(features);
  fixture.run({ kind: 'recover' });
  fixture.run({ kind: 'waited', totalMs: waitedMs });
  return fixture;
}

describe('the wait after a recovery', () => {
  it('ends for each feature after its own hold', () => {
    const meter = { name: 'pages', count: 9, metered: 'day' } as const;
    const fixture = recovered([quick, slow, meter], defaultHoldMs - 1);
    const ada = fixture.client('ada');
    const ask = (name: string) => [ada.checkout(name), ada.borrow(name)];
    expect([...ask('quick'), ada.consume('pages')]).toMatchObject([closed(1), closed(1), closed(1)]);
    fixture.run({ kind: 'waited', totalMs: defaultHoldMs });
    expect([...ask('quick'), ada.consume('pages')]).toMatchObject([
      granted,
      { kind: 'borrowed' },
      { kind: 'consumed' },
    ]);
    const left = closed(hourHoldMs - defaultHoldMs);
    expect(ask('slow')).toMatchObject([left, left]);
  });

  it.for<[string, TestFeature]>([
    ['version', { ...slow, name: 'quick', version: '2.0' }],
    ['suite', { ...slow, suite: suiteOf('quick') }],
    ['token pool', { ...slow, tokens: [{ name: 'quick', version: '1.0', tokens: 1 }] }],
  ])('covers another %s that could serve the feature', ([, other]) => {
    expect(recovered([quick, other]).client('ada').checkout('quick')).toMatchObject(closed(hourHoldMs));
  });

  it('includes the lease extension, and keeps it when that ends', () => {
    const fixture = new LedgerFixture([quick, slow]);
    fixture.run({ kind: 'extendLeases', byMs: 100_000 });
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'extendLeases', byMs: 0 });
    expect(fixture.client('ada').checkout('quick')).toMatchObject(closed(defaultHoldMs + 101_000));
  });

  it('is shortened by no reload, second recovery, leap of license time or older `waited`', () => {
    const fixture = recovered([quick, slow], 600_000);
    fixture.install([quick, { ...slow, leaseSeconds: 10 }, { name: 'added', count: 1 }]);
    fixture.run({ kind: 'waited', totalMs: 1 });
    fixture.atMs += 2 * hourHoldMs;
    const ask = (user: string) => ['slow', 'added'].map((name) => fixture.client(`${user}-${name}`).checkout(name));
    const left = closed(hourHoldMs - 600_000);
    expect(ask('ada')).toMatchObject([left, left]);
    fixture.run({ kind: 'recover' });
    expect(ask('cy')).toMatchObject([left, left]);
    expect(fixture.client('bob').checkout('quick')).toMatchObject(closed(defaultHoldMs));
  });

  it("lasts at least the default lease's hold on hosted seats", () => {
    const fixture = new LedgerFixture([{ ...quick, leaseSeconds: 10 }]);
    fixture.run({ kind: 'recover', isHosted: true });
    expect(fixture.client('ada').checkout('quick')).toMatchObject(closed(defaultHoldMs));
  });

  it('covers the license that is replaced just before the recovery', () => {
    const fixture = new LedgerFixture([slow]);
    const license = licenseText([{ ...slow, leaseSeconds: 10 }]);
    fixture.run({ kind: 'install', license, licenseHash: anyHash, precedesRecovery: true });
    fixture.run({ kind: 'recover' });
    expect(fixture.client('ada').checkout('slow')).toMatchObject(closed(hourHoldMs));
  });

  it('keeps an open feature out of a closed suite that a reload has added it to', () => {
    const fixture = recovered([quick, slow], defaultHoldMs);
    const [ada, bob] = [fixture.client('ada'), fixture.client('bob')];
    ada.take('quick', { count: 2 });
    const queued = bob.checkout('quick', { waitMs: 86_400_000 });
    if (queued.kind !== 'queued') throw new Error('expected a queue entry');
    fixture.install([quick, { ...slow, suite: suiteOf('quick') }]);
    const left = closed(hourHoldMs - defaultHoldMs);
    const pastQueue = { pastQueue: true };
    expect([ada.checkout('quick', pastQueue), ada.borrow('quick', pastQueue)]).toMatchObject([left, left]);
    expect(fixture.ledger.closedForMs('quick', defaultHoldMs)).toBe(hourHoldMs - defaultHoldMs);
    const assign = { kind: 'assign', entry: queued.entry.id, epoch: bob.epoch } as const;
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    expect(fixture.reply(assign)).toMatchObject({ kind: 'rejected' });
    fixture.run({ kind: 'opened' });
    expect(fixture.reply(assign)).toMatchObject(granted);
  });

  it('lets an open feature pass a queued checkout that is still closed', () => {
    const suite = { name: 'suite', count: 1, suite: suiteOf('slow', 'draw') };
    const fixture = new LedgerFixture([slow, suite]);
    const ada = fixture.client('ada');
    ada.take('slow', { count: 2 });
    const ofSuite = ada.take('draw');
    expect(fixture.client('bob').checkout('slow', { waitMs: 86_400_000 })).toMatchObject({ kind: 'queued' });
    fixture.run({ kind: 'recover' });
    ada.checkin(ofSuite);
    fixture.run({ kind: 'waited', totalMs: defaultHoldMs });
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    expect(fixture.client('cy').checkout('draw')).toMatchObject(granted);
  });

  it('queues an open feature behind the checkouts that wait for its closed suite', () => {
    const fixture = new LedgerFixture([quick, slow]);
    const ada = fixture.client('ada');
    ada.take('quick', { count: 2 });
    ada.take('slow');
    fixture.client('bob').checkout('slow', { count: 2, waitMs: 86_400_000 });
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'waited', totalMs: defaultHoldMs });
    fixture.install([quick, { ...slow, suite: suiteOf('quick') }]);
    expect(fixture.client('cy').checkout('quick', { waitMs: 86_400_000 })).toMatchObject({ kind: 'queued' });
  });

  it('ignores a repeated `waited`', () => {
    expect(recovered([quick], 1_000).run({ kind: 'waited', totalMs: 1_000 }).events).toEqual([]);
  });

  it('is part of the hash and of a snapshot', async () => {
    const fixture = recovered([quick, slow], defaultHoldMs);
    expect(fixture.ledger.hash()).not.toBe(recovered([quick, slow], defaultHoldMs - 1).ledger.hash());
    const restored = createLedger({ verifyLicense: () => {} });
    await restored.restore(fixture.ledger.snapshot());
    expect(restored.openingWait()).toEqual(fixture.ledger.openingWait());
    expect(restored.hash()).toBe(fixture.ledger.hash());
  });
});

it("after forming, no feature opens before the default lease's hold, and a reload shortens nothing", () => {
  const fixture = new LedgerFixture([{ ...quick, leaseSeconds: 10 }, slow], { isNew: false });
  fixture.install([quick, { ...slow, leaseSeconds: 10 }]);
  const answers = ['quick', 'slow'].map((name) => fixture.client(name).checkout(name));
  expect(answers).toMatchObject([closed(defaultHoldMs), closed(hourHoldMs)]);
});

it('keeps a single wait before its ledger version, and freezes that when the version rises', () => {
  const fixture = new LedgerFixture([quick, slow], { ledgerVersion: frozenWaitVersion - 1 });
  fixture.run({ kind: 'recover' });
  expect(fixture.reply({ kind: 'waited', totalMs: 1 })).toMatchObject({ code: 'BAD_COMMAND' });
  expect(fixture.client('ada').checkout('quick')).toMatchObject(closed(hourHoldMs));
  fixture.run({ kind: 'raiseVersion', ledgerVersion: frozenWaitVersion });
  fixture.install([quick]);
  expect(fixture.client('bob').checkout('quick')).toMatchObject(closed(hourHoldMs));
});

it('hashes a single wait as 0.9.0 does, so that the servers agree during an upgrade', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion: frozenWaitVersion - 1 });
  fixture.run({ kind: 'recover' });
  expect(fixture.ledger.hash()).toBe('d381e8b9546aa7162f4c41aa32c27b21');
});

it('neither begins with an installation nor is frozen before its ledger version', () => {
  const fixture = new LedgerFixture([quick], { ledgerVersion: frozenWaitVersion - 2 });
  fixture.run({ kind: 'install', license: licenseText([slow]), licenseHash: anyHash, precedesRecovery: true });
  expect(fixture.client('ada').checkout('slow')).toMatchObject(granted);
  fixture.run({ kind: 'recover' });
  fixture.run({ kind: 'raiseVersion', ledgerVersion: frozenWaitVersion - 1 });
  expect(fixture.ledger.openingWait()).toBeUndefined();
});

it('says that only a shorter longest lease would shorten a single wait', () => {
  const shortens = (ledgerVersion: number, leaseSeconds: number): boolean => {
    const { ledger } = new LedgerFixture([quick, slow], { ledgerVersion });
    return ledger.shortensSingleWait(parseLicense(licenseText([quick, { ...slow, leaseSeconds }])));
  };
  expect([3_599, 3_600, 3_601].map((seconds) => shortens(frozenWaitVersion - 1, seconds))).toEqual([
    true,
    false,
    false,
  ]);
  expect(shortens(frozenWaitVersion, 3_599)).toBe(false);
});

describe('a license shortens the next wait', () => {
  const shortens = ({ ledger }: LedgerFixture, ...features: TestFeature[]): boolean =>
    ledger.shortensNextWait(parseLicense(licenseText(features)));
  const leased = (feature: TestFeature, leaseSeconds: number): TestFeature => ({ ...feature, leaseSeconds });

  it.each<[string, boolean, TestFeature[]]>([
    ['with other counts and a longer lease', false, [{ ...quick, count: 1 }, leased(slow, 3_601)]],
    ['with a shorter lease that is not the longest', true, [leased(quick, 59), slow]],
    ['with a shorter lease for a new version only', false, [quick, slow, { ...leased(slow, 10), version: '2.0' }]],
    ['without a feature whose lease another one has', false, [leased(quick, 3_600)]],
    ['without the feature that has the longest lease', true, [quick]],
  ])('%s: %s', (_, expected, features) => {
    expect(shortens(new LedgerFixture([quick, slow]), ...features)).toBe(expected);
  });

  it('if it takes a feature off the default lease, which was longer under the earlier settings', () => {
    const fixture = new LedgerFixture([quick]);
    expect(shortens(fixture, leased({ name: 'other', count: 1 }, 10))).toBe(false);
    fixture.run({ kind: 'configure', settings: { ...fixture.ledger.summary().settings!, leaseMs: 30_000 } });
    expect([shortens(fixture, leased(quick, 30)), shortens(fixture, quick)]).toEqual([true, false]);
  });
});

describe('the opening times', () => {
  it('are the same before a recovery as after it', () => {
    const fixture = new LedgerFixture([quick, slow, { name: 'merge', count: 1 }]);
    const previewed = fixture.ledger.openingTimesAfterRecovery();
    fixture.run({ kind: 'recover' });
    expect(fixture.ledger.openingTimes(0)).toEqual(previewed);
    expect(describeOpeningTimes(previewed)).toEqual(['in 62 s: merge, quick', 'in 61 min: all other features']);
    expect(describeOpeningTimes(fixture.ledger.openingTimes(defaultHoldMs))[0]).toBe('now: merge, quick');
  });

  it('are the longest for a feature that the license lacks', () => {
    expect(recovered([quick, slow], 1_000).ledger.closedForMs('unknown', 1_000)).toBe(hourHoldMs - 1_000);
  });

  it('are those of a feature itself if a reload moves it to a suite that opens earlier', () => {
    const fixture = recovered([quick, slow]);
    fixture.install([{ ...quick, suite: suiteOf('slow') }]);
    expect(fixture.ledger.closedForMs('slow', 0)).toBe(hourHoldMs);
  });

  it('are those of the first suite that opens if an open feature was denied', () => {
    const medium = { name: 'medium', count: 1, leaseSeconds: 600 };
    const fixture = recovered([quick, medium, slow], defaultHoldMs);
    fixture.install([quick, ...[medium, slow].map((suite) => ({ ...suite, suite: suiteOf('quick') }))]);
    const { ledger } = fixture;
    expect(ledger.closedForMs('quick', defaultHoldMs)).toBe(ledger.closedForMs('medium', defaultHoldMs));
  });

  it('are exact up to the limits of their text', () => {
    const features = [...'abcdefghij'];
    const earlier = Array.from({ length: 8 }, () => ({ inMs: 120_000, features }));
    expect(describeOpeningTimes({ earlier, othersInMs: 7_200_000 }).slice(-2)).toEqual([
      `in 120 s: ${features.join(', ')}`,
      'in 120 min: all other features',
    ]);
  });

  it('stay short for a large license', () => {
    const many = Array.from({ length: 300 }, (_, at) => ({ name: `f${at}`, count: 1, leaseSeconds: 10 + (at % 20) }));
    const { ledger } = new LedgerFixture([...many, { ...slow, leaseSeconds: 86_400 }]);
    const lines = describeOpeningTimes(ledger.openingTimesAfterRecovery());
    expect(lines).toHaveLength(9);
    expect(lines[0]).toMatch(/^in 12 s: f0, .* and 5 more$/);
    expect(lines[8]).toBe('in 24 h 15 min at the latest: all other features');
  });
});

describe('the length of a wait', () => {
  const halfHourly = { ...testSettings, leaseMs: 1_800_000 };

  it('covers a lease extension once if the rival has the same one', () => {
    const fixture = new LedgerFixture([quick]);
    const rival = { instance: 'other', servers: [...serverKeys], leaseExtensionMs: 10_000, waitMsMin: 0 };
    fixture.run({ kind: 'extendLeases', byMs: 10_000 });
    fixture.run({ kind: 'yield', on: true, rival });
    fixture.run({ kind: 'recover', endsYielding: true });
    expect(fixture.ledger.closedForMs('quick', 0)).toBe(defaultHoldMs + 10_100);
  });

  it('is what was left of an earlier wait for longer leases', () => {
    const fixture = recovered([slow], 600_000);
    fixture.install([quick]);
    fixture.run({ kind: 'recover' });
    expect(fixture.ledger.openingTimes(0).othersInMs).toBe(hourHoldMs - 600_000);
  });

  it('covers the lease extension and its drift when it is prolonged', () => {
    const fixture = new LedgerFixture([quick, { ...slow, leaseSeconds: 600 }]);
    fixture.run({ kind: 'extendLeases', byMs: 100_000 });
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'prolongWait', settings: { ...halfHourly, drift: 0.5 } });
    expect(fixture.ledger.openingTimes(0)).toEqual({
      earlier: [{ inMs: 1.5 * 700_000 + 1000, features: ['slow'] }],
      othersInMs: 1.5 * 1_900_000 + 1000,
    });
  });

  it('is the longest for a dropped feature when it is prolonged, although checkouts still wait for that feature', () => {
    const fixture = new LedgerFixture([quick, { name: 'dropped', count: 1 }]);
    for (const name of ['ann', 'bob']) fixture.client(name).checkout('dropped', { waitMs: 1000 });
    lowerLimits({ endsPerCommandMax: 0 });
    fixture.install([quick]);
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'prolongWait', settings: halfHourly });
    expect(fixture.ledger.summary().queued).toBe(1);
    fixture.install([quick, { name: 'dropped', count: 1 }]);
    expect(fixture.ledger.openingTimes(0).earlier).toEqual([]);
  });
});
