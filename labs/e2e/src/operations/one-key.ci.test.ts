import { readFile } from 'node:fs/promises';
import { spawnSync } from '@lic/support/children';
import { excerptPattern } from '@lic/support/console-blocks';
import { missingForNetworkLab } from '@lic/support/network-lab';
import { sh } from '@lic/support/shell';
import { expect, it } from 'vitest';
import { Vendor } from '../setup/vendor.ts';
import { block } from './page.ts';
import { eventually, Site } from './site.ts';

const hasTools = spawnSync('which', ['apt', 'sudo', 'tini', 'systemd-cat', 'openssl']).status === 0;
const missing = hasTools ? missingForNetworkLab() : 'needs Debian with sudo, tini, systemd and openssl';

/** Serves a vendor's keys by HTTPS on its own machine, with a certificate that the servers' systems trust. */
async function publish(site: Site, name: string, vendor: Vendor): Promise<void> {
  const [host, cert, key] = [site.lab.host(name), vendor.directory.at('cert.pem'), vendor.directory.at('key.pem')];
  const subject = `-subj /CN=${name} -addext subjectAltName=DNS:licenses.${name}.example`;
  await sh(`openssl req -x509 -newkey ed25519 -nodes ${subject} -out '${cert}' -keyout '${key}'`, '.');
  await vendor.serve(['--listen', `${host.address}:443`, '--tls-cert', cert, '--tls-key', key], host.enter);
  for (const server of [...site.servers, site.admin]) {
    await server.put('vendor.pem', await readFile(cert));
    await server.sh(`sudo tee -a /etc/ssl/certs/ca-certificates.crt <vendor.pem
      echo ${host.address} licenses.${name}.example | sudo tee -a /etc/hosts`);
  }
}

it('one key leads from the sale to a seat, through kill -9 and a renewal', { timeout: 900_000 }, async ({ skip }) => {
  skip(missing !== '', missing);
  await using site = await Site.make({ isQuick: true });
  await using acme = await Vendor.make('acme');
  await site.boot();
  const { admin, servers } = site;
  await site.onEach(async (server) => {
    expect(await server.run('install')).not.toContain('Send these lines');
    // This directory tells programs that systemd runs.
    await server.sh('sudo mkdir -p /run/systemd/system');
  });
  await publish(site, 'acme', acme);
  const key = await acme.sell('example');
  await expect(servers[0].sh(`lic setup https://licenses.acme.example ${key}`)).rejects.toThrow('Use sudo');
  const mistyped = servers[0].sh(`sudo lic setup https://licenses.acme.example ${key} --servers lic1,lic2,lic4`);
  await expect(mistyped).rejects.toThrow(/Nothing was registered.*lic4, the host of server 3, does not resolve/s);

  const printed = await site.onEach((server) => server.run('setup', key));
  expect(printed.map((text) => text.includes('licadmin is the first administrator'))).toEqual([true, false, false]);
  for (const text of printed) expect(text).toContain('ACME_LICENSE_SERVERS=tls://lic1.example.com:7411,tls://lic2');
  for (const text of printed) expect(text).toMatch(excerptPattern(block('setup-output')));
  // On a server, commands need no setting.
  expect(await servers[1].sh('lic run --feature compare -- lic status')).toContain('is in control');
  await servers[0].run('take-secret');
  await admin.put('vendor.pub', await servers[0].get('vendor.pub'));
  await site.becomeAdministrator();
  expect(printed.join()).not.toContain('73 s');
  expect(await admin.run('try')).toContain('at work under a seat');
  const leftovers = 'sudo find /etc/lic /var/lib/lic ! -user lic -o -name first-start -o -name admin.secret';
  expect(await servers[0].sh(`${leftovers}; sudo grep -rl ${key} /etc/lic || true`)).toBe('');

  const status = async () => JSON.parse(await admin.sh('lic status --json'));
  await admin.sh('setsid lic checkout compare >held 2>&1 &');
  await eventually('a held seat', () => admin.sh('grep Granted held'));
  const before = await status();
  await servers[before.inControl - 1]?.sh('sudo kill -9 "$(cat /run/lic.pid)"');
  expect(await admin.sh('lic run --feature compare -- echo granted')).toContain('granted');
  expect((await status()).inControl).not.toBe(before.inControl);
  // The same line starts the killed server, and leaves the others alone.
  expect((await site.onEach((server) => server.run('setup', key))).join()).not.toContain('is the first administrator');

  const job = 'lic run --feature compare -- echo granted || echo FAILED';
  const load = admin.sh(`for user in 1 2; do until [ -e stop ]; do ${job}; done >>jobs & done; wait`);
  await acme.run('issue', 'example', '--renew', '1y');
  await eventually('the load', () => admin.sh('grep granted jobs'));
  expect(await servers[1].run('pull')).toMatch(/^acme: .*example-0003.* added/);
  await acme.run('issue', 'example', '--add', 'studio=5');
  await servers[2].sh('sudo systemctl start lic-pull');
  await admin.sh('touch stop');
  await load;
  expect(String(await admin.get('jobs'))).toMatch(/^(granted\n)+$/);
  const after = await status();
  expect(after.pools).toMatchObject([{ count: 30, inUse: 1 }]);
  expect(after.grants).toMatchObject([{ id: before.grants[0].id }]);
  expect(await servers[2].sh('systemd-analyze verify lic-pull.timer lic-pull.service 2>&1')).toBe('');
  expect(await servers[2].sh('cat /lib/systemd/system/lic-pull.service')).not.toContain('Restart');

  await using globex = await Vendor.make('globex');
  await publish(site, 'globex', globex);
  const secondKey = await globex.sell('example');
  for (const text of await site.onEach((server) => server.run('second-setup', secondKey)))
    expect(text).toMatch(/ports 7511, 7512\.\nGive your users:\n +GLOBEX_LICENSE_SERVERS=/);
  await acme.crash();
  await expect(servers[0].sh('sudo lic license pull')).rejects.toThrow(/acme: .*UNAVAILABLE.*globex: .*up to date/s);
  expect(await admin.run('try')).toMatch(excerptPattern(block('try-output')));

  // The tutorial says that one server suffices, and that it may be the admin machine.
  const alone = (name: string) => block(name).replace(/lic1(\.example[^,]*),\S+/, 'admin$1');
  await admin.sh('sudo mkdir -p /run/systemd/system');
  await admin.sh(alone('setup').replace('acme.example KEY', `globex.example ${await globex.sell('small')}`));
  await admin.run('take-secret');
  await admin.sh(alone('profile'));
  expect(await admin.run('try')).toMatch(excerptPattern(block('try-output')));
  expect(await admin.sh('lic admin list')).toContain('licadmin');
});
