import { excerptPattern } from '@lic/support/console-blocks';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { packageFormats } from '../installed/artifacts.ts';
import { Vendor } from '../setup/vendor.ts';
import { missingForMachines } from './machine.ts';
import { block } from './page.ts';
import { eventually, Site } from './site.ts';

const missing = missingForMachines();

const title = 'with the %s, one key leads to a seat that is held through a renewal and a replaced server';

it.for(packageFormats)(title, { timeout: 900_000 }, async (format, { skip }) => {
  skip(missing !== '', missing);
  await using site = await Site.make({ isQuick: true, format });
  await using acme = await Vendor.make('acme');
  await site.boot();
  const { admin, servers } = site;
  for (const text of await site.onEach((server) => server.run('install')))
    expect(text).not.toContain('Send these lines');
  await site.publish('acme', acme);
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
  // Without the stop, systemd would restart it.
  await servers[before.inControl - 1]?.sh('sudo systemctl kill -s KILL lic; sudo systemctl stop lic');
  expect(await admin.sh('lic run --feature compare -- echo granted')).toContain('granted');
  expect((await status()).inControl).not.toBe(before.inControl);
  // The same line starts the killed server, and leaves the others alone.
  expect((await site.onEach((server) => server.run('setup', key))).join()).not.toContain('is the first administrator');

  // A typing error fails a reload and a restart, so that a script stops before the next server.
  await site.serves();
  await servers[2].sh("echo 'logLevl: info' | sudo tee -a /etc/lic/config.yaml");
  await expect(servers[2].sh('sudo systemctl reload lic')).rejects.toThrow('Job for lic.service failed');
  await servers[2].sh('systemctl is-active lic');
  await expect(servers[2].sh('sudo systemctl restart lic')).rejects.toThrow('Job for lic.service failed');
  const journal = (priority: string) =>
    servers[2].sh(`sudo journalctl --sync && sudo journalctl -t lic -o cat -p ${priority}`);
  expect(await journal('warning')).toContain('logLevl');
  expect(await journal('warning')).not.toContain('"level":"info"');
  expect(await journal('info')).toMatch(/^\{"level":"info".*\}$/m);
  await servers[2].sh("sudo sed -i '$d' /etc/lic/config.yaml");

  // A server pulls soon after its start, so the reboot stands for the day that passes.
  await acme.run('issue', 'example', '--renew', '1y');
  await servers[2].reboot();
  await servers[2].sh('sudo systemctl reload lic');
  await eventually('the renewal', () => servers[2].sh('grep -q example-0003 /etc/lic/license.lic'));

  const stopLoad = await site.load();
  await acme.run('issue', 'example', '--add', 'studio=3');
  // A server's own pull may come first.
  expect(await servers[1].run('pull')).toMatch(/^acme: .*(example-0004.* added|up to date)/);
  expect((await status()).pools).toMatchObject([{ count: 28 }]);
  await acme.run('issue', 'example', '--add', 'studio=2');
  await servers[2].sh('sudo systemctl enable --now lic-pull.timer && sudo systemctl start lic-pull');
  expect(await stopLoad()).toMatch(/^(granted\n)+$/);

  const successor = await site.replaceServer(2);
  await successor.run('install');
  const joined = successor.sh(`set -o pipefail; ${block('setup').trim().replace('KEY', key)} | tee printed`);
  joined.catch(() => {});
  const request = await until(
    'the request',
    async () => JSON.parse(await acme.run('office', 'orders')).serverRequests[0],
  );
  await acme.run('office', 'orders', 'example', '--accept', request.reference);
  const admit = await until('the line to confirm', () => successor.sh('grep "license admit" printed'));
  await servers[0].sh(`${admit.trim()} --yes`);
  expect(await joined).toMatch(excerptPattern(block('setup-output')));
  await site.serves();
  expect(String(await admin.get('held'))).not.toMatch(/LOST|ENDED/);
  const after = await status();
  expect(after.servers).toMatchObject([{ member: 'voter' }, { member: 'voter' }, { member: 'voter' }]);
  expect(after.pools).toMatchObject([{ count: 30, inUse: 1 }]);
  expect(after.grants).toMatchObject([{ id: before.grants[0].id }]);
  expect(await servers[2].sh('systemd-analyze verify lic-pull.timer lic-pull.service 2>&1')).toBe('');
  expect(await servers[2].sh('cat /usr/lib/systemd/system/lic-pull.service')).not.toContain('Restart');

  await using globex = await Vendor.make('globex');
  await site.publish('globex', globex);
  const secondKey = await globex.sell('example');
  for (const text of await site.onEach((server) => server.run('second-setup', secondKey)))
    expect(text).toMatch(/ports 7511, 7512\.\nGive your users:\n +GLOBEX_LICENSE_SERVERS=/);
  await acme.crash();
  await expect(servers[0].sh('sudo lic license pull')).rejects.toThrow(/acme: .*UNAVAILABLE.*globex: .*up to date/s);
  expect(await admin.run('try')).toMatch(excerptPattern(block('try-output')));

  // The tutorial says that one server suffices, and that it may be the admin machine.
  const alone = (name: string) => block(name).replace(/lic1(\.example[^,]*),\S+/, 'admin$1');
  await admin.sh(alone('setup').replace('acme.example KEY', `globex.example ${await globex.sell('small')}`));
  await admin.run('take-secret');
  await admin.sh(alone('profile'));
  expect(await admin.run('try')).toMatch(excerptPattern(block('try-output')));
  expect(await admin.sh('lic admin list')).toContain('licadmin');
});
