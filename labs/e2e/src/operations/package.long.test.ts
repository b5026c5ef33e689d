import { RunningProcess } from '@lic/support/lic-process';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { buildMsMax } from '../installed/artifacts.ts';
import { whyNoDebian } from '../installed/debian-system.ts';
import { missingForMachines } from './machine.ts';
import { setupReference } from './page.ts';
import { eventually, Site, shortLease } from './site.ts';

const webhook = `require('node:http')
  .createServer((request, answer) => request.on('data', (body) => console.log(String(body))).on('end', () => answer.end()))
  .listen(8080, () => console.log('listening'))`;

describe.skipIf(whyNoDebian !== undefined || missingForMachines() !== '')(
  'docs/run with the Debian package (needs Linux, root, mmdebstrap, iproute2 and systemd-container)',
  { timeout: 600_000 },
  () => {
    let site: Site;
    let keys: string[];
    let hasFailed = false;
    const says = (pattern: RegExp) =>
      eventually(String(pattern), async () => expect(await site.admin.sh('lic status || true')).toMatch(pattern));

    beforeAll(async () => {
      site = await Site.make();
      await site.boot();
    }, buildMsMax);
    afterAll(() => site?.[Symbol.asyncDispose]());
    beforeEach(({ skip, onTestFailed }) => {
      skip(hasFailed, 'each step builds on the earlier ones, and one has failed');
      onTestFailed(() => {
        hasFailed = true;
      });
    });

    it('leads from empty machines to a seat', async () => {
      await site.onEach((server) => server.run('install'));
      keys = await site.onEach((server) => server.run('identity'));
      await site.sign('acme', keys, { license: 'acme.lic', key: 'vendor.pub' });
      expect(await site.admin.run('inspect')).toContain('compare');
      await site.onEach((server) => server.run('configure'));
      await site.onEach((server) => server.sh(`echo '${shortLease}' | sudo tee -a /etc/lic/config.yaml`));
      await site.onEach((server) => server.run('start'));
      await eventually('the first administrator', () => site.servers[0].run('first-admin'));
      await site.becomeAdministrator();
      await site.serves();
    });

    it('has the true modes of the files, and finds the log', async () => {
      const rows = [...setupReference.matchAll(/^\| `(\/\S+)` \| (\d{3}) \|/gm)];
      const found = await site.servers[0].sh(`sudo stat -c '%n %a %U' ${rows.map(([, path]) => path).join(' ')}`);
      expect(found).toBe(rows.map(([, path, mode]) => `${path} ${mode} lic\n`).join(''));
      expect(await site.servers[0].run('journal')).toMatch(/^\{"level":/m);
    });

    it('takes a backup, and lets cron take the next', async () => {
      expect(await site.admin.run('backup')).toContain('is complete and intact');
      await site.admin.sh("sudo sed -i 's/^30 2/* */' /etc/cron.d/lic-backup");
    });

    it('sets up Prometheus', () => site.monitor());

    it('sends alerts after a reload', async () => {
      const [enter = '', ...args] = site.lab.host('admin').enter;
      await using receiver = new RunningProcess(enter, ...args, process.execPath, '-e', webhook);
      await receiver.line('listening');
      const alerts = 'alerts: { webhooks: [{ url: "http://admin.example.com:8080/" }] }';
      await site.onEach((server) => server.sh(`echo '${alerts}' | sudo tee -a /etc/lic/config.yaml`));
      await site.onEach((server) => server.run('reconfigure'));
      await eventually('a test of all servers', () => site.admin.run('alerts-test'));
      expect(await receiver.line('"sender":"lic3"')).toContain('"state":"test"');
    });

    it('loads a new license, and gives and takes a right', async () => {
      await site.sign('acme', keys, { license: 'renewed.lic', key: 'vendor.pub' });
      expect(await site.admin.run('renew')).toContain('is added');
      expect(await site.admin.run('administrators')).toMatch(/ann .*undrain/);
    });

    it('upgrades one server after the other', async () => {
      for (const server of site.servers.toReversed()) {
        await server.run('upgrade');
        await site.serves();
      }
    });

    it('serves a second vendor beside the first', async () => {
      await site.sign('globex', keys, { license: 'globex.lic', key: 'globex.pub' });
      // Only the last machine has a program at the first free port, and the others must avoid that port too.
      const [enter = '', ...args] = site.lab.host('lic3').enter;
      await using occupant = new RunningProcess(
        enter,
        ...args,
        process.execPath,
        '-e',
        webhook.replace('8080', '7512'),
      );
      await occupant.line('listening');
      for (const server of site.servers)
        expect(await server.run('second-start')).toMatch(/alerts\.\nStarted.*7611, 7612/s);
      const both = /^acme +In sync .*\nglobex +(In sync|Not open yet) .*example\.com:7612/m;
      await eventually('the second triad', async () => expect(await site.admin.run('second-status')).toMatch(both));
      await eventually('the same on a server', async () =>
        expect(await site.servers[2].run('second-local')).toMatch(both),
      );
      expect(await site.servers[0].sh('sudo find /etc/lic/globex ! -user lic')).toBe('');
      await site.serves();
      await site.onEach((server) => server.sh('sudo systemctl stop lic@globex'));
    });

    it('resyncs an empty data directory', async () => {
      await site.servers[2].run('empty');
      await site.serves();
    });

    it('notices three old directories by a client that holds a later seat, and goes on from them', async () => {
      const whileStopped = async (script: string) => {
        await site.onEach((server) => server.sh('sudo systemctl stop lic'));
        await site.onEach((server) => server.sh(`sudo sh -ec '${script}' && sudo systemctl start lic`));
      };
      await whileStopped('cp -a /var/lib/lic /root/copy');
      await site.serves();
      await site.admin.sh('setsid lic checkout compare >held 2>&1 &');
      await eventually('a held seat', () => site.admin.sh('grep Granted held'));
      await whileStopped('rm -r /var/lib/lic; mv /root/copy /var/lib/lic');
      await says(/ROLLED_BACK/);
      await site.admin.run('rolled-back');
      await site.serves();
      expect(await site.admin.sh('lic status')).not.toContain('ROLLED_BACK');
    });

    it('goes on from one server after two are lost', async () => {
      const [last, ...lost] = site.servers;
      for (const server of lost) await server.sh('sudo systemctl stop lic');
      await says(/^No quorum/);
      await eventually('a recovery', () => last.run('recover'));
      for (const server of lost) await server.run('empty');
      await site.serves();
    });

    it('restores the backup of cron on three new machines', async () => {
      await eventually('a backup by cron', () => site.admin.sh('set lic-backups/[A-Z]??.gz; cp $1 nightly.gz'));
      await site.onEach((server) => server.run('save-keys'));
      const saved = await site.onEach((server) => server.get('lic-keys.tar.gz'));
      await site.bootServers();
      await site.onEach(async (server, at) => {
        await server.run('install');
        await server.put('lic-keys.tar.gz', saved[at] ?? '');
        await server.run('restore-keys');
      });
      const [first, ...others] = site.servers;
      await first.put('first.gz', await site.admin.get('nightly.gz'));
      await first.run('restore');
      for (const server of others) await server.run('join');
      await says(/^In sync/);
      await site.admin.run('restored');
      await site.serves();
    });

    it('forms a triad without its third server', async () => {
      const [first, second, third] = site.servers;
      await site.onEach((server) => server.sh('sudo systemctl stop lic'));
      for (const server of [first, second]) await server.run('empty');
      await eventually('two servers form', () => first.run('form'));
      await third.run('empty');
      await eventually('three servers in sync', () =>
        site.admin.sh("env -u LIC_ADMIN_TOKEN lic status | grep '^In sync'"),
      );
    });
  },
);
