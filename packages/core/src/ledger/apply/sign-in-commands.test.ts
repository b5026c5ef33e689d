import { describe, expect, it } from 'vitest';
import { sha256Hex } from '#crypto';
import type { SignInCommand } from '../commands/commands.ts';
import { adminRoles, mayActAs } from '../contract/admin-roles.ts';
import { signInsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture, serverKeys } from '../testing/ledger-fixture.ts';
import { administratorThroughout } from '../unapplied-administrators.ts';

const features = [{ name: 'compare', count: 1 }];
const helpdesk = { kind: 'admin', name: 'hal', right: { key: 'hal', role: 'helpdesk' } } as const;

/** By default the sign-in lasts a minute, and its token ten seconds. */
function signIn(fixture: LedgerFixture, key: string, changes: Partial<Omit<SignInCommand, 'at' | 'kind'>> = {}) {
  const times = { untilMs: fixture.atMs + 60_000, tokenUntilMs: fixture.atMs + 10_000 };
  const person = { name: 'ann', subject: 'u-1', role: 'helpdesk' } as const;
  return fixture.run({ kind: 'signIn', key, token: sha256Hex(key), ...person, ...times, ...changes });
}

const keysIn = ({ ledger }: LedgerFixture) => ledger.signIns?.().map(({ key }) => key);

describe('a sign-in', () => {
  it("acts under the person's name, within its role, until it expires", () => {
    const fixture = new LedgerFixture(features);
    const about = expect.stringMatching(/^role: helpdesk, until: .*Z, subject: u-1$/);
    const fields = { role: 'helpdesk', until: expect.stringMatching(/Z$/), subject: 'u-1' };
    expect(signIn(fixture, 'a').events).toEqual([{ kind: 'act', by: 'ann', verb: 'signIn', about, fields }]);
    const act = { kind: 'act', by: 'a', verb: 'revoke', about: '' } as const;
    expect(fixture.run({ ...act, role: 'helpdesk' }).events).toMatchObject([{ by: 'ann', verb: 'revoke' }]);
    expect(fixture.reply({ ...act, role: 'operator' })).toMatchObject({ code: 'UNAUTHORIZED' });
    fixture.atMs += 60_000;
    expect(fixture.reply({ ...act, role: 'helpdesk' })).toMatchObject({ code: 'UNAUTHORIZED' });
    expect(keysIn(fixture)).toEqual([]);
  });

  it('is ended by a recovery, whose log may lack its sign-out', () => {
    const [fixture, earlier] = [
      new LedgerFixture(features),
      new LedgerFixture(features, { ledgerVersion: signInsVersion }),
    ];
    for (const one of [fixture, earlier]) signIn(one, 'a');
    expect(administratorThroughout(fixture.ledger, 'a', [{ kind: 'recover', at: fixture.atMs }])).toBeUndefined();
    for (const one of [fixture, earlier]) one.run({ kind: 'recover' });
    expect([fixture, earlier].map(keysIn)).toEqual([[], ['a']]);
  });

  it('is ended by its key, or with all others of its name', () => {
    const fixture = new LedgerFixture(features);
    for (const key of ['a', 'b', 'c']) signIn(fixture, key);
    signIn(fixture, 'd', { name: 'ben', subject: 'u-2' });
    expect(fixture.run({ kind: 'signOut', key: 'b' }).events).toMatchObject([{ by: 'ann', verb: 'signOut' }]);
    expect(keysIn(fixture)).toEqual(['a', 'c', 'd']);
    fixture.run({ kind: 'signOut', name: 'ann' });
    expect(keysIn(fixture)).toEqual(['d']);
    for (const which of [{ name: 'ann' }, { key: 'a' }, {}])
      expect(fixture.reply({ kind: 'signOut', ...which })).toMatchObject({ code: 'NOT_SIGNED_IN' });
  });

  it('uses up its token until that expires, also if the person signs out', () => {
    const fixture = new LedgerFixture(features);
    signIn(fixture, 'a');
    fixture.run({ kind: 'signOut', key: 'a' });
    const again = () => signIn(fixture, 'b', { token: sha256Hex('a') }).reply;
    expect(again()).toMatchObject({ code: 'TOKEN_USED' });
    fixture.atMs += 10_000;
    expect(again()).toEqual({ kind: 'ok' });
  });

  it('shares its key with no administrator, server or other sign-in', () => {
    const fixture = new LedgerFixture(features);
    fixture.run(helpdesk);
    signIn(fixture, 'a');
    for (const key of ['hal', 'a', serverKeys[0]])
      expect(signIn(fixture, key, { token: sha256Hex('new') }).reply).toMatchObject({ code: 'KEY_IN_USE' });
    expect(fixture.reply({ ...helpdesk, right: { key: 'a', role: 'admin' } })).toMatchObject({ code: 'KEY_IN_USE' });
  });

  it('is limited for each person and in all, and so are the remembered tokens', { tags: 'slow' }, () => {
    const { signInsPerPersonMax, signInsMax, usedTokensMax } = ledgerLimits;
    const fixture = new LedgerFixture(features);
    for (let n = 0; n <= usedTokensMax; n++) signIn(fixture, `own-${n}`);
    expect(keysIn(fixture)).toHaveLength(signInsPerPersonMax);
    expect(keysIn(fixture)?.at(-1)).toBe(`own-${usedTokensMax}`);
    expect(signIn(fixture, 'own-1').reply).toMatchObject({ code: 'TOKEN_USED' });
    expect(signIn(fixture, 'own-0').reply).toEqual({ kind: 'ok' });

    const full = new LedgerFixture(features);
    for (let n = 0; n < signInsMax; n++) signIn(full, `key-${n}`, { subject: `u-${n}` });
    expect(signIn(full, 'late', { subject: 'late' }).reply).toMatchObject({ code: 'TOO_MANY_SIGN_INS' });
    full.atMs += 60_000;
    expect(signIn(full, 'late', { subject: 'late' }).reply).toEqual({ kind: 'ok' });
  });

  it('is in the hash and the snapshot, with its token', async () => {
    const fixture = new LedgerFixture(features);
    const hashes = [fixture.ledger.hash()];
    signIn(fixture, 'a');
    signIn(fixture, 'b');
    fixture.run({ kind: 'signOut', key: 'a' });
    fixture.run(helpdesk);
    const copy = createLedger({ verifyLicense: () => {} });
    await copy.restore(fixture.ledger.snapshot());
    expect([copy.hash(), copy.signIns?.()]).toEqual([fixture.ledger.hash(), fixture.ledger.signIns?.()]);
    expect([copy.administratorBy('hal')?.role, hashes.includes(copy.hash())]).toEqual(['helpdesk', false]);
  });
});

describe('the role helpdesk', () => {
  it('has a new number, and neither includes viewer nor is included in it', () => {
    expect(adminRoles).toEqual(['viewer', 'operator', 'admin', 'helpdesk']);
    expect(adminRoles.map((role) => adminRoles.filter((needed) => mayActAs(role, needed)))).toEqual([
      ['viewer'],
      ['viewer', 'operator', 'helpdesk'],
      ['viewer', 'operator', 'admin', 'helpdesk'],
      ['helpdesk'],
    ]);
  });

  it('is refused before its ledger version as by older servers, and so are sign-ins', () => {
    const fixture = new LedgerFixture(features, { ledgerVersion: signInsVersion - 1 });
    const hash = fixture.ledger.hash();
    fixture.atMs += 1_000;
    const act = { kind: 'act', by: serverKeys[0], verb: 'revoke', role: 'helpdesk', about: '' } as const;
    const replies = [helpdesk, act, { kind: 'signOut', key: 'a' } as const].map((one) => fixture.reply(one));
    for (const reply of [...replies, signIn(fixture, 'a').reply]) expect(reply).toMatchObject({ code: 'BAD_COMMAND' });
    expect(fixture.ledger.hash()).toBe(hash);
  });

  it('does not count while an entry that may be committed changes it to viewer', () => {
    const fixture = new LedgerFixture(features);
    fixture.run(helpdesk);
    const roleBefore = (role: 'viewer' | 'operator') =>
      administratorThroughout(fixture.ledger, 'hal', [{ ...helpdesk, at: fixture.atMs, right: { key: 'hal', role } }])
        ?.role;
    expect([roleBefore('viewer'), roleBefore('operator')]).toEqual([undefined, 'helpdesk']);
  });
});

it('says whether a sign-out did not find the name or the secret', () => {
  const fixture = new LedgerFixture(features);
  expect([{ name: 'ann' }, { key: 'key' }].map((who) => fixture.reply({ kind: 'signOut', ...who }))).toMatchObject([
    { code: 'NOT_SIGNED_IN', message: expect.stringMatching(/^ann is not signed in/) },
    { code: 'NOT_SIGNED_IN', message: expect.stringMatching(/^This secret /) },
  ]);
});
