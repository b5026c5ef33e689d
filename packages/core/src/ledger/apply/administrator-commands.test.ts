import { describe, expect, it } from 'vitest';
import type { AdminRole } from '../contract/admin-roles.ts';
import { actionFieldsVersion, administratorsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture, serverKeys } from '../testing/ledger-fixture.ts';

const opened = (ledgerVersion?: number) =>
  new LedgerFixture([{ name: 'compare', count: 1 }], ledgerVersion === undefined ? {} : { ledgerVersion });
const add = (
  fixture: LedgerFixture,
  name: string,
  role: AdminRole,
  more: { readonly untilMs?: number; key?: string } = {},
) => fixture.run({ kind: 'admin', name, right: { key: `ed25519:${name}`, role, ...more } }).reply;
const act = (fixture: LedgerFixture, by: string, role: AdminRole) =>
  fixture.run({ kind: 'act', by, verb: 'drain', role, about: 'server: secondary' });

describe('an administrator', () => {
  it('may do what the role allows, until the role is removed, replaced or expired', () => {
    const fixture = opened();
    expect(add(fixture, 'ann', 'admin')).toEqual({ kind: 'ok' });
    expect(add(fixture, 'ben', 'operator', { untilMs: fixture.atMs + 1_000 })).toEqual({ kind: 'ok' });
    expect(act(fixture, 'ed25519:ben', 'operator').events).toEqual([
      { kind: 'act', by: 'ben', verb: 'drain', about: 'server: secondary' },
    ]);
    const refused = { kind: 'rejected', code: 'UNAUTHORIZED' };
    expect(act(fixture, 'ed25519:ben', 'admin').reply).toMatchObject(refused);
    expect(act(fixture, 'ed25519:eve', 'viewer').reply).toMatchObject(refused);
    fixture.atMs += 1_000;
    expect(act(fixture, 'ed25519:ben', 'operator').reply).toMatchObject(refused);
    expect(fixture.ledger.administratorBy('ed25519:ben')).toBeUndefined();
    expect(fixture.ledger.administrators().map(({ name }) => name)).toEqual(['ann', 'ben']);

    expect(add(fixture, 'ben', 'viewer')).toEqual({ kind: 'ok' });
    expect(act(fixture, 'ed25519:ben', 'operator').reply).toMatchObject(refused);
    expect(fixture.run({ kind: 'admin', name: 'ben' }).reply).toEqual({ kind: 'ok' });
    expect(act(fixture, 'ed25519:ben', 'viewer').reply).toMatchObject(refused);
    expect(fixture.run({ kind: 'admin', name: 'ben' }).reply).toMatchObject({ code: 'UNKNOWN_ADMINISTRATOR' });
  });

  it('cannot be removed, demoted or given an expiry as the last one with the role admin', () => {
    const fixture = opened();
    add(fixture, 'ann', 'admin');
    add(fixture, 'ben', 'admin', { untilMs: fixture.atMs + 1_000 });
    const last = { kind: 'rejected', code: 'LAST_ADMINISTRATOR' };
    expect(fixture.run({ kind: 'admin', name: 'ann' }).reply).toMatchObject(last);
    expect(add(fixture, 'ann', 'operator')).toMatchObject(last);
    expect(add(fixture, 'ann', 'admin', { untilMs: fixture.atMs + 1_000 })).toMatchObject(last);
    // An administrator who lost the secret gets a new one.
    expect(add(fixture, 'ann', 'admin', { key: 'ed25519:new' })).toEqual({ kind: 'ok' });
    add(fixture, 'ben', 'admin');
    expect(fixture.run({ kind: 'admin', name: 'ann' }).reply).toEqual({ kind: 'ok' });
  });

  it('counts as the last one once the roles of all others have expired', () => {
    const fixture = opened();
    const [startMs, last] = [fixture.atMs, { kind: 'rejected', code: 'LAST_ADMINISTRATOR' }];
    add(fixture, 'ann', 'admin', { untilMs: startMs + 1_000 });
    add(fixture, 'ben', 'admin', { untilMs: startMs + 9_000 });
    fixture.atMs += 1_000;
    expect(fixture.run({ kind: 'admin', name: 'ben' }).reply).toMatchObject(last);
    expect(fixture.run({ kind: 'admin', name: 'ann' }).reply).toEqual({ kind: 'ok' });
    add(fixture, 'ann', 'admin', { untilMs: startMs + 5_000 });
    expect(fixture.run({ kind: 'admin', name: 'ben' }).reply).toEqual({ kind: 'ok' });
  });

  it('has a key of their own', () => {
    const fixture = opened();
    add(fixture, 'ann', 'admin');
    expect(add(fixture, 'ben', 'viewer', { key: 'ed25519:ann' })).toMatchObject({ code: 'KEY_IN_USE' });
  });

  it('is part of the state hash and of snapshots', async () => {
    const fixture = opened();
    const before = fixture.ledger.hash();
    add(fixture, 'ann', 'admin');
    add(fixture, 'ben', 'viewer', { untilMs: fixture.atMs + 1_000 });
    expect(fixture.ledger.hash()).not.toBe(before);
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect(copy.hash()).toBe(fixture.ledger.hash());
    expect(copy.administrators()).toEqual(fixture.ledger.administrators());
  });

  it('is unknown to earlier ledger versions', () => {
    const fixture = opened(administratorsVersion - 1);
    expect(add(fixture, 'ann', 'admin')).toMatchObject({ code: 'LEDGER_VERSION' });
    expect(act(fixture, serverKeys[0], 'admin').reply).toMatchObject({ code: 'LEDGER_VERSION' });
  });
});

it("a holder of a server's admin.token acts in its name, and all actions are in the usage record", () => {
  const fixture = opened();
  add(fixture, 'ann', 'operator');
  const lines = [act(fixture, serverKeys[1], 'admin'), act(fixture, 'ed25519:ann', 'operator')].flatMap(
    (one) => one.lines,
  );
  const server = fixture.ledger.license()!.servers[1]!.name;
  expect(lines.map(({ line }) => JSON.parse(line) as object)).toMatchObject([
    { kind: 'act', by: `admin.token of ${server}`, verb: 'drain', about: 'server: secondary' },
    { kind: 'act', by: 'ann' },
  ]);
});

it('an action without a quorum is recorded once, with its time, however often it is proposed', () => {
  const fixture = opened();
  add(fixture, 'ann', 'operator');
  const [server, other] = [serverKeys[0], serverKeys[1]];
  const did = (id: string, by: string, doneMs?: number) => {
    const done = doneMs === undefined ? {} : { doneMs };
    return fixture.run({ kind: 'act', by, verb: 'recover', role: 'admin', about: '', own: { server, id }, ...done });
  };
  const doneMs = fixture.atMs - 5_000;
  expect(did('1', 'ed25519:ann').reply).toMatchObject({ code: 'UNAUTHORIZED' });
  expect(did('1', 'ed25519:ann', doneMs).events).toEqual([
    { kind: 'act', by: 'ann', verb: 'recover', about: '', doneMs },
  ]);
  expect(did('1', 'ed25519:ann', doneMs)).toMatchObject({ reply: { kind: 'ok' }, events: [], lines: [] });
  const [line] = did('2', other, doneMs).lines;
  expect(JSON.parse(line!.line)).toMatchObject({ kind: 'act', done: new Date(doneMs).toISOString() });
});

describe('the fields of an action', () => {
  const revoke = { kind: 'act', by: serverKeys[0], verb: 'revoke', role: 'operator', about: '' } as const;

  it('are recorded once all servers know them', () => {
    const fixture = opened(actionFieldsVersion - 1);
    const fields = { grants: ['g1'], grantsOmitted: 2, reason: 'gone', yes: true };
    const recorded = (): unknown => JSON.parse(fixture.run({ ...revoke, fields }).lines.at(-1)!.line);
    expect(recorded()).not.toHaveProperty('text');
    fixture.run({ kind: 'raiseVersion', ledgerVersion: actionFieldsVersion });
    expect(recorded()).toHaveProperty('text', JSON.stringify(fields));
  });

  it.each([
    ['text', { reason: 'x'.repeat(ledgerLimits.noteCharsMax + 1) }],
    ['list', { grants: Array.from({ length: ledgerLimits.actionItemsMax + 1 }, () => 'g1') }],
    ['number', Object.fromEntries(Array.from({ length: ledgerLimits.actionFieldsMax + 1 }, (_, at) => [`f${at}`, 1]))],
  ])('are limited: %s', (_, fields) => {
    expect(opened().reply({ ...revoke, fields })).toMatchObject({ code: 'BAD_COMMAND' });
  });
});

describe('the expiry of a role', () => {
  it('is recorded, and is absent once the role is granted without one', () => {
    const fixture = opened();
    const right = { key: 'key', role: 'viewer' } as const;
    const { lines } = fixture.run({ kind: 'admin', name: 'ann', right: { ...right, untilMs: fixture.atMs + 1000 } });
    expect(lines.map(({ line }) => JSON.parse(line))).toMatchObject([
      { name: 'ann', until: '2026-06-01T00:00:01.000Z' },
    ]);
    fixture.run({ kind: 'admin', name: 'ann', right });
    expect(fixture.ledger.administrators()).toStrictEqual([{ name: 'ann', ...right }]);
  });

  it('has no known beginning if it was set under ledger version 15, also on a restored server', async () => {
    const fixture = opened(15);
    const { ledger } = fixture;
    add(fixture, 'ann', 'viewer', { untilMs: fixture.atMs + 1000 });
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    expect(ledger.roleSinceMs?.('ed25519:ann')).toBeUndefined();
    await ledger.restore(ledger.snapshot());
    expect(ledger.roleSinceMs?.('ed25519:ann')).toBeUndefined();
  });
});
