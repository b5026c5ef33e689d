import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { dirsrvBase as base, startDirsrv, whyNoDirsrv } from './testing/dirsrv.ts';
import type { IsolatedServer } from './testing/isolated-server.ts';
import { readGroup, type TestOptions, unreadableOf } from './testing/ldap-client.ts';

const guide = await readFile(new URL('../../../../docs/run/seats/directory.md', import.meta.url), 'utf8');
/** The guide's changes for the account `lic-reader`. */
const [, guideLdif = ''] = /```ldif\n(.*?)```/s.exec(guide) ?? [];

const entry = (rdns: string, classes: string, ...lines: readonly string[]) =>
  [`dn: ${rdns},${base}`, ...classes.split(' ').map((name) => `objectClass: ${name}`), ...lines, ''].join('\n');
const user = (uid: string, gid: number, ...more: readonly string[]) =>
  entry(
    `uid=${uid},ou=people`,
    'nsPerson nsAccount posixAccount',
    `cn: ${uid}\ndisplayName: ${uid}\nuidNumber: 1\ngidNumber: ${gid}\nhomeDirectory: /`,
    ...more,
  );
const group = (cn: string, ...members: readonly string[]) =>
  entry(`cn=${cn},ou=groups`, 'groupOfNames', ...members.map((rdns) => `member: ${rdns},${base}`));
const service = (cn: string) => entry(`cn=${cn},ou=services`, 'applicationProcess nsAccount', 'userPassword: secret');
const bindOf = (cn: string) => ({ dn: `cn=${cn},ou=services,${base}`, password: 'secret' });

/** More users than a search may examine by default. */
const many = Array.from({ length: 5_100 }, (_, at) => `u${at}`);
const ldif = [
  service('lic-reader'),
  service('plain'),
  guideLdif,
  entry('cn=temps', 'ldapSubEntry nsRoleDefinition nsSimpleRoleDefinition nsManagedRoleDefinition'),
  user('ann', 1),
  user('locked', 1, 'nsAccountLock: true'),
  user('temp', 1, `nsRoleDN: cn=temps,${base}`),
  user('primary', 500),
  entry('uid=bob,ou=people', 'inetOrgPerson', 'cn: Bob\nsn: Bob'),
  group('design', 'uid=ann,ou=people', 'cn=layout,ou=groups'),
  group('layout', 'uid=locked,ou=people', 'uid=temp,ou=people', 'cn=design,ou=groups', 'cn=unix,ou=groups'),
  entry('cn=unix,ou=groups', 'groupOfNames posixGroup', 'gidNumber: 500\nmemberUid: local'),
  entry('cn=unique,ou=groups', 'groupOfUniqueNames', `uniqueMember: uid=bob,ou=people,${base}`),
  group('mixed', 'uid=ann,ou=people', 'cn=unique,ou=groups'),
  entry('cn=staff,ou=groups', 'groupOfNames posixGroup', 'gidNumber: 600'),
  ...many.map((uid) => user(uid, 600)),
  group('big', ...many.map((uid) => `uid=${uid},ou=people`)),
].join('\n');
const lockRole = `dsidm lic -b ${base} role lock cn=temps,${base}`;
const title = `389 Directory Server${whyNoDirsrv ? ` (${whyNoDirsrv})` : ''}`;

describe.skipIf(whyNoDirsrv)(title, () => {
  let server: IsolatedServer;
  /** An account with the default access and limits. */
  let plain: TestOptions;
  beforeAll(async () => {
    server = await startDirsrv(ldif, bindOf('lic-reader'), lockRole);
    plain = { ...server.options, bind: bindOf('plain') };
  });
  afterAll(() => server?.[Symbol.asyncDispose]());

  it('follows nested groups over both kinds of TLS, and marks locked accounts and roles', async () => {
    const members = ['ann', 'local<unix', 'locked<layout!', 'primary<unix', 'temp<layout!'];
    expect(await readGroup(plain, 'design')).toEqual(members);
    expect(await readGroup({ ...plain, urls: [server.ldapsUrl] }, 'design')).toEqual(members);
  });

  // The search that only saves requests ended at the look-through limit, and failed the group.
  it('reads a group that lists more members than a search may examine', async () => {
    expect(await readGroup(plain, 'big')).toEqual(many.toSorted());
  });

  it("names the limit that a large primary group exceeds, and reads it with the guide's settings", async () => {
    expect(await readGroup(plain, 'staff')).toContain('look-through limit');
    expect(await readGroup(server.options, 'staff')).toEqual(many.toSorted());
  });

  it("reports what the default access rules hide, and reads it with the guide's settings", async () => {
    expect(await unreadableOf(plain, 'mixed')).toMatchObject({ examples: [`cn=unique,ou=groups,${base}`] });
    expect(await readGroup(server.options, 'mixed')).toEqual(['ann', 'bob<unique']);
  });
});

// A group of 1000 members made the whole directory unreadable.
it.skipIf(whyNoDirsrv)(`${title} that rejects unindexed searches fails only the group that needs one`, async () => {
  const some = many.slice(0, 1_000);
  const entries = [
    service('plain'),
    ...some.map((uid) => user(uid, 600)),
    group('big', ...some.map((uid) => `uid=${uid},ou=people`)),
    entry('cn=staff,ou=groups', 'groupOfNames posixGroup', 'gidNumber: 600'),
  ];
  // The server ignores an index for a value that more entries have than the scan limit.
  const requireIndex =
    'dsconf lic backend config set --idlistscanlimit 500; dsconf lic backend suffix set userroot --require-index';
  await using server = await startDirsrv(entries.join('\n'), bindOf('plain'), requireIndex);
  expect(await readGroup(server.options, 'big')).toEqual(some.toSorted());
  expect(await readGroup(server.options, 'staff')).toContain('not indexed');
});
