import type { License } from '../license.ts';

/**
 * Explains why the servers of this license need a shared log, or returns null if they can keep the log on their own
 * disks.
 *
 * Without a shared log there must be one server or three. Two would stop when either fails. More than three would
 * neither commit faster nor lose less. With a shared log, any number of servers may run.
 */
export function needsSharedLog({ servers }: Pick<License, 'servers'>): string | null {
  const { length } = servers;
  if (length <= 1 || length === 3) return null;
  return (
    `The license lists ${length} servers, but the built-in log supports only one or three. To run ${length}, store the log ` +
    'in an etcd cluster (consensus: {kind: etcd, …} in the configuration) or another shared service.'
  );
}
