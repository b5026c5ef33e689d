import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { buildMsMax, packageFormats } from '../installed/artifacts.ts';
import { Vendor } from '../setup/vendor.ts';
import { missingForMachines } from './machine.ts';
import { laterPackage, packageFiles } from './packages.ts';
import { eventually, Site } from './site.ts';

const missing = missingForMachines();

/** dpkg asks about a file that both the administrator and the package have changed. rpm keeps the administrator's. */
const commands = {
  deb: {
    upgrade: 'sudo dpkg -i --force-confold lic_*.deb',
    version: 'dpkg-query -W lic | cut -f2',
    remove: 'sudo apt remove -y lic',
  },
  rpm: {
    upgrade: 'sudo dnf install -y lic-*.rpm',
    version: "sudo rpm -q --qf '%{VERSION}\\n' lic",
    remove: 'sudo dnf remove -y lic',
  },
};

const settings = `sudo sh -ec 'stat -c "%n %U %a" /etc/lic /etc/lic/* /var/lib/lic; sha256sum /etc/lic/*'`;
const state = 'systemctl show -p MainPID -p ActiveState -p UnitFileState -p NeedDaemonReload lic lic-pull.timer';

it.for(packageFormats)(
  'the %s upgrades under load, and its removal keeps keys and data',
  { timeout: buildMsMax },
  async (format, { skip }) => {
    skip(missing !== '', missing);
    const { upgrade, version, remove } = commands[format];
    const later = await readFile(await laterPackage(format));
    await using site = await Site.make({ isQuick: true, format });
    await using acme = await Vendor.make('acme');
    await site.boot();
    const { admin, servers } = site;
    const [first, second, third] = servers;
    for (const text of await site.onEach((server) => server.run('install'))) expect(text).toContain('sudo lic setup');
    expect(await first.sh("sudo stat -c '%U %a' /etc/lic /etc/lic/identity.key /var/lib/lic")).toBe(
      'lic 755\nlic 600\nlic 700\n',
    );
    await site.publish('acme', acme);
    const key = await acme.sell('example');
    await site.onEach((server) => server.run('setup', key));
    await first.run('take-secret');
    await admin.put('vendor.pub', await first.get('vendor.pub'));
    await site.becomeAdministrator();
    await site.serves();
    await admin.sh('setsid lic checkout compare >held 2>&1 &');
    await eventually('a held seat', () => admin.sh('grep Granted held'));
    const stopLoad = await site.load();
    await site.onEach((server) => server.put(packageFiles[format], later));

    // The package alone restarts nothing, although the old version's removal scripts run.
    await third.sh("echo '# mine' | sudo tee -a /etc/default/lic-agent; sudo systemctl enable --now lic-pull.timer");
    const [configured, running] = [await third.sh(settings), await third.sh(state)];
    const printed = await third.sh(upgrade);
    expect(printed).toContain('Running services use the earlier version');
    expect(printed).not.toMatch(/lic setup|is stopped|stay in/);
    expect([await third.sh(settings), await third.sh(state)]).toEqual([configured, running]);
    expect(await third.sh('tail -1 /etc/default/lic-agent')).toBe('# mine\n');
    await third.sh('sudo systemctl restart lic');
    await site.serves();
    for (const server of [second, first]) {
      await server.run('upgrade');
      await site.serves();
    }
    expect(await site.onEach((server) => server.sh(version))).toEqual(['999\n', '999\n', '999\n']);

    await third.sh(remove);
    expect(await third.sh('systemctl is-active lic lic-pull.timer || true')).toBe('inactive\ninactive\n');
    await third.sh('[ ! -e /usr/bin/lic ]; [ ! -e /usr/share/lic ]; sudo test -d /var/lib/lic/log');
    expect(await third.sh(settings)).toBe(configured);
    // With apt, a purge disables the services.
    expect(await third.sh("find /etc/systemd/system -name 'lic*' | wc -l")).toBe(format === 'deb' ? '2\n' : '0\n');
    const advice = /sudo systemctl (start lic\.service|enable --now lic)$/m.exec(await third.run('install'))?.[0];
    expect(await third.sh(settings)).toBe(configured);
    await third.sh(String(advice));
    await site.serves();
    expect(await stopLoad()).toMatch(/^(granted\n)+$/);
    expect(String(await admin.get('held'))).not.toMatch(/LOST|ENDED/);
  },
);
