import { appendFile, chmod, readFile, writeFile } from 'node:fs/promises';
import { portIn } from '@lic/common/src/config/address.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { siteTriadsMax } from '@lic/common/src/config/site-config.ts';
import { firstConfigPath, siteMembers } from '@lic/common/src/config/site-members.ts';
import { readIdentity } from '@lic/common/src/keys/key-files.ts';
import { ed25519Scheme, parseLicense, parseTerms, signLicense } from '@lic/core';
import type { SiteMember } from '@lic/protocol/internal/api';
import { siteView, surveyKeptMs } from '@lic/server/src/site/site-view.ts';
import { fakeMachine } from '@lic/setup/src/testing/fake-machine.ts';
import { chooseAddresses } from '@lic/setup/src/vendors/choose-addresses.ts';
import { draftVendor } from '@lic/setup/src/vendors/draft-vendor.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { modeOf } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

describe('the addresses of a new vendor', () => {
  const keys = ['k1', 'k2', 'k3'];
  const servers = keys.map((key, at) => ({ rank: at + 1, name: key, key, address: `tls://guess${at}:7411` }));
  const member = (vendor: string, port: number): SiteMember => ({
    ...{ vendor, vendorKeys: [], isOwn: false },
    servers: keys.map((key, at) => ({
      key,
      addresses: [`tls://lic${at + 1}:${port}`, `wss://lic${at + 1}:${port + 1}`],
    })),
  });
  const chosen = async (members: readonly SiteMember[], ...taken: string[]) => {
    const isTaken = async (address: string) => taken.includes(address);
    const choice = await chooseAddresses({ license: { vendor: 'globex', servers }, members, hasWeb: true, isTaken });
    return choice.servers.flatMap(({ addresses }) => addresses).slice(-2);
  };

  it("are the license's ports if those are free, on the hosts that the site knows", async () => {
    expect(await chosen([member('acme', 8000)])).toEqual(['tls://lic3:7411', 'wss://lic3:7412']);
  });

  it('skip the ports of other vendors, and a port that a program has on any machine', async () => {
    const members = [member('acme', 7411), member('initech', 7511)];
    expect(await chosen(members, 'wss://lic2:7612')).toEqual(['tls://lic3:7711', 'wss://lic3:7712']);
  });

  it('are those that another machine has chosen', async () => {
    expect(await chosen([member('acme', 7411), member('globex', 9011)])).toEqual([
      'tls://lic3:9011',
      'wss://lic3:9012',
    ]);
  });
});

describe("lic site add, while the first vendor's servers are stopped", () => {
  let site: InProcessTriad;
  let first: string;
  let vendorKey: string;
  let port: number;
  const add = (...more: string[]) =>
    lic('site', 'add', site.folder.at('globex.lic'), '--vendor-key', vendorKey, '-c', first, ...more);

  beforeEach(async () => {
    site = await InProcessTriad.unconfigured();
    first = site.at(1, 'config.yaml');
    await site.init(1);
    await writeFile(site.at(1, 'hook.token'), 'secret');
    const hook = '{ url: "http://127.0.0.1:1/", tokenFile: hook.token }';
    await appendFile(first, `alerts: { after: 5m, webhooks: [${hook}] }\nlease: 2h\n`);
    await chmod(first, 0o644);
    port = await freeBasePort();
    const servers = site.ranks.map(async (rank) => {
      const { publicKey: key } = await readIdentity(site.at(rank, 'identity.key'));
      return { rank, name: `g${rank}`, key, address: `tls://127.0.0.1:${port + 10 * (rank - 1)}` };
    });
    const features = [{ name: 'cad', version: '1.0', count: 1 }];
    const terms = parseTerms({ vendor: 'globex', licensee: 'Example', servers: await Promise.all(servers), features });
    const { publicKey, privateKeyPem } = await ed25519Scheme.generate();
    vendorKey = publicKey;
    const license = await signLicense({ terms, privateKeyPem, id: 'g', issuedAt: new Date().toISOString() });
    await writeFile(site.folder.at('globex.lic'), license);
  });
  afterEach(() => site[Symbol.asyncDispose]());

  it("refuses another key, another vendor's ports, and a name that is not its own", { tags: 'slow' }, async () => {
    const refusals = [
      [['--vendor-key', site.vendorKey], 'LICENSE_SIGNATURE'],
      [['--servers', site.addresses.join()], 'belongs to acme'],
      [['--name', '../globex'], 'is not a valid directory and service name'],
      [['--name', 'log'], 'is not a valid directory and service name'],
    ] as const;
    for (const [options, text] of refusals) expect((await add(...options)).stderr).toContain(text);
    expect(await siteMembers(first, first)).toHaveLength(1);
  });

  it('listens on IPv6 for a name that has it, although the first vendor does not', { tags: 'slow' }, async () => {
    await writeFile(first, (await readFile(first, 'utf8')).replace(/^listen: .*/m, 'listen: [tls://0.0.0.0:7411]'));
    fakeMachine({ hosts: { a: ['2001:db8::1'] } });
    const licenseText = await readFile(site.folder.at('globex.lic'), 'utf8');
    const given = { licenseText, vendorKey, license: parseLicense(licenseText) };
    expect((await draftVendor(first, given, { servers: 'a:7511,b,c' })).yaml).toContain('tls://[::]:7511');
  });

  it("takes over the site's settings with their files, and says how the other machines get the same ports", {
    tags: 'slow',
  }, async () => {
    const before = await readFile(first, 'utf8');
    expect(await add()).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`--servers tls://127.0.0.1:${port},`),
    });
    const path = site.at(1, 'globex', 'config.yaml');
    const config = await readServerConfig(path);
    expect(config).toMatchObject({
      identity: site.at(1, 'globex', 'identity.key'),
      data: site.at(1, 'globex', 'data'),
      alerts: { after: 300_000, webhooks: [{ tokenFile: site.at(1, 'hook.token') }] },
    });
    expect(config.lease).toBeUndefined();
    expect(config.listen.map(portIn)).toEqual([port, port + 1]);
    expect([firstConfigPath(path, config), await modeOf(path)]).toEqual([first, 0o600]);
    expect(await modeOf(config.identity)).toBe(0o600);
    expect(await readFile(first, 'utf8')).toBe(before);
    expect(JSON.parse((await add('--json')).stdout)).toMatchObject({ ok: true, changed: false });
    expect((await add('--data', site.at(1, 'other'))).stderr).toContain('with other values for: data.');
    expect((await add('--name', 'twice')).stderr).toContain('already has a license server for globex');
  });

  it("keeps a vendor's upgrade on hold when it replaces the configuration", { tags: 'slow' }, async () => {
    const path = site.at(1, 'globex', 'config.yaml');
    await add();
    await appendFile(path, 'holdUpgrade: true\n');
    expect(await add('--force')).toMatchObject({ code: 0 });
    expect(await readServerConfig(path)).toMatchObject({ holdUpgrade: true });
  });

  it('lists a vendor whose configuration is broken without quoting it, and reuses a survey for a while', {
    tags: 'slow',
  }, async () => {
    await add();
    const clock = { nowMs: 0, monotonic: () => clock.nowMs };
    const view = siteView({ first, own: first }, clock);
    const ownReport = vi.fn(() => Promise.reject(new Error('not ready')));
    const healths = async () => (await view(ownReport)).triads.map(({ vendor, health }) => `${vendor} ${health}`);
    expect(await healths()).toEqual(['acme unknown', 'globex unreachable']);
    await appendFile(site.at(1, 'globex', 'config.yaml'), 'password: [hunter2\n');
    expect(await healths()).toEqual(['acme unknown', 'globex unknown']);
    expect(JSON.stringify(await view(ownReport))).not.toContain('hunter2');
    expect(ownReport).toHaveBeenCalledTimes(2);
    clock.nowMs += surveyKeptMs;
    await view(ownReport);
    expect(ownReport).toHaveBeenCalledTimes(3);
  });

  it('lists the triads of other machines, up to the limit', { tags: 'slow' }, async () => {
    await add();
    const others = Array.from({ length: siteTriadsMax }, (_, at) => ({
      vendor: `v${at}`,
      servers: ['tls://a:1'],
      vendorKey,
    }));
    await appendFile(first, `site: ${JSON.stringify({ others })}\n`);
    const members = await siteMembers(first, first);
    expect(members.slice(0, 3).map(({ vendor }) => vendor)).toEqual(['acme', 'globex', 'v0']);
    expect(members).toHaveLength(siteTriadsMax);
  });
});

it('counts the instances of the packaged unit as one site, also those that were set up by hand', () => {
  expect(firstConfigPath('/etc/lic/globex/config.yaml', {})).toBe('/etc/lic/config.yaml');
});
