import type { StatusReport } from '../values.ts';

/**
 * Says which servers hold the upgrade, and how far the servers can be rolled back. Undefined unless an upgrade is in
 * progress, which means that a server holds it, or that the servers run different releases.
 */
export function describeRollback({
  servers,
  oldestRelease,
}: Pick<StatusReport, 'servers' | 'oldestRelease'>): string | undefined {
  const holders = servers.filter(({ holdsUpgrade }) => holdsUpgrade === true).map(({ name }) => name);
  const releases = new Set(servers.flatMap(({ version }) => version ?? []));
  const limit = oldestRelease === undefined ? undefined : `The oldest release to roll back to is ${oldestRelease}.`;
  if (holders.length > 0) {
    const hold = `The upgrade is held by ${holders.join(', ')}.`;
    return limit === undefined ? hold : `${hold} ${limit}`;
  }
  if (releases.size < 2 || limit === undefined) return undefined;
  // A server that has not responded may hold the upgrade.
  const haveAllResponded = servers.every(({ version }) => version !== undefined);
  return haveAllResponded ? `No server holds the upgrade. ${limit}` : limit;
}
