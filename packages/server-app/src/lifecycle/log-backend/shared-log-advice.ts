import { commandWord, type Notice, type StatusReport } from '@lic/protocol';

type States = Pick<StatusReport, 'quorum' | 'servers'>;

const unreachableAdvice =
  'Make sure that the service that stores the shared log is running and reachable. The servers then resume automatically.';

/** The advice of a notice for servers on a shared log, where one server suffices, if it differs from the usual one. */
export function sharedLogAdvice({ id, code, server }: Notice, { quorum, servers }: States): string | undefined {
  if (code === 'ROLLED_BACK') return 'Run `lic recover --rolled-back` to accept the data loss.';
  if (code === 'OTHER_INSTANCE' || id.startsWith('LINK_REFUSED/OTHER_INSTANCE/'))
    return 'Decide which of the two shared logs to keep. Configure every server to use that log, and restart the servers that you changed. The other log is left unchanged.';
  if (code !== 'NO_QUORUM' && code !== 'SERVER_TROUBLE') return undefined;
  const concerned = servers.filter(({ name }) => server === undefined || name === server);
  const fenced = concerned.find(({ state }) => state === 'fenced');
  if (fenced === undefined) return concerned.some(({ state }) => state === 'isolated') ? unreachableAdvice : undefined;
  const name = commandWord(fenced.name);
  // One recovery is enough, so only the notice about the whole triad advises it.
  if (code === 'NO_QUORUM')
    return `If the shared log was restored from a backup, run \`lic recover ${name}\`. Otherwise, see the notice for each server in \`lic status\`.`;
  const when = quorum ? '' : ' once there is a leader';
  return `If the shared log was restored from a backup, run \`lic repair ${name}\`${when}. Otherwise, check the log output on ${fenced.name} for errors.`;
}
