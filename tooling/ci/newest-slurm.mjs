// Runs before anything is installed, so it imports only Node's built-in modules.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unpackDebian } from './unpack-debian.mjs';

const directory = fileURLToPath(new URL('../../node_modules/.debian-slurm', import.meta.url));
const slurm = ['slurmctld', 'slurmd', 'slurmdbd', 'slurm-client', 'slurm-wlm-basic-plugins', 'slurm-wlm-mysql-plugin'];

/** Unpacks the Slurm of Debian 14 with its C library. A long test mounts them over `/usr`, in a mount namespace. */
export const installNewestSlurm = () => {
  if (existsSync(join(directory, 'usr/sbin/slurmdbd'))) return;
  unpackDebian({ title: 'the newest Slurm', release: 'forky', packages: [...slurm, 'libc6'], directory });
};

if (process.argv[1] === fileURLToPath(import.meta.url)) installNewestSlurm();
