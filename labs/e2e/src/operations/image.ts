// Buildah builds the Dockerfile, since it needs neither a daemon nor cgroups. No registry of images is asked: the base
// images are made here.
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { madeOnce, snapshot } from '../installed/artifacts.ts';
import { minimalArchive, whyNoDebian } from '../installed/debian-system.ts';
import { named } from './page.ts';

/** Why the image can't be built here, as the reason of a skipped test. Undefined if it can. */
export const whyNoImage = spawnSync('buildah', ['--version']).status === 0 ? whyNoDebian : 'needs buildah';

/** A minimal Debian, and the same with this machine's Node and npm, which reach the package registry as they do here. */
const baseImages = (archive: string) => `
  base=$(buildah from scratch)
  buildah add -q $base '${archive}' /
  buildah config --env PATH=/usr/local/bin:/usr/sbin:/usr/bin $base
  buildah commit -q $base docker.io/library/debian:bookworm-slim
  buildah run $base apt-get install -y libatomic1
  home=$(dirname '${process.execPath}')/..
  buildah copy -q $base '${process.execPath}' /usr/local/bin/node
  buildah copy -q $base "$(ls "$home"/LICENSE "$home"/share/doc/nodejs/{LICENSE,copyright} 2>/dev/null | head -1)" /usr/local/LICENSE
  buildah copy -q $base "$(dirname "$(realpath "$(which npm)")")/.." /usr/local/lib/node_modules/npm
  buildah run $base sh -c 'for name in npm npx; do ln -s ../lib/node_modules/npm/bin/$name-cli.js /usr/local/bin/$name; done'
  buildah config --env npm_config_registry="$(npm config get registry)" $base
  if [ -n "$NODE_EXTRA_CA_CERTS" ]; then
    buildah copy -q $base "$NODE_EXTRA_CA_CERTS" /etc/authorities.pem
    buildah config --env NODE_EXTRA_CA_CERTS=/etc/authorities.pem $base
  fi
  buildah commit -q --rm $base docker.io/library/node:26-bookworm`;

/** Runs a script in which `buildah` has an empty store. */
export async function withBuildah(script: string, cwd: string): Promise<string> {
  await using store = await TemporaryDirectory.make();
  const setUp = `export BUILDAH_ISOLATION=chroot
    buildah() { command buildah --root '${store.at('root')}' --runroot '${store.at('run')}' --storage-driver vfs "$@"; }`;
  return await sh(`${setUp}\n${script}`, cwd);
}

/** An archive of the image `lic:latest`, as `docker save` writes it. `LIC_IMAGE` names one that exists already. */
export async function builtImage(): Promise<string> {
  if (process.env.LIC_IMAGE !== undefined) return process.env.LIC_IMAGE;
  const directory = await madeOnce('image', async (path) => {
    const script = `${baseImages(await minimalArchive())}
      ${named('docker build -t lic .', { 'docker build': 'buildah build --pull-never' })}
      buildah push -q lic 'docker-archive:${path}/lic.tar:lic:latest'`;
    await withBuildah(script, await snapshot());
  });
  return join(directory, 'lic.tar');
}
