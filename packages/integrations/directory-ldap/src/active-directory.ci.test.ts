// @module-tag long
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ldapLimits } from './options.ts';
import type { IsolatedServer } from './testing/isolated-server.ts';
import { readGroup, unreadableOf } from './testing/ldap-client.ts';
import { sambaUsers, startSamba, whyNoSamba } from './testing/samba.ts';

const user = (cn: string, name = cn, more = 'userAccountControl: 544') =>
  `dn: CN=${cn},${sambaUsers}\nobjectClass: user\nsAMAccountName: ${name}\n${more}\n`;
const group = (cn: string, ...members: readonly string[]) =>
  `dn: CN=${cn},${sambaUsers}\nobjectClass: group\nsAMAccountName: ${cn.replace(/\\,.*/, '')}\n${members.map((one) => `member: CN=${one},${sambaUsers}\n`).join('')}`;
const many = Array.from({ length: ldapLimits.pageEntries + 10 }, (_, at) => `u${at}`);
const layout = 'Layout\\, (EU)';
const adminsOnly = 'nTSecurityDescriptor: O:DAG:DAD:P(A;;GA;;;DA)';
/** Denies reading the attribute `member`. */
const hiddenList =
  'nTSecurityDescriptor: O:DAG:DAD:P(OD;;RP;bf9679c0-0de6-11d0-a285-00aa003049e2;;AU)(A;;RPLCLORC;;;AU)(A;;GA;;;DA)';
const ldif = [
  user('ann'),
  user('Bob\\, (ext)', 'Bob'),
  user('disabled', 'disabled', 'userAccountControl: 546'),
  user('expired', 'expired', 'userAccountControl: 544\naccountExpires: 130000000000000000'),
  user('primary'),
  `dn: CN=pc1,${sambaUsers}\nobjectClass: computer\nsAMAccountName: pc1$\n`,
  ...many.map((name) => user(name)),
  group(layout, 'Bob\\, (ext)', 'disabled', 'expired', 'primary', 'pc1'),
  group('Design', 'ann', layout),
  `dn: CN=Branch,${sambaUsers}\nobjectClass: container\n${adminsOnly}\n`,
  user('Hidden,CN=Branch', 'hidden', adminsOnly),
  user('Private', 'private', adminsOnly),
  group('Untidy', ...many, 'Hidden,CN=Branch', 'Private'),
  group('Page', ...many.slice(0, ldapLimits.pageEntries)),
  `${group('Foreign', 'ann')}member: <SID=S-1-5-21-1-2-3-1000>\n`,
  `dn: CN=Site,${sambaUsers}\nobjectClass: container\n`,
  user('inside,CN=Site', 'inside'),
  group('Mixed', 'ann', 'inside,CN=Site'),
  `${group('Veiled', 'ann')}${hiddenList}\n`,
  group('Empty'),
  group('Staff', 'Domain Users'),
].join('\n');
const commands = 'samba-tool group addmembers Layout Design $sam; samba-tool user setprimarygroup primary Layout $sam';

describe.skipIf(whyNoSamba)(
  `Samba as a domain controller${whyNoSamba ? ` (${whyNoSamba})` : ''}`,
  { timeout: 120_000 },
  () => {
    let samba: IsolatedServer;
    beforeAll(async () => {
      samba = await startSamba(ldif, commands);
    }, 300_000);
    afterAll(() => samba?.[Symbol.asyncDispose]());

    it('follows nested groups through a cycle, finds primary members, marks disabled accounts, and skips computers', async () => {
      const nested = '<Layout, (EU)';
      const members = [`Bob${nested}`, 'ann', `disabled${nested}!`, `expired${nested}!`, `primary${nested}`];
      expect(await readGroup(samba.options, 'design')).toEqual(members);
      expect(await readGroup({ ...samba.options, urls: [samba.ldapsUrl] }, `cn=design,${sambaUsers}`)).toEqual(members);
    });

    it('finds the users of a nested "Domain Users" on several pages', async () => {
      const members = await readGroup(samba.options, 'Staff');
      expect(members).toEqual(expect.arrayContaining(many.map((name) => `${name}<Domain Users`)));
    });

    it('reports members that are hidden or from another forest, in all ranges of a group', async () => {
      const { options } = samba;
      const examples = [`CN=Hidden,CN=Branch,${sambaUsers}`, `CN=Private,${sambaUsers}`];
      expect(await unreadableOf(options, 'Untidy')).toEqual({ count: 2, examples, mayHideUsers: true });
      expect(await unreadableOf(options, 'Foreign')).toMatchObject({ examples: [expect.stringContaining('S-1-5-21')] });
      for (const name of ['Design', 'Staff', 'Page']) expect(await unreadableOf(options, name)).toBeUndefined();
    });

    it('finds the members of a group whose list is hidden, and accepts an empty group', async () => {
      const { options } = samba;
      expect(await readGroup(options, 'Veiled')).toEqual(['ann']);
      expect(await readGroup(options, 'Empty')).toEqual([]);
      expect(await unreadableOf(options, 'Empty')).toBeUndefined();
    });

    it('applies only exclusions to members outside the base', async () => {
      const options = { ...samba.options, base: `cn=site,${sambaUsers}` };
      expect(await readGroup(options, `CN=Mixed,${sambaUsers}`)).toEqual(['ann!', 'inside']);
      expect(await readGroup(options, `CN=Untidy,${sambaUsers}`)).toHaveLength(many.length);
    });

    it('tells a missing group from an entry that is no group, and from a wrong attribute or password', async () => {
      const { options } = samba;
      for (const name of ['Desing', 'Des*', `CN=Desing,${sambaUsers}`])
        expect(await readGroup(options, name)).toBe('missing');
      expect(await readGroup(options, `CN=ann,${sambaUsers}`)).toContain('is not a group');
      expect(await readGroup({ ...options, userAttribute: 'uid' }, 'Design')).toContain('has the attribute uid');
      const bind = { dn: 'reader@ad.lic.test', password: 'wrong' };
      await expect(readGroup({ ...options, bind }, 'Design')).rejects.toThrow(
        'invalid credentials for the bind account',
      );
    });
  },
);
