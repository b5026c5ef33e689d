// What the package's units and scripts report on a real systemd. `one-key.long.test.ts` has the typing error.
import { readFile } from 'node:fs/promises';
import { whyNotBuilt } from '@lic/support/build-release';
import { previousRelease } from '@lic/support/releases';
import { expect, it } from 'vitest';
import { buildMsMax, packageOfCommit } from '../installed/artifacts.ts';
import { whyNoDebian } from '../installed/debian-system.ts';
import { Vendor } from '../setup/vendor.ts';
import { missingForMachines } from './machine.ts';
import { laterPackage } from './packages.ts';
import { eventually, Site } from './site.ts';

const missing = whyNoDebian ?? missingForMachines();
const timeout = buildMsMax;
const errors = 'sudo journalctl --sync; sudo journalctl -t lic -p warning -o cat';
const seat = 'lic run --feature compare --wait 200 -- echo granted';

it('upgrades the previous release after lic setup, and rolls back', { timeout }, async ({ skip }) => {
  const { commit } = previousRelease;
  const reason = whyNotBuilt(commit) ?? missing;
  skip(reason !== '', reason);
  await using site = await Site.make();
  await using acme = await Vendor.make('acme');
  const server = await site.bootMachine('lic1');
  await site.publish('acme', acme);
  await server.put('old.deb', await readFile(await packageOfCommit('deb', commit)));
  await server.sh(`sudo apt install -y ca-certificates ./old.deb
    sudo tee -a /etc/ssl/certs/ca-certificates.crt <vendor.pem
    sudo lic setup https://licenses.acme.example ${await acme.sell('example')} --servers lic1.example.com`);
  const config = () => server.sh('stat -c "%U %a" /etc/lic /etc/lic/config.yaml; sudo cat /etc/lic/config.yaml');
  const pid = () => server.sh('systemctl show -P MainPID lic');
  // An upgrade makes the configuration private, and changes nothing else.
  const configured = (await config()).replace('lic 644', 'lic 600');
  const oldPid = await pid();

  // Standard input is closed, so a prompt fails the command. A changed template is what would cause one.
  await server.put('next.deb', await readFile(await laterPackage('deb')));
  const upgrade = await server.sh('sudo dpkg -i next.deb 2>&1');
  expect(upgrade).toContain('Running services use the earlier version');
  expect(upgrade).not.toMatch(/warning|is stopped/);
  expect(await config()).toBe(configured);
  expect(await server.sh(`sudo systemctl reload lic && ${seat}`)).toContain('granted');
  expect(await pid()).toBe(oldPid);

  // A held upgrade and its rollback, as in the manual.
  await server.sh("echo 'holdUpgrade: true' | sudo tee -a /etc/lic/config.yaml && sudo systemctl restart lic");
  expect(await server.sh(seat)).toContain('granted');
  await server.sh(`sudo systemctl stop lic
    sudo -u lic sed -i /holdUpgrade/d /etc/lic/config.yaml
    mv lic_1_all.deb new.deb && cp old.deb lic_0_all.deb`);
  await server.run('rollback');
  // The older command doesn't read the configuration's public copy, so docs/run/upgrading.md has this step.
  await server.sh('sudo chmod o+r /etc/lic/config.yaml');
  expect(await server.sh(seat)).toContain('granted');
  await server.sh('rm lic_0_all.deb && mv new.deb lic_1_all.deb && sudo dpkg -i lic_1_all.deb');
  expect(await config()).toBe(configured);

  await server.sh('sudo apt remove -y lic');
  const advice = /^lic\.service is stopped\. Start it with: (.*)/m.exec(await server.run('install'))?.[1];
  expect(await config()).toBe(configured);
  expect(await server.sh(`${advice} && ${seat}`)).toContain('granted');
});

it('reports the start of each unit', { timeout }, async ({ skip }) => {
  skip(missing !== '', missing);
  await using site = await Site.make();
  const server = await site.bootMachine('lic1');
  const fails = (command: string) =>
    expect(server.sh(`sudo systemctl ${command}`), command).rejects.toThrow(/Job for .* failed/);
  await server.run('install');
  expect(await server.sh('dpkg -s lic')).not.toContain('config.yaml');
  // On Debian 13, no other package has directories in /lib, so a purge would try to remove them, and warn.
  expect(await server.sh('dpkg -L lic')).not.toMatch(/^\/lib/m);
  await server.sh('echo LIC_VENDOR_KEY=/missing.pub | sudo tee /etc/default/lic-agent');
  for (const unit of ['lic', 'lic@globex', 'lic-agent', 'lic-office']) await fails(`start ${unit}`);
  expect(await server.sh(errors)).toMatch(/^ +license: .*\n +vendorKey: /m);

  // The other two servers of this triad never start.
  const identities = ['/etc/lic', '/tmp/2', '/tmp/3'].map((path) => server.sh(`sudo -u lic lic identity -o ${path}`));
  await site.sign('acme', await Promise.all(identities), { license: 'acme.lic', key: 'vendor.pub' });
  await server.run('configure');
  // Without systemd, a server would wait for room on a full disk.
  await server.sh('sudo mount -t tmpfs -o size=4k,uid=lic,gid=lic,mode=700 none /var/lib/lic');
  await server.sh('lic --version | sha256sum | cut -c-43 | sudo -u lic tee /var/lib/lic/admin.token');
  await fails('start lic');
  expect(await server.sh(errors)).toContain('ENOSPC');
  await server.sh('sudo systemctl stop lic && sudo umount /var/lib/lic');
  await server.run('start');
  expect(await server.sh('lic status || true')).toContain('lic2');

  // A further server with the same ports fails again and again, with an exit code after which systemd retries.
  await server.sh(
    `sudo -u lic sh -ec 'cd /etc/lic; mkdir globex; cp *.* globex; sed -i s,/var/lib/lic,\\&/globex, globex/config.yaml'`,
  );
  await fails('start lic@globex');
  await eventually('a retry', () => server.sh('[ "$(systemctl show -P NRestarts lic@globex)" -gt 1 ]'));
  await fails('start lic@globex');
  expect(await server.sh(errors)).toMatch(/^\{"level":"error".*could not start/m);
  await server.sh('sudo systemctl stop lic && sudo systemctl restart lic@globex && sudo systemctl reload lic@globex');

  await server.sh(`printf 'LIC_SERVERS=tls://lic1:7411\\nLIC_VENDOR_KEY=/etc/lic/vendor.pub\\n' | sudo tee /etc/default/lic-agent
    sudo systemctl restart lic-agent && sudo -u lic lic agent status --socket /run/lic/agent.sock`);
  const page = await readFile(new URL('../../../../docs/sell/service.md', import.meta.url), 'utf8');
  await server.put('office.sh', /```sh systemd\n(.*?)```/s.exec(page)?.[1] ?? '');
  await server.sh(`lic keygen -o keys && cd keys && sudo sh -e ../office.sh
    sudo systemctl restart lic-office && : </dev/tcp/127.0.0.1/8080`);
});

it('starts and stops a unit with the systemd-notify and the filter of systemd 239', { timeout }, async ({ skip }) => {
  skip(missing !== '', missing);
  await using site = await Site.make({ isQuick: true });
  const server = await site.bootMachine('lic1');
  const imitation = '[ "$1" = --version ] && echo systemd 239 || /usr/bin/systemd-notify --no-block "$@"';
  await server.put('systemd-notify', `#!/bin/sh\n${imitation}\n`);
  await server.run('install');
  await server.sh(`sudo install systemd-notify /usr/local/bin
    sudo sed -i 's/ @pkey//' /usr/lib/systemd/system/lic.service && sudo systemctl daemon-reload`);
  const identities = ['/etc/lic', '/tmp/2', '/tmp/3'].map((path) => server.sh(`sudo -u lic lic identity -o ${path}`));
  await site.sign('acme', await Promise.all(identities), { license: 'acme.lic', key: 'vendor.pub' });
  await server.run('configure');
  const status = await server.sh('sudo timeout 120 systemctl start lic && systemctl status lic');
  expect(status).toMatch(/active \(running\).*\d logger /s);
  await server.sh('sudo systemctl reload lic && sudo timeout 120 systemctl restart lic && sudo systemctl stop lic');
  expect(await server.sh('systemctl show -P Result lic')).toBe('success\n');
  expect(await server.sh(errors)).not.toContain('systemd may not know');
});
