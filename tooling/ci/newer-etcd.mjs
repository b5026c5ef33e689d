// Runs before anything is installed, so it imports only Node's built-in modules.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unpackDebian } from './unpack-debian.mjs';

/** This Debian release has etcd 3.5, whose errors differ from those of 3.4. */
const release = 'trixie';
const directory = fileURLToPath(new URL('../../node_modules/.debian-etcd', import.meta.url));

/** Some tests run again with this directory first on the PATH. */
export const newerEtcdDirectory = join(directory, 'usr/bin');

/** The reason for skipping its tests. Empty if it is installed. */
export const missingNewerEtcd = () =>
  existsSync(join(newerEtcdDirectory, 'etcd')) ? '' : 'needs etcd 3.5: node tooling/ci/newer-etcd.mjs, on Debian';

export const installNewerEtcd = () => {
  if (missingNewerEtcd() !== '') unpackDebian({ title: 'etcd 3.5', release, packages: ['etcd-server'], directory });
};

if (process.argv[1] === fileURLToPath(import.meta.url)) installNewerEtcd();
