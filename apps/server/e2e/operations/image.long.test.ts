// Buildah builds the Dockerfile, since it needs neither a daemon nor cgroups. No registry of images is asked: the base images are made here.
import { spawnSync } from '@lic/support/children';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { productVersion } from '../../src/system/product-version.ts';
import { buildMsMax, snapshot } from '../installed/artifacts.ts';
import { minimalArchive, whyNoDebian } from '../installed/debian-system.ts';
import { named } from './page.ts';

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

it('the command of docs/operations/containers.md builds an image whose user runs lic', { timeout: buildMsMax }, async ({
  skip,
}) => {
  skip(whyNoDebian !== undefined, whyNoDebian);
  skip(spawnSync('buildah', ['--version']).status !== 0, 'needs buildah');
  await using store = await TemporaryDirectory.make();
  const setUp = `export BUILDAH_ISOLATION=chroot
    buildah() { command buildah --root '${store.at('root')}' --runroot '${store.at('run')}' --storage-driver vfs "$@"; }`;
  const clone = await snapshot();
  const run = (script: string) => sh(`${setUp}\n${script}`, clone);
  await run(baseImages(await minimalArchive()));
  await run(named('docker build -t lic .', { 'docker build': 'buildah build --pull-never' }));

  const container = (await run('buildah from --pull-never lic')).trim();
  const printed = await run(`buildah run ${container} sh -ec 'id -u; lic --version; lic identity -o /etc/lic'`);
  expect(printed).toMatch(new RegExp(`^7411\n${productVersion}\n.*ed25519:`, 's'));
});
