import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import { anyHash, LedgerFixture, secretHash, serverKeys, startMs } from '../testing/ledger-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const stepMs = 800 * dayMs;
const borrow = { longestSeconds: 86_400, countMax: 3 };
const features = [
  { name: 'cad', count: 3, sharedBy: ['user', 'host'], lingerSeconds: 1800, borrow },
  { name: 'one', count: 1 },
  { name: 'trip', count: 3, borrow: { ...borrow, returnsMax: 5, returnsPer: 'day' } },
  { name: 'render', count: 10, metered: 'day' },
  { name: 'own', count: 1, named: { changesMax: 2, per: 'month' } },
] as const;

/** Numbers whose names end with `Ms` but that are no license times. */
const others = /(lease|hold|linger|minimum|longest|margin|extension|ran|waited|shift)Ms$/i;
/** Dates that come from the license or a product. */
const licenseDates = /^(nextPoolChangeMs|pool\.(expiresAt|supportEnd)Ms|pool\.parts\..*|queued\.releasedAtMs)$/;

/** Makes records of every kind, and sets every date of the state. */
function useEverything(fixture: LedgerFixture): void {
  const untilMs = fixture.atMs + 8 * hourMs;
  const { records: signed, hash: head } = fixture.ledger.usage();
  fixture.run({ kind: 'sign', signed, head, key: serverKeys[0], signature: 'A' });
  fixture.run({ kind: 'recover' });
  fixture.run({ kind: 'opened' });
  fixture.run({ kind: 'admin', name: 'temp', right: { key: 'temp', role: 'viewer', untilMs } });
  const token = { token: anyHash, tokenUntilMs: startMs + hourMs };
  fixture.run({ kind: 'signIn', key: 'in', name: 'eve', subject: 'eve', role: 'viewer', untilMs, ...token });
  fixture.run({ kind: 'userAdd', users: [{ name: 'user-key', key: 'old' }], untilMs });
  fixture.run({ kind: 'userAdd', users: [{ name: 'user-key', key: 'new' }], untilMs, replace: true });
  fixture.run({ kind: 'notice', id: 'n', acknowledged: { cause: anyHash, by: serverKeys[0], note: '' } });
  fixture.run({ kind: 'name', feature: 'own', user: 'ann' });
  fixture.run({ kind: 'name', feature: 'own', free: 'ann', user: 'bob' });
  fixture.client('lapsing').borrow('trip', { untilMs: fixture.atMs + 1000 });
  fixture.step(11 * minuteMs, 'agreed');
  const [ann, bob] = [fixture.client('ann'), fixture.client('bob')];
  ann.checkin(ann.take('cad'));
  bob.checkin(bob.take('cad'));
  bob.borrow('cad');
  ann.take('one');
  ann.consume('render');
  fixture.client('denied').checkout('one');
  fixture.client('key').checkout('one', { waitMs: hourMs, credential: 'new' });
  const booking = { book: true, booking: secretHash('job'), more: [{ feature: 'cad', count: 1 }] };
  fixture.client('job').checkout('one', { waitMs: hourMs, ...booking });
}

/** The values of all numeric fields of the state that are named like a time, by their path. */
async function datesOf({ ledger }: LedgerFixture): Promise<Map<string, number[]>> {
  const state: LedgerState = await readSnapshot(ledger.snapshot());
  const dates = new Map<string, number[]>();
  const visit = (value: unknown, path: string): void => {
    if (typeof value === 'number' && path.endsWith('Ms') && !others.test(path) && !licenseDates.test(path))
      dates.set(path, [...(dates.get(path) ?? []), value]);
    if (value instanceof Map || Array.isArray(value)) for (const one of value.values()) visit(one, path);
    else if (typeof value === 'object' && value !== null && !('isLive' in value)) visitFields(value, `${path}.`);
  };
  const visitFields = (value: object, prefix: string): void => {
    for (const [field, one] of Object.entries(value)) visit(one, `${prefix}${field}`);
  };
  visitFields(state, '');
  visit(state.steps.all, 'steps');
  for (const [name, kind] of Object.entries(kinds))
    for (const record of state.table(kind).walk()) visitFields(record, `${name}.`);
  return dates;
}

const isWrong = (atMs: number): boolean => atMs > startMs + stepMs / 2;
const pathsWhere = (dates: Map<string, number[]>, is: (values: number[]) => boolean): string[] =>
  [...dates].filter(([, values]) => is(values)).map(([path]) => path);

describe('the dates after a reset', () => {
  it.each([
    ['a step', { at: startMs }],
    ['forming', { at: startMs + stepMs }],
  ])('are all out of the wrong year, if that came by %s', async (cause, open) => {
    const fixture = new LedgerFixture(features, open);
    if (cause === 'forming') fixture.atMs += stepMs;
    else fixture.step(stepMs, 'accepted');
    useEverything(fixture);
    // A new date fails here until `useEverything` sets it, and below until `correctDates` corrects it.
    // No meter is deleted in the wrong year.
    const unset = pathsWhere(await datesOf(fixture), (values) => !values.some(isWrong));
    expect(unset).toEqual(['steps.metersFromMs', ...(cause === 'forming' ? [] : ['formedAtMs'])]);
    const state = await readSnapshot(fixture.ledger.snapshot());
    expect(Object.entries(kinds).filter(([, kind]) => state.table(kind).size === 0)).toEqual([]);
    const before = fixture.ledger.summary();

    fixture.reset(stepMs);
    expect(pathsWhere(await datesOf(fixture), (values) => values.some(isWrong))).toEqual([]);
    // The lapsed borrow counts again.
    expect(fixture.ledger.summary()).toMatchObject({ grants: before.grants + 1, queued: before.queued });
  });

  it('are those of servers whose clock was right', async () => {
    const [right, wrong] = [new LedgerFixture(features), new LedgerFixture(features)];
    wrong.step(stepMs, 'accepted');
    for (const fixture of [right, wrong]) useEverything(fixture);
    wrong.reset(stepMs);
    const [expected, found] = [await datesOf(right), await datesOf(wrong)];
    // The real step of eleven minutes can't be told from the wrong one, so what preceded it counts as that much later.
    for (const [path, values] of expected) {
      // The lapsed borrow counts again, and changes of named seats are left to their meter.
      if (/^(steps|lapsedBorrow|pool\.names)\./.test(path)) continue;
      const offsets = values.map((atMs, at) => found.get(path)![at]! - atMs || 0);
      expect([path, offsets.filter((ms) => ms !== 0 && ms !== 11 * minuteMs)]).toEqual([path, []]);
    }
  });

  it('stay as they are if they were set before the step', async () => {
    const fixture = new LedgerFixture(features);
    useEverything(fixture);
    fixture.pass(1);
    const before = await datesOf(fixture);
    fixture.step(9 * hourMs, 'start');
    fixture.client('again').checkout('one');
    fixture.reset(9 * hourMs, { isUndo: true });
    const after = await datesOf(fixture);
    const changed = [...before].filter(([path, values]) => values.some((atMs) => !after.get(path)!.includes(atMs)));
    // Counts of repeated denials were recorded, and the usage record has gone on.
    expect(changed.map(([path]) => path).filter((path) => !/^(denied|usage)/.test(path))).toEqual([]);
  });
});

describe('deadlines that a reset moves before older ones', () => {
  const ends: Readonly<Record<string, (fixture: LedgerFixture, feature: string, forMs: number) => unknown>> = {
    'lingering seats': (fixture, feature) => {
      const client = fixture.client(feature);
      client.checkin(client.take(feature));
    },
    borrows: (fixture, feature, forMs) => fixture.client(feature).borrow(feature, { untilMs: fixture.atMs + forMs }),
    waits: (fixture, feature, waitMs) => {
      fixture.client(feature).take(feature);
      fixture.client(`next-${feature}`).checkout(feature, { waitMs });
    },
  };

  it.each(Object.entries(ends))('come first, for %s', async (_, begin) => {
    const fixture = new LedgerFixture([
      { name: 'long', count: 1, lingerSeconds: 3000, borrow },
      { name: 'short', count: 1, lingerSeconds: 60, borrow },
    ]);
    fixture.pass(1);
    begin(fixture, 'long', 50 * minuteMs);
    fixture.step(49.5 * minuteMs, 'agreed');
    begin(fixture, 'short', minuteMs);
    fixture.reset(49.5 * minuteMs);
    fixture.pass(2 * minuteMs);
    for (const feature of ['long', 'short']) fixture.client(`late-${feature}`).checkout(feature);
    await expectRestoredServersAgree(fixture);
  });
});

it('leaves administrators and keys without an expiry, and a ledger without a recovery, as they are', async () => {
  const fixture = new LedgerFixture(features);
  fixture.step(stepMs, 'accepted');
  fixture.run({ kind: 'admin', name: 'root', right: { key: 'root', role: 'viewer' } });
  fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'lasting' }] });
  fixture.reset(stepMs);
  const { administrators, personalKeys, recoveredAtMs } = await readSnapshot(fixture.ledger.snapshot());
  expect([administrators.get('root'), personalKeys.get('lasting')].map((one) => one!.untilMs)).toEqual([
    undefined,
    undefined,
  ]);
  expect(recoveredAtMs).toBe(0);
});

it('keeps the duration of an expiry through two resets', async () => {
  const fixture = new LedgerFixture(features);
  fixture.step(stepMs, 'accepted');
  const untilMs = fixture.atMs + hourMs;
  fixture.run({ kind: 'admin', name: 'temp', right: { key: 'temp', role: 'viewer', untilMs } });
  fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'key' }], untilMs });
  for (const byMs of [stepMs / 2, stepMs / 2]) fixture.reset(byMs);
  const { administrators, personalKeys } = await readSnapshot(fixture.ledger.snapshot());
  expect(administrators.get('temp')).toMatchObject({ untilMs: startMs + hourMs });
  expect(personalKeys.get('key')).toMatchObject({ sinceMs: startMs, untilMs: startMs + hourMs });
});

it.each(['lingers', 'is borrowed'])('tells a denied client the corrected end of a seat that %s', (state) => {
  const earliestAfter = (wrongMs: number) => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 1, lingerSeconds: 600, borrow }]);
    fixture.step(wrongMs, 'accepted');
    const ann = fixture.client('ann');
    if (state === 'lingers') ann.checkin(ann.take('cad'));
    else ann.borrow('cad');
    if (wrongMs > 0) fixture.reset(wrongMs);
    const reply = fixture.client('bob').checkout('cad');
    return reply.kind === 'denied' && 'earliestMs' in reply.denial ? reply.denial.earliestMs : undefined;
  };
  expect(earliestAfter(0)).toBeGreaterThan(startMs);
  expect(earliestAfter(stepMs)).toBe(earliestAfter(0));
});

it('ends a short borrow of the wrong time before a longer one that was made earlier', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2, borrow }]);
  fixture.client('long').borrow('cad', { untilMs: fixture.atMs + 9 * hourMs });
  fixture.step(stepMs, 'start');
  fixture.client('short').borrow('cad');
  fixture.reset(stepMs, { isUndo: true });
  fixture.pass(2 * hourMs);
  expect([...fixture.ledger.grants()]).toMatchObject([{ user: 'user-long' }]);
});

it('corrects the deferred lingering of a feature that is no longer licensed as a restored server does', async () => {
  const fixture = new LedgerFixture(features.slice(0, 2));
  fixture.step(stepMs, 'accepted');
  const ann = fixture.client('ann');
  ann.checkin(ann.take('cad'));
  ann.borrow('cad');
  fixture.install(features.slice(1, 2));
  fixture.reset(stepMs);
  await expectRestoredServersAgree(fixture);
});

it('allows changes of named seats again in the month after those of a wrong year', () => {
  const fixture = new LedgerFixture(features.slice(-1));
  const reassign = (free: string, user: string) => fixture.reply({ kind: 'name', feature: 'own', free, user }).kind;
  fixture.run({ kind: 'name', feature: 'own', user: 'ann' });
  fixture.step(stepMs, 'accepted');
  expect([reassign('ann', 'bob'), reassign('bob', 'cem')]).toEqual(['ok', 'ok']);
  fixture.reset(stepMs);
  expect(reassign('cem', 'dee')).toBe('rejected');
  fixture.pass(31 * dayMs);
  expect(reassign('cem', 'dee')).toBe('ok');
});

describe('the expiry of a role after a reset', () => {
  const issuedMs = Date.UTC(2026, 0, 1);
  const right = { key: 'key', role: 'viewer' } as const;

  it('goes back with the step, although it has passed either way', () => {
    const fixture = new LedgerFixture(features);
    fixture.step(dayMs, 'accepted');
    fixture.run({ kind: 'admin', name: 'ann', right: { ...right, untilMs: fixture.atMs + hourMs } });
    fixture.pass(2 * dayMs);
    fixture.reset(dayMs);
    expect(fixture.ledger.administrators()).toMatchObject([{ untilMs: startMs + hourMs }]);
  });

  it.each([
    ['stays if it has passed at the real time', dayMs, startMs, startMs],
    ['goes back if it can have been set in the wrong time', stepMs, issuedMs + stepMs, issuedMs],
  ])('%s, if it was set under ledger version 15', (_, byMs, untilMs, correctedMs) => {
    const fixture = new LedgerFixture(features, { ledgerVersion: 15 });
    fixture.run({ kind: 'admin', name: 'ann', right: { ...right, untilMs } });
    fixture.pass(byMs);
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    fixture.reset(byMs);
    expect(fixture.ledger.administrators()).toMatchObject([{ untilMs: correctedMs }]);
  });

  it('does not return once the role is permanent', () => {
    const fixture = new LedgerFixture(features);
    fixture.step(dayMs, 'accepted');
    fixture.run({ kind: 'admin', name: 'ann', right: { ...right, untilMs: fixture.atMs + hourMs } });
    fixture.run({ kind: 'admin', name: 'ann', right });
    fixture.reset(dayMs);
    expect(fixture.ledger.administratorBy('key')).toEqual({ name: 'ann', ...right });
  });
});
