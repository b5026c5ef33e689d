// No container engine takes part: the image's last stage is built in a chroot, and each service runs there with its
// volumes.

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { sh } from '@lic/support/shell';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { buildMsMax, releaseDirectory, repository } from './artifacts.ts';
import { DebianSystem, type Launch, whyNoDebian } from './debian-system.ts';
import { instructions } from './dockerfile.ts';

interface Service {
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly volumes: readonly string[];
  readonly read_only?: boolean;
}

const directory = join(repository, 'packaging/docker');

async function buildImage(system: DebianSystem): Promise<void> {
  const mounts = { '/release': await releaseDirectory() };
  for (const paths of instructions('COPY --from=build'))
    await system.sh(`mkdir -p ${/\S+(?=\/[^/ ]*$)/.exec(paths)?.[0]} && cp ${paths}`, { mounts });
  for (const script of instructions('RUN')) await system.sh(script);
}

async function launchOf(system: DebianSystem, service: Service): Promise<Launch> {
  const mounts: Record<string, string> = {};
  for (const [source = '', path = ''] of service.volumes.map((volume) => volume.split(':'))) {
    const volume = system.at(`/srv/${source === '.' ? 'project' : source}`);
    // A new named volume begins as a copy of the image's directory.
    if (!existsSync(volume)) await sh(`cp -a '${source === '.' ? directory : system.at(path)}' ${volume}`, directory);
    mounts[path] = volume;
  }
  return { user: instructions('USER').at(-1), env: service.environment, isReadOnly: service.read_only, mounts };
}

it('Compose accepts the file', async ({ skip }) => {
  skip(spawnSync('docker-compose', ['version']).status !== 0, 'needs docker-compose');
  expect(await sh('docker-compose -f compose.yaml config --services', directory)).toContain('secondary-2');
});

it('the services form a triad that survives the loss of a server', { timeout: buildMsMax }, async ({ skip }) => {
  skip(whyNoDebian !== undefined, whyNoDebian);
  await using system = await DebianSystem.make();
  await buildImage(system);
  const { setup, ...servers }: Record<'setup' | 'primary', Service> = parse(
    readFileSync(join(directory, 'compose.yaml'), 'utf8'),
    { merge: true },
  ).services;
  appendFileSync(system.at('/etc/hosts'), `127.0.0.1 ${Object.keys(servers).join(' ')}\n`);
  const entrypoint: readonly string[] = JSON.parse(instructions('ENTRYPOINT').join());
  const start = async (service: Service) =>
    system.start([...(service.entrypoint ?? entrypoint), ...(service.command ?? [])], await launchOf(system, service));
  const job = async () =>
    system.sh('lic run --feature compare -- echo seated', await launchOf(system, servers.primary));

  for (const up of ['first', 'second']) {
    const setUp = await start(setup);
    expect(await setUp.ended(), setUp.lines.join('\n')).toBe(0);
    const [primary, ...others] = await Promise.all(Object.values(servers).map(start));
    expect(await until(`a seat after the ${up} start`, job)).toBe('seated\n');
    // The second start has this webhook. Its port is the last server's, which refuses plain HTTP.
    const addWebhook = `echo http://127.0.0.1:7431/sesame | ${setup.entrypoint?.join(' ')} webhook slack
      stat -c %a /etc/lic/webhook.url /etc/lic/primary/config.yaml; grep -c urlFile /etc/lic/primary/config.yaml`;
    expect(await system.sh(addWebhook, await launchOf(system, setup))).toBe('600\n600\n1\n');
    await primary?.stop('SIGKILL');
    expect(await until('a seat without the primary', job)).toBe('seated\n');
    expect(await Promise.all(others.map((server) => server.stop('SIGTERM')))).toEqual([0, 0]);
  }
});
