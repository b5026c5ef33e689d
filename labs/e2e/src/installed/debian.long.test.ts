import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildMsMax, installCommands } from './artifacts.ts';
import { DebianSystem, whyNoDebian } from './debian-system.ts';

describe.skipIf(whyNoDebian !== undefined)(`the Debian package${whyNoDebian ? ` (${whyNoDebian})` : ''}`, () => {
  let system: DebianSystem;
  const env = { LIC_SERVERS: 'tls://127.0.0.1:7411', LIC_VENDOR_KEY: '/vendor.pub' };
  const serves = () => until('the server serves', () => system.sh('lic status', { env }));

  beforeAll(async () => {
    system = await DebianSystem.withLic();
    await system.sh('lic keygen -o /root/vendor && install -m 644 /root/vendor/vendor.pub /');
  }, buildMsMax);
  afterAll(() => system?.[Symbol.asyncDispose]());

  /** The vendor's part: a license for the server whose identity key is in this directory. */
  async function sign(directory: string, file: string): Promise<void> {
    const [key] = /ed25519:[\w-]+/.exec(await system.sh(`lic identity -o ${directory}`, { user: 'lic' })) ?? [];
    const servers = [{ rank: 1, name: 'only', address: env.LIC_SERVERS, key }];
    const features = [{ name: 'compare', version: '1.0', count: 2, leaseSeconds: 10 }];
    await writeFile(
      system.at('/terms.json'),
      JSON.stringify({ vendor: 'acme', licensee: 'Example', servers, features }),
    );
    await system.sh(`lic sign /terms.json -k /root/vendor/vendor.key -o ${file} && cp /vendor.pub ${directory}`);
  }

  it('has one executable that runs a triad without Node', async () => {
    expect(await system.sh('command -v node || lic --version 2>&1')).toBe(`${productVersion}\n`);
    const triad = system.start(['lic', 'triad', '--tls', '--dir', '/tmp/triad'], { user: 'nobody' });
    expect(await triad.line('status --dir')).toMatch(/^ +lic status/);
    expect(await system.sh('lic run --dir /tmp/triad --feature compare -- echo seated')).toBe('seated\n');
    await system.sh('ln -s "$(command -v lic)" /tmp/lmutil && ln -s "$(command -v lic)" /tmp/lmstat');
    for (const name of ['/tmp/lmutil lmstat', 'PATH=/tmp:$PATH lmstat'])
      expect(await system.sh(`${name} --dir /tmp/triad -f compare`)).toContain('\nUsers of compare: ');
    expect(await triad.stop('SIGINT')).toBe(0);
  });

  it('has the hooks for Slurm, which every user can run', async () => {
    expect(await system.sh('stat -c %a /usr/share/lic/slurm/lic-*')).toBe('755\n'.repeat(3));
  });

  it.each(['lic', 'lic@acme', 'lic-agent', 'lic-office', 'lic-hosting'])(
    'has a unit %s that systemd accepts, with an exposure of at most 2 of 10',
    async (unit) => {
      expect(await system.sh(`systemd-analyze verify ${unit}.service 2>&1`)).toBe('');
      await system.sh(`systemd-analyze security --offline=true --threshold=20 ${unit}.service`);
      await system.sh(
        `grep -x RestartForceExitStatus=SIGHUP /usr/lib/systemd/system/${unit.replace('acme', '')}.service`,
      );
    },
  );

  it('names missing configuration, and exits with the code that stops systemd from restarting it', async () => {
    const server = await system.startUnit('lic');
    expect(await server.ended()).toBe(2);
    expect(server.lines.join('\n')).toMatch(/license.*vendorKey/s);
  });

  it('serves after two lines of configuration, also through the agent, and updates its license file', {
    timeout: 300_000,
  }, async () => {
    await sign('/etc/lic', '/etc/lic/license.lic');
    await system.sh(String.raw`sed -i 's/^#\(\w\)/\1/' /etc/lic/config.yaml`);
    await using server = await system.startUnit('lic');
    expect(await serves()).toContain(productVersion);

    expect(await system.sh('stat -c "%U:%G %a" /etc/lic/config.yaml')).toBe('root:lic 640\n');
    const status = await system.sh('lic status 2>&1', { user: 'nobody' });
    expect(status).toContain(productVersion);
    expect(status).not.toMatch(/not verified|public copy/);

    await system.sh('env | grep ^LIC_ >>/etc/default/lic-agent', { env });
    await using agent = await system.startUnit('lic-agent');
    await agent.line('LIC_AGENT=/run/lic/agent.sock');
    // Checkouts open one longest hold after a first start.
    const job = 'LIC_AGENT=/run/lic/agent.sock lic run --feature compare --wait 200 -- echo seated 2>&1';
    expect(await system.sh(job, { user: 'lic' })).toMatch(/^(lic: waiting .* until checkouts open .*\n)?seated\n$/);

    await sign('/etc/lic', '/next.lic');
    await system.sh('lic reload /next.lic --token-file /var/lib/lic/admin.token', { env });
    await until('the license file is updated', () => system.sh('cmp /next.lic /etc/lic/license.lic'));
    expect(await server.stop('SIGTERM')).toBe(0);
  });

  it('serves another vendor as an instance', async () => {
    await sign('/etc/lic/acme', '/etc/lic/acme/license.lic');
    await system.sh("sed 's#/var/lib/lic#&/acme#' /etc/lic/config.yaml >/etc/lic/acme/config.yaml");
    await using _server = await system.startUnit('lic@acme');
    await serves();
    expect(existsSync(system.at('/var/lib/lic/acme/admin.token'))).toBe(true);
  });

  it("serves a vendor's office that is set up as the manual says", async () => {
    const page = '/usr/share/doc/lic/manual/docs/sell/service.md';
    const [, script] = /```sh systemd\n(.*?)```/s.exec(await system.sh(`cat ${page}`)) ?? [];
    await system.sh(`set -e; cd /root/vendor\n${script}`);
    await using service = await system.startUnit('lic-office');
    await service.line('http://127.0.0.1:8080');
    const sell = 'lic sell solo --product studio=1 --for 1y --machines 1 --json --office /var/lib/lic-office';
    const { key } = JSON.parse(await system.sh(sell, { user: 'lic-office' }));
    await system.sh(`echo ${'1a'.repeat(16)} >/etc/machine-id && lic activate http://127.0.0.1:8080 ${key}`);
    expect(await service.stop('SIGTERM')).toBe(0);
  });

  it('keeps keys and data through an upgrade, a removal and a purge', async () => {
    const kept = () =>
      system.sh(
        'find /var/lib/lic /etc/lic -type f ! -path /etc/lic/config.yaml ! -name config.public.yaml | sort | xargs sha256sum; stat -c %U /etc/lic',
      );
    const before = await kept();
    await system.sh('dpkg -i /tmp/lic.deb && apt-get remove -y lic && grep ^license: /etc/lic/config.yaml');
    expect(existsSync(system.at('/usr/bin/lic'))).toBe(false);
    expect(await kept()).toBe(before);
    await system.sh('dpkg --purge lic && apt-get install -y /tmp/lic.deb');
    expect(await kept()).toBe(before);
  });

  it("leaves no program, file or user behind after the manual's steps to uninstall it", async () => {
    // The test runs as root, and has no terminal for apt's question.
    await system.sh(installCommands('uninstall').replaceAll('sudo ', '').replace('apt purge', 'apt purge -y'));
    expect(['/usr/bin/lic', '/etc/lic', '/var/lib/lic'].filter((path) => existsSync(system.at(path)))).toEqual([]);
    expect(await system.sh('getent passwd lic || getent group lic || echo gone')).toBe('gone\n');
  });
});
