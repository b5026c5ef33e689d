import { basename, dirname } from 'node:path';
import { expect, it } from 'vitest';
import { buildMsMax } from '../installed/artifacts.ts';
import { builtImage, whyNoImage } from './image.ts';
import { missingForMachines } from './machine.ts';
import { block, named } from './page.ts';
import { eventually, Site } from './site.ts';

const missing = whyNoImage ?? missingForMachines();

const withPodman = (script: string) => script.replaceAll(/^docker /gm, `${named('sudo podman')} `);

/** The test's machine may have no cgroup controllers, and can't raise its limit on files. */
const withoutLimits = `printf '[containers]\\npids_limit = 0\\n' | sudo tee /etc/containers/containers.conf
  sed -i /ulimits/d compose.yaml`;

it('Podman runs the server of docs/run/containers.md, also after a reboot', { timeout: buildMsMax }, async ({
  skip,
}) => {
  skip(missing !== '', missing);
  const image = await builtImage();
  await using site = await Site.make({ hasPodman: true, image: dirname(image) });
  const server = await site.bootMachine('lic1');
  const logs = (text: RegExp) =>
    eventually(String(text), async () => expect(await server.sh(withPodman('docker compose logs 2>&1'))).toMatch(text));
  await server.put('compose.yaml', block('compose'));
  await server.sh(`${withoutLimits}\nsudo podman load -i /image/${basename(image)}`);
  await server.run('podman-boot');

  // The other two servers of this triad never start.
  const keys = [await server.sh(withPodman(block('container-identity')))];
  for (const path of ['/tmp/2', '/tmp/3'])
    keys.push(await server.sh(withPodman(`docker compose run --rm lic identity -o ${path}`)));
  await site.sign('acme', keys, { license: 'acme.lic', key: 'vendor.pub' });
  await server.sh(withPodman(block('container-start')));
  await logs(/forming/);
  await server.sh(withPodman(block('container-reconfigure')));
  await logs(/reloaded/);
  await server.sh(withPodman(block('container-upgrade')));
  await logs(/forming/);

  await server.reboot();
  await eventually('the server', () => server.sh(': </dev/tcp/127.0.0.1/7411'));
});
