// Programs of Debian that are unpacked into the cache, because the system can't install them.
import { unpackedDebian } from './unpack-debian.mjs';

/** Debian 13 has etcd 3.5, whose errors differ from those of 3.4. */
export const newerEtcd = unpackedDebian({ name: 'etcd', release: 'trixie', packages: ['etcd-server'] });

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
