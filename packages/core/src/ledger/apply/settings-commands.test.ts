import { expect, it } from 'vitest';
import { changedSettingsVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { defaultHoldMs, LedgerFixture, testSettings } from '../testing/ledger-fixture.ts';

const hourly = { ...testSettings, leaseMs: 3_600_000 };
const hourHoldMs = 3_637_000;
const features = [
  { name: 'cad', count: 2 },
  { name: 'quick', count: 1, leaseSeconds: 10 },
];
const quickOnly = [{ inMs: 11_100, features: ['quick'] }];

/** A ledger whose lease was shortened from an hour while Ann holds a seat. */
function shortened() {
  const fixture = new LedgerFixture(features, { settings: hourly });
  const ann = fixture.client('ann');
  const grant = ann.take('cad');
  fixture.run({ kind: 'configure', settings: testSettings });
  return { fixture, ann, grant };
}

it('gives new grants the new lease, and leaves earlier grants their hold', () => {
  const { fixture, ann, grant } = shortened();
  expect(fixture.client('bob').checkout('cad')).toMatchObject({ grant: { leaseMs: 60_000, holdMs: defaultHoldMs } });
  fixture.run({ kind: 'reclaim', session: ann.session, silentMs: hourHoldMs - 1 });
  expect(fixture.ledger.grant(grant)).toMatchObject({ leaseMs: hourly.leaseMs, holdMs: hourHoldMs });
});

it('leaves an earlier grant its extended hold when the drift is lowered', () => {
  const fixture = new LedgerFixture(features, { settings: { ...testSettings, drift: 0.2 } });
  const ann = fixture.client('ann');
  const grant = ann.take('cad');
  fixture.run({ kind: 'extendLeases', byMs: 60_000 });
  const holdMs = fixture.ledger.session(ann.session)!.holdMsMax;
  fixture.run({ kind: 'configure', settings: testSettings });
  fixture.run({ kind: 'reclaim', session: ann.session, silentMs: holdMs - 1 });
  expect(fixture.ledger.grant(grant)).toBeDefined();
});

it('covers the earlier lease in waits until its last grant has ended and the settings are retired', () => {
  const { fixture, ann, grant } = shortened();
  const { ledger } = fixture;
  fixture.run({ kind: 'configure', settings: { ...testSettings, leaseMs: 30_000 } });
  fixture.run({ kind: 'retireSettings' });
  ann.checkin(grant);
  expect(ledger.openingTimesAfterRecovery()).toEqual({ earlier: quickOnly, othersInMs: hourHoldMs });
  fixture.run({ kind: 'retireSettings' });
  expect(ledger.longestHoldMs()).toBe(31_300);
});

it('keeps the earlier settings while it yields, since the other instance may have them', () => {
  const { fixture, ann, grant } = shortened();
  ann.checkin(grant);
  fixture.run({ kind: 'yield', on: true });
  fixture.run({ kind: 'retireSettings' });
  expect(fixture.ledger.longestHoldMs()).toBe(hourHoldMs);
});

it('restores the earlier settings from a snapshot', async () => {
  const { ledger } = shortened().fixture;
  const restored = createLedger({ verifyLicense: () => undefined });
  await restored.restore(ledger.snapshot());
  expect([restored.hash(), restored.longestHoldMs()]).toEqual([ledger.hash(), hourHoldMs]);
});

it('prolongs a wait as previewed, and never shortens it', () => {
  const fixture = new LedgerFixture(features);
  const { ledger } = fixture;
  const previewed = ledger.openingTimesAfterRecovery({ leaseMs: hourly.leaseMs });
  fixture.run({ kind: 'recover' });
  expect(ledger.waitShortfallMs(hourly)).toBe(hourHoldMs - defaultHoldMs);
  for (const settings of [hourly, testSettings]) fixture.run({ kind: 'prolongWait', settings });
  expect(ledger.openingTimes(0)).toEqual({ earlier: quickOnly, othersInMs: hourHoldMs });
  expect(ledger.openingTimes(0)).toEqual(previewed);
});

it.each(['configure', 'prolongWait'] as const)('refuses `%s` at an earlier ledger version', (kind) => {
  const fixture = new LedgerFixture(features, { ledgerVersion: changedSettingsVersion - 1 });
  expect(fixture.reply({ kind, settings: hourly })).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
});

it('changes the margin of borrows, and returns to the default without one', () => {
  const fixture = new LedgerFixture(features);
  for (const settings of [{ ...testSettings, borrowMarginMs: 5_000 }, testSettings]) {
    fixture.run({ kind: 'configure', settings });
    expect(fixture.ledger.summary().settings).toStrictEqual(settings);
  }
});

it('counts the lease extension once in the shortest hold of the earlier settings', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  fixture.run({ kind: 'extendLeases', byMs: 100_000 });
  fixture.run({ kind: 'configure', settings: hourly });
  expect(fixture.ledger.shortestHoldMs()).toBe(defaultHoldMs + 101_000);
});

it('can retire the earlier settings once only grants and queue entries with the new hold are left', () => {
  const fixture = new LedgerFixture(features, { settings: hourly });
  const { ledger } = fixture;
  expect(ledger.canRetireSettings()).toBe(false);
  const [ann, bob] = [fixture.client('ann'), fixture.client('bob')];
  ann.take('cad', { count: 2 });
  bob.checkout('cad', { count: 2, waitMs: 60_000 });
  fixture.run({ kind: 'configure', settings: testSettings });
  fixture.client('cem').take('quick');
  fixture.client('dee').checkout('cad', { waitMs: 60_000 });
  ann.goodbye();
  expect(ledger.canRetireSettings()).toBe(false);
  bob.goodbye();
  expect(ledger.canRetireSettings()).toBe(true);
});

it('keeps the earlier settings while a grant of a removed feature is held', () => {
  const fixture = new LedgerFixture(features, { settings: hourly });
  fixture.client('ann').take('cad');
  fixture.install(features.slice(1));
  fixture.run({ kind: 'configure', settings: testSettings });
  expect(fixture.ledger.canRetireSettings()).toBe(false);
});

it('adds the lease extension to the longest hold under the earlier settings', () => {
  const { fixture } = shortened();
  fixture.run({ kind: 'extendLeases', byMs: 100_000 });
  expect(fixture.ledger.longestHoldMs()).toBe(hourHoldMs + 101_000);
});

it('has the earlier settings in its snapshot and in its hash', async () => {
  const { ledger } = shortened().fixture;
  const state = await readSnapshot(ledger.snapshot());
  expect(state.earlierSettings?.longest).toMatchObject(hourly);
  state.earlierSettings = undefined;
  expect(state.hash()).not.toBe(ledger.hash());
});
