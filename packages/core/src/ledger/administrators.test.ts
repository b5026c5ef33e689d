import { describe, expect, it } from 'vitest';
import type { AdminRole } from './admin-roles.ts';
import { createLedger } from './create-ledger.ts';
import { administratorsVersion } from './ledger-versions.ts';
import { LedgerRig, serverKeys } from './testing/ledger-rig.ts';

const opened = (ledgerVersion?: number) =>
  new LedgerRig([{ name: 'compare', count: 1 }], ledgerVersion === undefined ? {} : { ledgerVersion });
const add = (rig: LedgerRig, name: string, role: AdminRole, more: { readonly untilMs?: number; key?: string } = {}) =>
  rig.run({ kind: 'admin', name, right: { key: `ed25519:${name}`, role, ...more } }).reply;
const act = (rig: LedgerRig, by: string, role: AdminRole) =>
  rig.run({ kind: 'act', by, verb: 'drain', role, about: 'server: secondary' });

describe('an administrator', () => {
  it('may do what the role allows, until the right is removed, replaced or expired', () => {
    const rig = opened();
    expect(add(rig, 'ann', 'admin')).toEqual({ kind: 'ok' });
    expect(add(rig, 'ben', 'operator', { untilMs: rig.atMs + 1_000 })).toEqual({ kind: 'ok' });
    expect(act(rig, 'ed25519:ben', 'operator').events).toEqual([
      { kind: 'act', by: 'ben', verb: 'drain', about: 'server: secondary' },
    ]);
    const refused = { kind: 'rejected', code: 'UNAUTHORIZED' };
    expect(act(rig, 'ed25519:ben', 'admin').reply).toMatchObject(refused);
    expect(act(rig, 'ed25519:eve', 'viewer').reply).toMatchObject(refused);
    rig.atMs += 1_000;
    expect(act(rig, 'ed25519:ben', 'operator').reply).toMatchObject(refused);
    expect(rig.ledger.administratorBy('ed25519:ben')).toBeUndefined();
    expect(rig.ledger.administrators().map(({ name }) => name)).toEqual(['ann', 'ben']);

    expect(add(rig, 'ben', 'viewer')).toEqual({ kind: 'ok' });
    expect(act(rig, 'ed25519:ben', 'operator').reply).toMatchObject(refused);
    expect(rig.run({ kind: 'admin', name: 'ben' }).reply).toEqual({ kind: 'ok' });
    expect(act(rig, 'ed25519:ben', 'viewer').reply).toMatchObject(refused);
    expect(rig.run({ kind: 'admin', name: 'ben' }).reply).toMatchObject({ code: 'UNKNOWN_ADMINISTRATOR' });
  });

  it('cannot be removed, demoted or given an expiry as the last one with the role admin', () => {
    const rig = opened();
    add(rig, 'ann', 'admin');
    add(rig, 'ben', 'admin', { untilMs: rig.atMs + 1_000 });
    const last = { kind: 'rejected', code: 'LAST_ADMINISTRATOR' };
    expect(rig.run({ kind: 'admin', name: 'ann' }).reply).toMatchObject(last);
    expect(add(rig, 'ann', 'operator')).toMatchObject(last);
    expect(add(rig, 'ann', 'admin', { untilMs: rig.atMs + 1_000 })).toMatchObject(last);
    // An administrator who lost the secret gets a new one.
    expect(add(rig, 'ann', 'admin', { key: 'ed25519:new' })).toEqual({ kind: 'ok' });
    add(rig, 'ben', 'admin');
    expect(rig.run({ kind: 'admin', name: 'ann' }).reply).toEqual({ kind: 'ok' });
  });

  it('counts as the last one once the rights of all others have expired', () => {
    const rig = opened();
    const [startMs, last] = [rig.atMs, { kind: 'rejected', code: 'LAST_ADMINISTRATOR' }];
    add(rig, 'ann', 'admin', { untilMs: startMs + 1_000 });
    add(rig, 'ben', 'admin', { untilMs: startMs + 9_000 });
    rig.atMs += 1_000;
    expect(rig.run({ kind: 'admin', name: 'ben' }).reply).toMatchObject(last);
    expect(rig.run({ kind: 'admin', name: 'ann' }).reply).toEqual({ kind: 'ok' });
    add(rig, 'ann', 'admin', { untilMs: startMs + 5_000 });
    expect(rig.run({ kind: 'admin', name: 'ben' }).reply).toEqual({ kind: 'ok' });
  });

  it('has a key of their own', () => {
    const rig = opened();
    add(rig, 'ann', 'admin');
    expect(add(rig, 'ben', 'viewer', { key: 'ed25519:ann' })).toMatchObject({ code: 'KEY_IN_USE' });
  });

  it('is part of the state hash and of snapshots', async () => {
    const rig = opened();
    const before = rig.ledger.hash();
    add(rig, 'ann', 'admin');
    add(rig, 'ben', 'viewer', { untilMs: rig.atMs + 1_000 });
    expect(rig.ledger.hash()).not.toBe(before);
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(rig.ledger.snapshot());
    expect(copy.hash()).toBe(rig.ledger.hash());
    expect(copy.administrators()).toEqual(rig.ledger.administrators());
  });

  it('is unknown to earlier ledger versions', () => {
    const rig = opened(administratorsVersion - 1);
    expect(add(rig, 'ann', 'admin')).toMatchObject({ code: 'LEDGER_VERSION' });
    expect(act(rig, serverKeys[0], 'admin').reply).toMatchObject({ code: 'LEDGER_VERSION' });
  });
});

it("a holder of a server's admin.token acts in its name, and all acts are in the usage record", () => {
  const rig = opened();
  add(rig, 'ann', 'operator');
  const lines = [act(rig, serverKeys[1], 'admin'), act(rig, 'ed25519:ann', 'operator')].flatMap((one) => one.lines);
  const server = rig.ledger.license()!.servers[1]!.name;
  expect(lines.map(({ line }) => JSON.parse(line) as object)).toMatchObject([
    { kind: 'act', by: `admin.token of ${server}`, verb: 'drain', about: 'server: secondary' },
    { kind: 'act', by: 'ann' },
  ]);
});

it('an act without a quorum is recorded once, with its time, however often it is proposed', () => {
  const rig = opened();
  add(rig, 'ann', 'operator');
  const [server, other] = [serverKeys[0], serverKeys[1]];
  const did = (id: string, by: string, doneMs?: number) => {
    const done = doneMs === undefined ? {} : { doneMs };
    return rig.run({ kind: 'act', by, verb: 'recover', role: 'admin', about: '', own: { server, id }, ...done });
  };
  const doneMs = rig.atMs - 5_000;
  expect(did('1', 'ed25519:ann').reply).toMatchObject({ code: 'UNAUTHORIZED' });
  expect(did('1', 'ed25519:ann', doneMs).events).toEqual([
    { kind: 'act', by: 'ann', verb: 'recover', about: '', doneMs },
  ]);
  expect(did('1', 'ed25519:ann', doneMs)).toMatchObject({ reply: { kind: 'ok' }, events: [], lines: [] });
  const [line] = did('2', other, doneMs).lines;
  expect(JSON.parse(line!.line)).toMatchObject({ kind: 'act', done: new Date(doneMs).toISOString() });
});
