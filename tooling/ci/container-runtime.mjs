// Runs before anything is installed, so it imports only Node's built-in modules.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unpackDebian } from './unpack-debian.mjs';

const directory = fileURLToPath(new URL('../../node_modules/.debian-containerd', import.meta.url));
const packages = ['containerd', 'runc', 'containernetworking-plugins', 'busybox-static'];

/** Unpacks what a Kubernetes node runs pods with. Installing these packages would conflict with Docker's. */
export const installContainerRuntime = () => {
  if (existsSync(join(directory, 'usr/bin/containerd'))) return;
  unpackDebian({ title: 'containerd', release: 'bookworm', packages, directory });
};
