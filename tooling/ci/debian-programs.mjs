// Programs of Debian that are unpacked into the cache, because the system can't install them.
import { readFileSync } from 'node:fs';
import { unpackedDebian } from './unpack-debian.mjs';

/** Debian 13 has etcd 3.5, whose errors differ from those of 3.4. */
export const newerEtcd = unpackedDebian({ name: 'etcd', release: 'trixie', packages: ['etcd-server'] });

/** The Wine of Debian 13 with its C library. Its commands are in `bin`. Node 24 and 26 crash under Debian 12's. */
export const newerWine = unpackedDebian({
  name: 'wine',
  release: 'trixie',
  packages: ['wine64', 'libwine', 'libz-mingw-w64', 'libunwind8', 'libc6'],
  setup: readFileSync(new URL('relocate-wine.sh', import.meta.url), 'utf8'),
});

const slurm = ['slurmctld', 'slurmd', 'slurmdbd', 'slurm-client', 'slurm-wlm-basic-plugins', 'slurm-wlm-mysql-plugin'];

/** The Slurm of Debian 14 with its C library. A test mounts them over `/usr`, in a mount namespace. */
export const newestSlurm = unpackedDebian({
  name: 'slurm',
  release: 'forky',
  packages: [...slurm, 'libc6'],
  isForLongRun: true,
});

/** What a Kubernetes node runs pods with. Installing these packages would conflict with Docker's. */
export const containerRuntime = unpackedDebian({
  name: 'containerd',
  release: 'bookworm',
  packages: ['containerd', 'runc', 'containernetworking-plugins', 'busybox-static'],
  isForLongRun: true,
});
