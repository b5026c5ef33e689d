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
  if (holders.length === 0 && (releases.size < 2 || oldestRelease === undefined)) return undefined;
  const hold = holders.length === 0 ? 'No server holds the upgrade.' : `The upgrade is held by ${holders.join(', ')}.`;
  return oldestRelease === undefined ? hold : `${hold} The oldest release to roll back to is ${oldestRelease}.`;
}
