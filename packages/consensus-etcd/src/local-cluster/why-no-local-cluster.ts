import { spawnSync } from 'node:child_process';

/** Why no cluster can be started here, as the reason of a skipped test; undefined if one can. */
export function whyNoLocalCluster(): string | undefined {
  const { status } = spawnSync('etcd', ['--version'], { stdio: 'ignore', timeout: 60_000 });
  return status === 0 ? undefined : 'needs etcd-server';
}
