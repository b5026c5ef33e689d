// Groups from a real OpenLDAP server, as an administrator meets them.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Client } from '@lic/client';
import { lic as inProcess } from '@lic/command/src/testing/lic.ts';
import { readBackup } from '@lic/server/src/backup/read-backup.ts';
import { needsChromium } from '@lic/support/chromium';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { type Slapd, slapdBase, startSlapd, whyNoSlapd } from '@lic/support/slapd';
import { sleep, until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Site } from '../console/site.ts';
import { named } from './page.ts';

const timeout = 300_000;
const missing = whyNoSlapd === undefined ? needsChromium : ` (${whyNoSlapd})`;
const guide = await readFile(new URL('../../../../docs/run/seats/directory.md', import.meta.url), 'utf8');
const [guideConfig = '', guidePolicy = ''] = [...guide.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text);
const policy = guidePolicy.replace('ou=groups,dc=example,dc=com', slapdBase);
const everybody = Array.from({ length: 50_000 }, (_, at) => `user${at}`);
const change = (rdn: string, how: string, value: string) =>
  `dn: ${rdn},${slapdBase}\nchangetype: modify\n${how}: ${value.split(':')[0]}\n${value}\n`;

/** Takes and returns a seat again and again, until `work` has settled. Throws if a checkout fails. */
async function checkOutDuring(client: Client, work: Promise<unknown>): Promise<void> {
  let isOver = false;
  const ended = work.finally(() => (isOver = true));
  const checkOut = async () => {
    while (!isOver) {
      await (await client.checkout('viewer')).checkin();
      // The pause leaves CPU time for the work.
      await sleep(5);
    }
  };
  await Promise.all([checkOut(), ended]);
}

describe.skipIf(missing)(`groups from OpenLDAP${missing}`, { timeout }, () => {
  let slapd: Slapd;
  let site: Site;
  const lic = (line: string) => inProcess(...line.split(' '), '--dir', site.triad.triadPath);
  const apply = async (text: string) => {
    const path = join(site.triad.directory, 'policy.yaml');
    await writeFile(path, text);
    return lic(`policy apply ${path}`);
  };
  const configure = async (directory: object) => {
    for (const { config } of site.triad.servers)
      await writeFile(config, JSON.stringify({ ...parse(await readFile(config, 'utf8')), directory }));
  };
  const noticeIs = (...codes: readonly string[]) =>
    site.triad.until(
      `the notices are ${codes.join()}`,
      ({ noticeDetails = [] }) =>
        noticeDetails.flatMap(({ code }) => (code.startsWith('DIRECTORY') ? code : [])).join() === codes.join(),
    );

  beforeAll(async () => {
    slapd = await startSlapd({
      groups: {
        design: ['ann'],
        layout: ['bob', 'cem'],
        contractors: ['eve', 'fay', 'gus'],
        agency: ['hal'],
        everybody,
      },
    });
    await slapd.modify(`dn: cn=design,${slapdBase}\nchangetype: modify\nadd: member\nmember: cn=layout,${slapdBase}\n`);
    const features = ['compare', 'viewer'].map((name) => ({ name, version: '1.0', count: 3 }));
    site = await Site.start(features, ['failback=sticky', slowProfileSetting]);
  }, timeout);
  afterAll(() => Promise.all([site?.[Symbol.asyncDispose](), slapd?.[Symbol.asyncDispose]()]), timeout);

  it('takes its settings on SIGHUP, and gives a new hire a reserved seat', async () => {
    expect(await apply(policy)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('No directory service is configured'),
    });
    await configure({ ...parse(guideConfig).directory, ...slapd.config, every: '200ms' });
    for (const { pid } of site.triad.servers) process.kill(pid, 'SIGHUP');
    await until('the settings are in force', () => site.admin({ verb: 'directorySync' }));
    expect((await apply(policy)).stdout).toContain('+ group design: the directory group "design", with 3 members');

    // Dee can wait only because one seat is not reserved. Another user holds it.
    await site.client('zoe').checkout('compare');
    const dee = site.client('Dee');
    await expect(dee.checkout('compare')).rejects.toMatchObject({ code: 'RESERVED' });
    const waiting = dee.checkout('compare', { wait: timeout });
    await slapd.addMember('layout', 'dee');
    await waiting;
    expect((await lic('policy explain Dee compare')).stdout).toContain(
      'group design: Dee is in the directory group "design", through its nested group "layout"',
    );
    expect(JSON.parse((await lic('report --json')).stdout).groups).toMatchObject([
      { group: '', users: 1 },
      { group: 'design', users: 1 },
    ]);
  });

  it("shows the nested group on the user's page and the group's", async () => {
    await using tab = await site.open(`${site.urlOf(1)}#/user?name=Dee`);
    await tab.signIn(await site.addAdministrator('vera', 'viewer'));
    await tab.shows(/from design, through layout/);
    await tab.page.goto(`${site.urlOf(1)}#/groups?name=design`);
    await tab.row('Members of design', /dee.*compare.*layout/).waitFor();
  });

  it('keeps the members after a wrong password, and until a loss is confirmed', async () => {
    const reread = async (directory: object) => {
      await configure(directory);
      const command = named('lic serve --reread').split(' ').slice(1);
      for (const { config } of site.triad.servers) expect((await inProcess(...command, '-c', config)).code).toBe(0);
    };
    const passwordFile = join(site.triad.directory, 'password');
    await writeFile(passwordFile, 'wrong-password');
    await reread({ ...slapd.config, passwordFile });
    await noticeIs('DIRECTORY_FAILING');
    const failed = await lic('directory sync');
    expect(failed).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/invalid credentials for the bind account.*design +4 /s),
    });
    expect(await site.triad.logs()).not.toContain('wrong-password');

    await reread(slapd.config);
    const checked = await inProcess('serve', '--check', '-c', site.triad.servers[0]!.config);
    expect(checked.stdout).toContain(`${slapdBase} is readable`);
    await slapd.modify(`dn: cn=layout,${slapdBase}\nchangetype: delete\n`);
    await slapd.modify(change('cn=design', 'delete', `member: cn=layout,${slapdBase}`));
    const held = await lic('directory sync');
    expect(held).toMatchObject({ code: 1, stdout: expect.stringContaining("would remove 3 of the group's 4 members") });
    await noticeIs('DIRECTORY_UNCONFIRMED');
    const confirmed = await lic(named('lic directory sync --confirm GROUP', { 'lic ': '', GROUP: 'design' }));
    expect(confirmed).toMatchObject({ code: 0, stdout: expect.stringMatching(/design +1 +0 +3 +current/) });
    await noticeIs();
  });

  it('keeps the exclusions of a hidden user and of a renamed nested group, under any domain', async () => {
    await slapd.modify(change('cn=contractors', 'add', `member: cn=agency,${slapdBase}`));
    expect((await lic('directory sync')).code).toBe(0);
    await slapd.modify(change('uid=eve', 'add', 'description: hidden'));
    await slapd.modify(`dn: cn=agency,${slapdBase}\nchangetype: modrdn\nnewrdn: cn=temps\ndeleteoldrdn: 1\n`);
    expect(await lic('directory sync')).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/incomplete.*cn=agency.*uid=eve.*still apply to "hal"/s),
    });
    await noticeIs('DIRECTORY_INCOMPLETE');
    expect((await lic(named('lic directory show', { 'lic ': '' }))).stdout).toContain('uid=eve');
    for (const user of ['eve', 'hal', 'EXAMPLE\\fay', 'hal@other.test'])
      await expect(site.client(user).checkout('compare')).rejects.toMatchObject({ code: 'EXCLUDED' });
    await site.client('EXAMPLE\\ann').checkout('compare');
    expect((await site.admin({ verb: 'groups', name: 'design' })).rows).toMatchObject([
      { members: [{ name: 'ann', holds: ['compare'] }] },
    ]);

    const { stdout } = await apply(
      policy.replace('groups:\n', 'groups:\n  more: { directory: contractors, members: [“ida”] }\n'),
    );
    expect(stdout).toMatch(/Warning.*line 4: the user "“ida”".*line 4: group more: 2 of the group's entries/s);
  });

  it('takes 50 000 members while checkouts go on, and keeps them in a backup', { tags: 'long' }, async () => {
    const client = site.client('user49999');
    const groups = 'groups:\n  all: { directory: everybody }\n';
    const applied = apply(`${policy.replace('groups:\n', groups)}  viewer:\n    max: [{ group: all, count: 1 }]\n`);
    await checkOutDuring(client, applied);
    await checkOutDuring(client, lic('directory sync'));
    expect((await applied).stdout).toContain('with 50000 members');
    await site.triad.agreed();
    const { rows } = await site.admin({ verb: 'groups', name: 'all' });
    expect(rows).toMatchObject([{ membersLeftOut: 45_000 }]);

    const path = join(site.triad.directory, 'triad.backup');
    expect((await lic(`backup ${path}`)).code).toBe(0);
    expect((await readBackup(path)).ledger.groupsOf('user49999')).toEqual(['all']);
  });
});
