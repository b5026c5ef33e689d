import { sh } from '@lic/support/shell';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import * as z from 'zod';
import { buildMsMax, builtPackage } from '../installed/artifacts.ts';
import { DebianSystem, whyNoDebian } from '../installed/debian-system.ts';
import { instructions } from '../installed/dockerfile.ts';
import { machineArchive, missingForMachines } from './machine.ts';
import { block } from './page.ts';
import { eventually, Site, shortLease } from './site.ts';

/** The settings that the stand-in for `docker` assumes or reads. */
const serviceSchema = z.object({
  image: z.literal('lic'),
  network_mode: z.literal('host'),
  init: z.literal(true),
  read_only: z.literal(true),
  // Without the label, SELinux would deny the container its directories.
  volumes: z.array(z.string().endsWith(':z')).transform((all) => all.map((volume) => volume.replace(/:z$/, ''))),
});

/** The last stage of the Dockerfile, with the executable of the package and the init that an engine adds. */
async function buildImage(image: DebianSystem): Promise<void> {
  await sh(`dpkg --fsys-tarfile '${await builtPackage('deb')}' | tar -x ./usr/bin/lic`, image.at('/'));
  await sh(`tar -xf '${await machineArchive()}' ./usr/bin/tini && touch etc/hosts`, image.at('/'));
  for (const script of instructions('RUN')) await image.sh(script);
}

/** Gives each server the page's `compose.yaml`, and its service in the form that the stand-in reads. */
function provide(site: Site): Promise<unknown> {
  const words = (name: string) =>
    z
      .array(z.string())
      .parse(JSON.parse(instructions(name).join()))
      .join(' ');
  const { volumes } = serviceSchema.parse(parse(block('compose')).services.lic);
  const service = `user=${instructions('USER').at(-1)} entrypoint=${words('ENTRYPOINT')} command='${words('CMD')}' volumes='${volumes.join(' ')}'`;
  return site.onEach(async (server) => {
    await server.put('service.env', service);
    await server.sh('sudo mv service.env /etc');
  });
}

it('docs/run/containers.md leads to a monitored triad of containers', { timeout: buildMsMax }, async ({ skip }) => {
  const missing = whyNoDebian ?? missingForMachines();
  skip(missing !== '', missing);
  await using image = await DebianSystem.make();
  await buildImage(image);
  await using site = await Site.make({ image: image.at('/') });
  await site.boot();
  await provide(site);

  const keys = await site.onEach((server) => server.run('container-identity'));
  await site.sign('acme', keys, { license: 'acme.lic', key: 'vendor.pub' });
  await site.onEach((server) => server.sh(`echo '${shortLease}' | sudo tee /srv/lic/etc/config.yaml`));
  for (const printed of await site.onEach((server) => server.run('container-start')))
    expect(printed).not.toContain('systemctl');
  await eventually('the first administrator', () => site.servers[0].run('container-first-admin'));
  await site.becomeAdministrator();
  await site.monitor();
  await site.serves();
  await site.admin.run('backup');

  const [first] = site.servers;
  await first.sh("echo 'origins: [https://shop.example.com]' | sudo tee -a /srv/lic/etc/config.yaml");
  await eventually('a reload', async () =>
    expect(await first.run('container-reconfigure')).toMatch(/"level".*origins/),
  );
  await first.run('container-upgrade');
  await site.serves();

  const saved = await site.onEach((server) => server.sh('sudo tar -czC /srv/lic etc | base64'));
  await site.bootServers();
  await provide(site);
  await site.onEach(async (server, at) => {
    await server.run('container-identity');
    await server.sh(`base64 -d <<<'${saved[at]}' | sudo tar -xzC /srv/lic`);
  });
  const [restored, ...others] = site.servers;
  await restored.put('first.gz', await site.admin.get('lic-backups/first.gz'));
  await restored.run('container-restore');
  for (const server of others) await server.sh('docker compose up -d');
  await site.serves();
});

it('Compose accepts the file of docs/run/containers.md', async ({ skip }) => {
  skip((await sh('command -v docker-compose || true', '/')) === '', 'needs docker-compose');
  expect(await sh(`docker-compose -f - config --services <<'EOF'\n${block('compose')}EOF`, '/')).toBe('lic\n');
});
