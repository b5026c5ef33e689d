import { describe, expect, it } from 'vitest';
import type { UserAddCommand } from '../commands/commands.ts';
import { personalKeysVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture, secretHash, sessionId, startMs } from '../testing/ledger-fixture.ts';

const features = [
  { name: 'cad', count: 1 },
  { name: 'view', count: 9, borrow: { longestSeconds: 7200, countMax: 9 } },
  { name: 'named', count: 2, named: { changesMax: 0, per: 'month' } },
  { name: 'units', count: 9, metered: 'once' },
] as const;
const asAnn = { credential: 'ann-1' };
const asAnybody = { credential: licenseKeyCredential };
const expiryMs = startMs + 5000;
const emptyPolicy = { groups: {}, hostGroups: {}, rules: [] };

const denied = (code: string) => ({ kind: 'denied', denial: { code } });

function add(fixture: LedgerFixture, name: string, key: string, more: Partial<UserAddCommand> = {}) {
  return fixture.reply({ kind: 'userAdd', users: [{ name, key }], ...more });
}

/** Ann claims to be Ben. She holds `view`, and her request 2 waits for `cad`. */
function annWaits() {
  const fixture = new LedgerFixture(features);
  add(fixture, 'ann', 'ann-1', { untilMs: expiryMs });
  fixture.client('cem').take('cad', asAnybody);
  const ann = fixture.client('ann', { user: 'ben' });
  const grant = ann.take('view', asAnn);
  ann.checkout('cad', { ...asAnn, waitMs: 60_000 });
  return { fixture, ledger: fixture.ledger, ann, grant, waited: () => ann.checkout('cad', {}, 2) };
}

describe('a personal key', () => {
  it('decides the name in grants, borrows, named seats, policies and the usage record', () => {
    const { fixture, ledger, ann } = annWaits();
    ann.take('named', asAnn);
    ann.borrow('view', asAnn);
    expect(Object.fromEntries(ledger.holdingsOfUsers(['ann', 'ben']))).toMatchObject({
      ann: { seats: 3, borrows: [{ user: 'ann' }], namedSeats: [{ user: 'ann' }] },
      ben: { seats: 0 },
    });
    const rules = [{ line: 1, feature: 'view', kind: 'exclude', by: 'user', name: 'ann' }] as const;
    fixture.run({ kind: 'policy', text: '', document: { ...emptyPolicy, rules } });
    expect(fixture.run(ann.checkoutCommand('view', asAnn)).events).toMatchObject([{ code: 'EXCLUDED', user: 'ann' }]);
    const forecast = ledger.forecast({ feature: 'view', count: 1, user: 'ben', host: 'h', ...asAnn });
    expect(forecast).toMatchObject({ denial: { code: 'EXCLUDED' } });
  });

  it('leaves only the grants of the license key active when it is removed', () => {
    const { fixture, ledger } = annWaits();
    const id = fixture.client('laptop', { user: 'ann' }).take('view', asAnybody);
    fixture.run({ kind: 'userRemove', names: ['ann'] });
    expect(ledger.holdingsOfUsers(['ann']).get('ann')).toMatchObject({ seats: 2, activeGrants: [{ id }] });
  });

  it('gets nothing in a session that began under another name', () => {
    const { fixture } = annWaits();
    const ben = fixture.client('ben');
    const grant = ben.take('view', asAnybody);
    const { reply, events } = fixture.run(ben.checkoutCommand('view', asAnn));
    expect(reply).toMatchObject(denied('KEY_OTHER_USER'));
    expect(events).toMatchObject([{ kind: 'denied', user: 'ann' }]);
    expect(ben.checkin(grant).kind).toBe('done');
  });

  it.each(['KEY_EXPIRED', 'KEY_REPLACED'])('is denied %s, also in the queue, while its seats go on', (code) => {
    const { fixture, ledger, ann, waited } = annWaits();
    const consumption = sessionId('used');
    ann.consume('units', { ...asAnn, consumption });
    expect(ledger.nextDeadlineMs()).toBe(expiryMs);
    if (code === 'KEY_EXPIRED') fixture.atMs = expiryMs;
    else add(fixture, 'ann', 'ann-2', { replace: true });
    expect([waited(), ann.checkout('view', asAnn)]).toMatchObject([denied(code), denied(code)]);
    expect([...ledger.endingGrants()]).toEqual([]);
    expect(fixture.client('again').consume('units', { ...asAnn, consumption }).kind).toBe('consumed');
  });

  it('is shared by the names that the policy treats as equal', () => {
    const { fixture, ledger } = annWaits();
    add(fixture, 'ANN', 'earlier');
    fixture.run({ kind: 'policy', text: '', document: { ...emptyPolicy, ignoreCase: true, domains: ['site'] } });
    add(fixture, 'SITE\\Ann', 'skipped');
    add(fixture, 'Ann', 'ann-2', { replace: true });
    expect(ledger.personalKeys().map(({ name, key }) => `${name} ${key}`)).toEqual(['ANN earlier', 'ann ann-2']);
    fixture.run({ kind: 'userRemove', names: ['ann@site'] });
    expect(ledger.personalKeys().map(({ name }) => name)).toEqual(['ANN']);
    fixture.run({ kind: 'userRemove', names: ['Ann'] });
    expect(ledger.personalKeys()).toEqual([]);
  });
});

describe('the removal of a name', () => {
  it('denies its queued checkouts and ends its grants, but not those of the license key', () => {
    const { fixture, ledger, grant, waited } = annWaits();
    fixture.client('other', { user: 'ann' }).take('view', asAnybody);
    const { lines } = fixture.run({ kind: 'userRemove', names: ['ann', 'ann', 'nobody'] });
    expect(lines.map(({ line }) => JSON.parse(line))).toMatchObject([
      { kind: 'personalKey', change: 'removed', user: 'ann' },
      { kind: 'unqueued', code: 'KEY_REMOVED' },
      { kind: 'ending', grant, reason: 'removed' },
    ]);
    expect(waited()).toMatchObject(denied('KEY_REMOVED'));
    expect(ledger.summary().queued).toBe(0);
  });

  it('ends all keys that the name has had permanently, while checkins and returns work', () => {
    const { fixture, ledger, ann, grant } = annWaits();
    const borrow = sessionId('trip');
    ann.borrow('view', { ...asAnn, borrow });
    add(fixture, 'ann', 'ann-2', { replace: true });
    fixture.run({ kind: 'userRemove', names: ['ann'] });
    expect([...ledger.endingGrants()]).toMatchObject([{ id: grant }]);
    expect(add(fixture, 'ann', 'ann-2')).toMatchObject({ code: 'KEY_IN_USE' });
    add(fixture, 'ann', 'ann-3');
    for (const credential of ['ann-1', 'ann-2', 'invented']) {
      expect(ann.checkout('view', { credential })).toMatchObject(denied('KEY_REMOVED'));
      expect(ann.borrow('view', { credential })).toMatchObject(denied('KEY_REMOVED'));
      expect(ann.consume('units', { credential })).toMatchObject(denied('KEY_REMOVED'));
    }
    ann.checkin(grant);
    expect(fixture.pool('view')?.inUse).toBe(1);
    fixture.run({ kind: 'return', borrow });
    expect(fixture.pool('view')?.inUse).toBe(0);
    expect(ann.checkout('view', { credential: 'ann-3' }).kind).toBe('granted');
  });
});

it('denies the license key while personal keys are required, and lets its seats go on', () => {
  const { fixture, ledger, ann } = annWaits();
  const booking = { book: true, booking: secretHash('job'), waitMs: 9000, more: [{ feature: 'view', count: 1 }] };
  ann.checkout('cad', { ...asAnn, ...booking });
  const ben = fixture.client('ben');
  ben.checkout('cad', { ...asAnybody, waitMs: 9000 });
  fixture.run({ kind: 'userRequire', on: true });
  expect(ben.checkout('cad', {}, 1)).toMatchObject(denied('KEY_REQUIRED'));
  expect(ben.checkout('view', asAnybody)).toMatchObject(denied('KEY_REQUIRED'));
  expect(ledger.queueOf(ann.session)).toHaveLength(3);
  expect([...ledger.endingGrants()]).toEqual([]);
  fixture.run({ kind: 'userRequire', on: false });
  expect(ben.checkout('view', asAnybody).kind).toBe('granted');
});

it.each([
  { isHosted: true, outcome: 'denied' },
  { isHosted: false, outcome: 'queued' },
])('follows the keys of a backup only on a hosted server: $isHosted', async ({ isHosted, outcome }) => {
  const { fixture, ledger, waited } = annWaits();
  fixture.run({ kind: 'userRequire', on: true });
  await ledger.restore(ledger.snapshot());
  expect(ledger.requiresPersonalKeys()).toBe(true);
  fixture.run({ kind: 'recover', isHosted });
  fixture.atMs = expiryMs;
  fixture.run({ kind: 'opened' });
  expect(waited().kind).toBe(outcome);
  expect(fixture.client('unstamped').checkout('view').kind).toBe('granted');
});

describe('the ledger version before personal keys', () => {
  const ledgerVersion = personalKeysVersion - 1;

  it('ignores credentials, and rejects the commands without any effect', () => {
    const plain = new LedgerFixture(features, { ledgerVersion });
    const stamped = new LedgerFixture(features, { ledgerVersion });
    for (const name of ['holds', 'waits']) {
      plain.client(name).checkout('cad', { waitMs: 9000 });
      stamped.client(name).checkout('cad', { waitMs: 9000, ...asAnn });
    }
    stamped.atMs += 1000;
    expect(add(stamped, 'ann', 'ann-1')).toMatchObject({ code: 'BAD_COMMAND' });
    stamped.run({ kind: 'userRemove', names: ['ann'] });
    stamped.run({ kind: 'userRequire', on: true });
    expect(stamped.ledger.hash()).toBe(plain.ledger.hash());
  });
});

it('has the keys in the state hash', () => {
  const hashes = [{}, { isJob: true }, { untilMs: expiryMs }].map((more) => {
    const fixture = new LedgerFixture(features);
    add(fixture, 'ann', 'ann-1', more);
    return fixture.ledger.hash();
  });
  expect(new Set(hashes).size).toBe(3);
});

it('limits names and former keys at ledger version 15, also across a snapshot', { tags: 'slow' }, async () => {
  const { smallPersonalKeysMax: personalKeysMax, smallFormerPersonalKeysMax: formerPersonalKeysMax } = ledgerLimits;
  const { usersPerCommandMax } = ledgerLimits;
  const fixture = new LedgerFixture(features, { ledgerVersion: 15 });
  const { ledger } = fixture;
  const userAt = (at: number) => ({ name: `user-${at % personalKeysMax}`, key: `key-${at}` });
  const issue = (from: number, length: number) =>
    fixture.reply({ kind: 'userAdd', users: Array.from({ length }, (_, at) => userAt(from + at)), replace: true });
  expect(issue(0, usersPerCommandMax + 1)).toMatchObject({ code: 'BAD_COMMAND' });
  for (let at = 0; at < personalKeysMax + formerPersonalKeysMax; at += usersPerCommandMax)
    issue(at, usersPerCommandMax);
  expect(add(fixture, 'ann', 'ann-1')).toMatchObject({ code: 'TOO_MANY_USERS' });
  add(fixture, 'user-0', 'newest', { replace: true });
  await ledger.restore(ledger.snapshot());
  fixture.run({ kind: 'userRemove', names: ['user-9'] });
  expect(ledger.formerPersonalKeys()).toHaveLength(formerPersonalKeysMax);
  expect(fixture.client('a').checkout('cad', { credential: 'key-1' })).toMatchObject(denied('KEY_REMOVED'));
  expect(fixture.client('b').checkout('cad', { credential: 'key-2' })).toMatchObject(denied('KEY_REPLACED'));
  expect(add(fixture, 'ann', 'ann-1').kind).toBe('ok');
});

it('stores when the expiry of a key was set only if it has one', async () => {
  const fixture = new LedgerFixture(features);
  add(fixture, 'ann', 'expiring', { untilMs: expiryMs });
  add(fixture, 'bob', 'lasting');
  const { personalKeys } = await readSnapshot(fixture.ledger.snapshot());
  expect(['expiring', 'lasting'].map((key) => personalKeys.get(key)!.sinceMs)).toEqual([startMs, undefined]);
});
