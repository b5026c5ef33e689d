import { readFile } from 'node:fs/promises';
import { runtime } from '@lic/runtime';
import { writeLdapCertificates } from '@lic/support/ldap-certificates';
import { slapdBase as base, type Slapd, startSlapd, whyNoSlapd } from '@lic/support/slapd';
import { TcpProxy } from '@lic/support/tcp-proxy';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readGroup, type TestOptions, unreadableOf } from './testing/ldap-client.ts';

const entry = (rdn: string, ...lines: readonly string[]) => `dn: ${rdn},${base}\n${lines.join('\n')}\n`;
const account = (uid: string, gid: number, ...more: readonly string[]) =>
  entry(
    `uid=${uid}`,
    'objectClass: account\nobjectClass: posixAccount\nobjectClass: shadowAccount',
    `uid: ${uid}\ncn: ${uid}\nuidNumber: 1\ngidNumber: ${gid}\nhomeDirectory: /`,
    ...more,
  );
const group = (cn: string, ...members: readonly string[]) =>
  entry(`cn=${cn}`, `objectClass: groupOfNames\ncn: ${cn}`, ...members.map((rdn) => `member: ${rdn},${base}`));
const dynamic = (cn: string, url: string, ...more: readonly string[]) =>
  entry(`cn=${cn}`, `objectClass: groupOfURLs\nobjectClass: extensibleObject\ncn: ${cn}\nmemberURL: ${url}`, ...more);
const person = (uid: string, ...more: readonly string[]) =>
  entry(`uid=${uid},ou=people`, `objectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid}\nsn: ${uid}`, ...more);
const people = `ldap:///ou=people,${base}`;
/** Dynamic groups whose members are unknown, and what the reading reports for each. */
const undecidable = [
  [`${people}??sub?(employeeNumber=7)`, 'employeeNumber of uid=eve'],
  [`${people}??sub?(!(employeeNumber=7))`, 'employeeNumber of uid=eve'],
  [`${people}??sub?(noSuchAttribute=7)`, 'noSuchAttribute of uid=eve'],
  [`ldap:///${base}??sub?(uid=far)`, 'abroad.invalid'],
  [`ldap:///ou=abroad,${base}??sub`, 'ou=abroad'],
  [`ldap:///ou=gone,${base}??sub`, 'ou=gone'],
  [`ldap://abroad.invalid/ou=people,${base}??sub`, 'abroad.invalid'],
  [`${people}?manager?sub`, 'manager'],
  [`${people}??sub?(uid=eve`, '(uid=eve'],
] as const;
const many = Array.from({ length: 1_200 }, (_, at) => `u${at}`);
/** Entries that can't be read, and the login name that each reveals. */
const unreadable = [
  ['uid=hidden', 'hidden!'],
  ['uid=far,ou=abroad', 'far!'],
  ['cn=Private Person'],
  ['cn=renamed'],
  ['cn=private'],
  ['cn=private-unix'],
] as const;
const ldif = [
  account('hidden', 1, 'description: hidden'),
  entry('ou=abroad', 'objectClass: referral\nobjectClass: extensibleObject\nou: abroad\nref: ldap://abroad.invalid/'),
  entry('cn=Private Person', 'objectClass: inetOrgPerson\ncn: Private Person\nsn: P\nuid: pp\ndescription: private'),
  `${group('private', 'uid=primary')}description: private\n`,
  entry(
    'cn=private-unix',
    'objectClass: posixGroup\ncn: private-unix\ngidNumber: 7\nmemberUid: pp\ndescription: private',
  ),
  entry('cn=placeholder', 'objectClass: organizationalRole\ncn: placeholder'),
  ...unreadable.map(([rdn], at) => group(`untidy${at}`, 'uid=Ann', 'cn=placeholder', rdn)),
  group('stale', ...many.slice(0, 9).map((uid) => `cn=${uid}`)),
  account('Ann', 1),
  account('primary', 500),
  account('locked', 1, 'pwdAccountLockedTime: 000001010000Z'),
  account('mistyped', 1, 'pwdAccountLockedTime: 20260101000000Z'),
  account('expired', 1, 'shadowExpire: 1'),
  entry('cn=Bob\\, (ext)', 'objectClass: inetOrgPerson\ncn: Bob, (ext)\nsn: Bob\nuid: bob'),
  ...many.map((uid) => account(uid, 600)),
  group('design', 'UID=ann', 'cn=layout', 'uid=gone'),
  group('layout', 'cn=Bob\\, (ext)', 'cn=design', 'uid=locked', 'uid=mistyped', 'cn=unix'),
  group('big', ...many.map((uid) => `uid=${uid}`)),
  entry('cn=unix', 'objectClass: posixGroup\ncn: unix\ngidNumber: 500\nmemberUid: local\nmemberUid: expired'),
  entry('cn=staff', 'objectClass: posixGroup\ncn: staff\ngidNumber: 600'),
  entry('cn=unique', 'objectClass: groupOfUniqueNames\ncn: unique\ncn: twin', `uniqueMember: uid=Ann,${base}#'01'B`),
  group('twin', 'uid=Ann'),
  entry('ou=people', 'objectClass: organizationalUnit\nou: people'),
  person('eve', 'employeeType: temp\nemployeeNumber: 7', `l:: ${Buffer.from('Köln').toString('base64')}`),
  person('fay', 'employeeType: temp\npwdAccountLockedTime: 000001010000Z'),
  person('gus'),
  dynamic('temps', `${people}??sub?(employeeType=temp)`),
  dynamic('cologne', `${people}??one?(%26(uid=e*)(l=K%5Cc3%5Cb6ln))`, `member: uid=Ann,${base}`),
  dynamic('interns', `${people}??sub?(employeeType=intern)`),
  dynamic('nesting', `ldap:///cn=temps,${base}`),
  dynamic('secret', `${people}??sub`, 'description: private'),
  ...undecidable.map(([url], at) => dynamic(`undecidable${at}`, url)),
  `${group('compared', 'uid=Ann')}description: compared\n`,
].join('\n');

/**
 * A proxy that records the bytes that each connection has `sent`, as Latin-1. It ends each connection after the server's
 * chunk with the number `lastChunk`, counted from 1.
 */
async function relayTo(url: string, lastChunk = Infinity) {
  const sent: string[] = [];
  const proxy = await TcpProxy.to(Number(new URL(url).port), ({ requests, answers }) => {
    const at = sent.push('') - 1;
    let chunks = 0;
    requests.onChunk = (chunk) => {
      sent[at] += chunk.toString('latin1');
      requests.send(chunk);
    };
    answers.onChunk = (chunk) => {
      answers.send(chunk);
      if (++chunks === lastChunk) answers.end();
    };
  });
  return Object.assign(proxy, { sent });
}

describe.skipIf(whyNoSlapd)(`OpenLDAP${whyNoSlapd ? ` (${whyNoSlapd})` : ''}`, { timeout: 120_000 }, () => {
  let slapd: Slapd;
  let options: TestOptions;
  beforeAll(async () => {
    slapd = await startSlapd({ groups: { empty: [] }, ldif });
    const { url, bindDn, ca } = slapd.config;
    options = { urls: [url], base, bind: { dn: bindDn, password: 'reader-password' }, ca: await readFile(ca, 'utf8') };
  }, 120_000);
  afterAll(() => slapd?.[Symbol.asyncDispose]());

  it('follows nested groups of all kinds through a cycle, and marks disabled accounts', async () => {
    const members = [
      'Ann',
      'bob<layout',
      'expired<unix!',
      'gone!',
      'local<unix',
      'locked<layout!',
      'mistyped<layout',
      'primary<unix',
    ];
    expect(await readGroup(options, 'DESIGN')).toEqual(members);
    expect(await readGroup({ ...options, urls: [slapd.ldapsUrl] }, `CN=Design,${base}`)).toEqual(members);
    expect(await readGroup(options, 'unique')).toEqual(['Ann']);
    expect(await readGroup(options, 'empty')).toEqual([]);
  });

  it("reports the entries that it can't read, and reads the others", async () => {
    for (const [at, [rdn, ...users]] of unreadable.entries()) {
      expect(await readGroup(options, `untidy${at}`)).toEqual(['Ann', ...users]);
      expect(await unreadableOf(options, `untidy${at}`)).toEqual({
        count: 1,
        examples: [`${rdn},${base}`],
        mayHideUsers: users.length === 0,
      });
    }
    expect(await unreadableOf(options, 'stale')).toMatchObject({ count: 9, examples: { length: 5 } });
    for (const name of ['empty', 'staff', 'unix']) expect(await unreadableOf(options, name)).toBeUndefined();
    expect(await readGroup(options, `cn=far,ou=abroad,${base}`)).toContain('returned a referral');
    await expect(readGroup({ ...options, base: `ou=abroad,${base}` }, 'far')).rejects.toThrow('returned a referral');
  });

  // A dynamic group counted as empty, so its exclusions applied to nobody.
  it('evaluates the URLs of dynamic groups', async () => {
    const expected = {
      temps: ['eve', 'fay!'],
      cologne: ['Ann', 'eve'],
      interns: [],
      nesting: ['eve<temps', 'fay<temps!'],
    };
    for (const [name, members] of Object.entries(expected)) {
      expect(await readGroup(options, name), name).toEqual(members);
      expect(await unreadableOf(options, name), name).toBeUndefined();
    }
  });

  it.each([...undecidable.entries()])('does not take dynamic group %d as empty: %j', async (at, [, text]) => {
    expect(await unreadableOf(options, `undecidable${at}`)).toMatchObject({
      examples: expect.arrayContaining([expect.stringContaining(text)]),
      mayHideUsers: true,
    });
  });

  it('does not take a group as empty whose members are in hidden attributes', async () => {
    for (const name of ['secret', 'compared'])
      expect(await unreadableOf(options, name), name).toMatchObject({ mayHideUsers: true });
    const narrow = { ...options, bind: { dn: `cn=narrow,${base}`, password: 'narrow-password' } };
    expect(await unreadableOf(narrow, 'staff')).toMatchObject({ examples: [expect.stringContaining('gidNumber of')] });
  });

  it('reads beyond the size limit, and never returns a truncated list', async () => {
    const limited = { ...options, bind: { dn: `cn=limited,${base}`, password: 'limited-password' } };
    for (const name of ['big', 'staff']) expect(await readGroup(options, name)).toEqual(many.toSorted());
    expect(await readGroup(limited, 'big')).toEqual(many.toSorted());
    expect(await readGroup(limited, 'staff')).toContain('size limit');
  });

  // The search that only saves requests failed the group.
  it('reads listed members beyond the limit on examined entries', async () => {
    const capped = { ...options, bind: { dn: `cn=capped,${base}`, password: 'capped-password' } };
    expect(await readGroup(capped, 'big')).toEqual(many.toSorted());
    expect(await readGroup(capped, 'staff')).toContain('look-through limit');
  });

  it('takes a name as text, and tells a missing group from mistakes', async () => {
    for (const name of ['desing', 'des*', 'x)(cn', `cn=desing,${base}`])
      expect(await readGroup(options, name)).toBe('missing');
    expect(await readGroup(options, 'twin')).toContain('Several groups');
    expect(await readGroup(options, `uid=Ann,${base}`)).toContain('is not a group');
    expect(await readGroup(options, 'cn=a,,b')).toContain('not a valid distinguished name');
    expect(await readGroup({ ...options, userAttribute: 'mail' }, 'big')).toContain('has the attribute mail');
    for (const [mistake, reason] of [
      [{ base: 'dc=lic,dc=tset' }, 'does not exist, or the bind account does not have permission to read it'],
      [{ bind: undefined }, 'the bind account has insufficient access rights'],
    ] as const)
      await expect(readGroup({ ...options, ...mistake }, 'design')).rejects.toThrow(reason);
  });

  it("verifies the certificate's signer and its name", async () => {
    await using other = await TemporaryDirectory.make();
    await writeLdapCertificates(other.path);
    const ca = await readFile(other.at('ca.pem'), 'utf8');
    for (const url of [slapd.config.url, slapd.ldapsUrl])
      for (const mistake of [{ ca }, { ca: undefined }, { urls: [url.replace('127.0.0.1', 'localhost')] }])
        await expect(readGroup({ ...options, urls: [url], ...mistake }, 'design')).rejects.toThrow(/cert/);
  });

  it('never sends the password in clear text, wherever the connection drops', async () => {
    for (const [scheme, url] of Object.entries({ ldap: slapd.config.url, ldaps: slapd.ldapsUrl }))
      for (let last = 1; last <= 6; last++) {
        using relay = await relayTo(url, last);
        const dropping = `${scheme}://127.0.0.1:${relay.port}`;
        await expect(readGroup({ ...options, urls: [dropping] }, 'design')).rejects.toMatchObject({
          code: 'DIRECTORY_FAILED',
        });
        expect(await readGroup({ ...options, urls: [dropping, url] }, 'design')).toContain('Ann');
        // One connection for each reading: none was opened again.
        expect(relay.sent).toHaveLength(2);
        expect(relay.sent.join()).not.toContain('reader');
      }
  });

  it('tries a wrong password only once, and gives up in time or on request', async () => {
    using relay = await relayTo(slapd.config.url);
    const urls = [slapd.config.url, `ldap://127.0.0.1:${relay.port}`];
    const bind = { dn: slapd.config.bindDn, password: 'wrong' };
    await expect(readGroup({ ...options, urls, bind }, 'design')).rejects.toThrow(
      'invalid credentials for the bind account',
    );
    expect(relay.sent).toEqual([]);

    const setTimer: typeof runtime.setTimer = (_ms, fire) => runtime.setTimer(0, fire);
    await expect(readGroup({ ...options, runtime: { now: () => 0, setTimer } }, 'design')).rejects.toThrow(
      'the request timed out',
    );
    const abort = new AbortController();
    const reading = readGroup(options, 'big', abort.signal);
    abort.abort();
    await expect(reading).rejects.toThrow('the connection was closed');
  });
});
