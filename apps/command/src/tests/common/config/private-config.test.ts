import {
  appendFile,
  chmod,
  chown,
  copyFile,
  link,
  mkdir,
  readFile,
  rm,
  stat,
  symlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { configuredTriad } from '@lic/common/src/remote/default-servers.ts';
import { listServers, resolveAccess } from '@lic/common/src/remote/server-list.ts';
import { actAsOwnerOf } from '@lic/common/src/system/as-owner.ts';
import { fakeServiceManager } from '@lic/common/src/testing/fake-service-manager.ts';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { silentLogger } from '@lic/interfaces';
import { keepConfigPrivate } from '@lic/server/src/daemon/config-privacy.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

const serviceId = 12_345;
const userId = 23_456;
const webhook = 'alerts: { webhooks: [{ url: "https://chat.example.com/hooks/sesame" }] }\n';

let site: InProcessTriad;
let config: string;
let copy: string;

async function accessOf(path: string): Promise<string> {
  const { uid, gid, mode } = await stat(path);
  return `${uid}:${gid} ${(mode & 0o777).toString(8)}`;
}

async function asAccount<Result>(id: number, work: () => Promise<Result>): Promise<Result> {
  const mark = site.folder.at('account');
  await writeFile(mark, '');
  await chown(mark, id, id);
  using _account = await actAsOwnerOf(mark);
  return await work();
}

/** What a command of an ordinary account finds without any option. */
const found = () =>
  printedBy(() =>
    asAccount(userId, async () => ({
      addresses: (await listServers({})).map(({ address }) => address).sort(),
      vendorKey: (await resolveAccess({})).vendorKey,
    })),
  );

const allServers = () => ({ value: { addresses: site.addresses, vendorKey: site.vendorKey }, stderr: '' });
const outdate = () => utimes(copy, 0, 0);

async function installPackage(): Promise<void> {
  const data = site.folder.at('var');
  await mkdir(data);
  for (const path of [data, site.at(2), site.at(2, 'identity.key')]) await chown(path, serviceId, serviceId);
  const standardService = (path: string) => (path.endsWith('/config.yaml') ? { name: 'lic', data } : undefined);
  fakeServiceManager({ isPackaged: true, standardService });
}

/** A configuration with a webhook as the previous release has left it, or as an editor has created it. */
async function openToAll(): Promise<void> {
  await appendFile(config, webhook);
  await chmod(config, 0o644);
  await rm(copy);
}

describe.skipIf(process.geteuid?.() !== 0)(
  'a configuration (only root can act as other accounts)',
  { tags: 'slow' },
  () => {
    beforeEach(async () => {
      site = await InProcessTriad.unconfigured();
      config = site.at(2, 'config.yaml');
      copy = site.at(2, 'config.public.yaml');
      for (const directory of [site.folder.path, site.at(2)]) await chmod(directory, 0o755);
      fakeServiceManager({ firstConfig: config });
      expect((await site.init(2)).code).toBe(0);
      // The modules that are loaded on demand may be in a directory that only root can read.
      await configuredTriad();
    });
    afterEach(() => site[Symbol.asyncDispose]());

    it('hides a webhook from other accounts, which still find and verify all servers', async () => {
      await appendFile(config, webhook);
      await keepConfigPrivate(config, await site.config(2), silentLogger);
      await expect(asAccount(userId, () => readFile(config))).rejects.toThrow('EACCES');
      expect(await readFile(copy, 'utf8')).not.toContain('sesame');
      expect(await found()).toMatchObject(allServers());
    });

    it.each([
      ['belongs to another account', serviceId, 0o600, `${serviceId}:${serviceId} 600`],
      ['is shared with a group', 0, 0o640, `0:${serviceId} 640`],
    ])(
      "that root writes can be read by the server's account, if the identity key %s",
      async (_how, uid, mode, access) => {
        await chown(site.at(2, 'identity.key'), uid, serviceId);
        await chmod(site.at(2, 'identity.key'), mode);
        await site.init(2, '--force');
        expect(await accessOf(config)).toBe(access);
      },
    );

    it("is closed by a package's upgrade, with its former versions, but not to the service", async () => {
      await openToAll();
      await installPackage();
      await mkdir(site.at(2, 'globex'));
      const closed = [`${config}.former-1`, site.at(2, 'globex', 'config.yaml')];
      const foreign = site.at(2, 'proxy', 'config.yaml');
      for (const path of closed) await copyFile(config, path);
      await mkdir(site.at(2, 'proxy'));
      await writeFile(foreign, 'port: 1');
      const foreignAccess = await accessOf(foreign);

      expect(JSON.parse((await lic('site', 'protect', '-c', config, '--json')).stdout)).toMatchObject({
        ok: true,
        changed: true,
      });
      for (const path of [config, ...closed]) expect(await accessOf(path)).toBe(`0:${serviceId} 640`);
      expect(await accessOf(foreign)).toBe(foreignAccess);
      expect(await asAccount(serviceId, () => readFile(config, 'utf8'))).toContain('sesame');
      expect(await found()).toMatchObject(allServers());
      expect(JSON.parse((await lic('site', 'protect', '-c', config, '--json')).stdout)).toMatchObject({
        changed: false,
      });
    });

    it('keeps the access that its administrator has chosen', async () => {
      await installPackage();
      await chown(config, serviceId, userId);
      await chmod(config, 0o660);
      expect((await lic('site', 'protect', '-c', config)).code).toBe(0);
      expect(await accessOf(config)).toBe(`${serviceId}:${userId} 660`);
    });

    it('is not changed through a link', async () => {
      await openToAll();
      await symlink(config, site.at(2, 'link.yaml'));
      expect(await lic('site', 'protect', '-c', site.at(2, 'link.yaml'))).toMatchObject({ code: 1 });
      expect(await accessOf(config)).toBe('0:0 644');
    });

    it("changes no foreign file of which the service's account has made a hard link", async () => {
      await openToAll();
      await installPackage();
      const foreign = site.folder.at('passwd');
      await writeFile(foreign, 'root');
      await chmod(foreign, 0o644);
      await link(foreign, `${config}.old`);
      expect(await lic('site', 'protect', '-c', config)).toMatchObject({ code: 1 });
      expect(await accessOf(foreign)).toBe('0:0 644');
    });

    it("stays readable for a server that the package's service does not run", async () => {
      await openToAll();
      await installPackage();
      await chown(site.at(2, 'identity.key'), userId, userId);
      await lic('site', 'protect', '-c', config);
      expect(await accessOf(config)).toBe(`${userId}:${userId} 600`);
      expect(await lic('site', 'protect', '-c', config)).toMatchObject({ code: 0 });
    });

    it('is not taken from its owner by a server that runs as root', async () => {
      await openToAll();
      await chown(config, userId, userId);
      await keepConfigPrivate(config, await site.config(2), silentLogger);
      expect(await accessOf(config)).toBe(`${userId}:0 640`);
    });

    it('is closed by its server if it has a webhook, or else the log says how', async () => {
      await openToAll();
      const warn = vi.fn();
      const keep = async () => keepConfigPrivate(config, await site.config(2), { ...silentLogger, warn });
      await asAccount(serviceId, keep);
      expect(warn.mock.calls).toMatchObject([
        [expect.any(String), { advice: expect.stringContaining('lic site protect') }],
      ]);
      await keep();
      expect(await accessOf(config)).toBe('0:0 600');
      expect(await found()).toMatchObject(allServers());
    });

    it('without a public copy fails the commands of other accounts, with the line that restores them', async () => {
      await rm(copy);
      await expect(found()).rejects.toThrow(`sudo lic site protect -c ${config}`);
      await lic('site', 'protect', '-c', config);
      expect(await found()).toMatchObject(allServers());
    });

    it.each([
      ['license.lic', "or its license can't be used"],
      ['.', 'Ask for access to'],
    ])('never leads to other servers if %s is closed', async (name, message) => {
      await chmod(site.at(2, name), 0o700);
      await expect(found()).rejects.toThrow(message);
    });

    it('is reported once if it is newer than its public copy', async () => {
      await outdate();
      const { value, stderr } = await found();
      expect(value).toEqual(allServers().value);
      expect(stderr.match(/lic site protect/g)).toHaveLength(1);
    });

    it('is reported if an older file has replaced it', async () => {
      await utimes(config, 1, 1);
      expect((await found()).stderr).toContain('lic site protect');
    });

    it("counts as none while it is the packages' sample, but not once that was edited", async () => {
      await writeFile(config, '#vendorKey: vendor.pub\nidentity: identity.key\n');
      await lic('site', 'protect', '-c', config);
      expect(await asAccount(userId, () => configuredTriad())).toBeUndefined();
      await outdate();
      await expect(found()).rejects.toThrow('lic site protect');
    });

    it('gets no public copy with a private key in it', async () => {
      await writeFile(config, JSON.stringify({ identity: await readFile(site.at(2, 'identity.key'), 'utf8') }));
      expect((await lic('site', 'protect', '-c', config)).code).toBe(1);
      expect(await readFile(copy, 'utf8')).not.toContain('PRIVATE');
    });

    it('gets no public copy with a webhook that is indented under another key', async () => {
      await appendFile(config, `site:\n  ${webhook}`);
      expect((await lic('site', 'protect', '-c', config)).code).toBe(1);
      expect(await readFile(copy, 'utf8')).not.toContain('sesame');
    });

    it('lists its site for other accounts, and names a directory that they and no server can read', async () => {
      await mkdir(site.at(2, 'globex'), { mode: 0o700 });
      await import('@lic/server/src/cli/status/site-status.ts');
      const { stdout, stderr } = await asAccount(userId, () => lic('status', '--all', '-c', config, '--json'));
      expect(JSON.parse(stdout).triads).toMatchObject([{ vendorKeys: [site.vendorKey] }]);
      expect(stderr).toContain(`can't read ${site.at(2, 'globex')}`);
    });
  },
);
