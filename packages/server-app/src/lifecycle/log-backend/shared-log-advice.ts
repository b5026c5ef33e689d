import { commandWord, type Notice, type StatusReport } from '@lic/protocol';

type States = Pick<StatusReport, 'quorum' | 'servers'>;

const unreachableAdvice =
  'Make sure that the service that stores the shared log is running and reachable. The servers then resume automatically.';

/** The advice of a notice for servers on a shared log, where one server suffices, if it differs from the usual one. */
export function sharedLogAdvice({ id, code, server }: Notice, { quorum, servers }: States): string | undefined {
  if (code === 'ROLLED_BACK') return 'Run `lic recover --rolled-back` to accept the data loss.';
  if (code === 'OTHER_INSTANCE' || id.startsWith('LINK_REFUSED/OTHER_INSTANCE/'))
    return 'Choose the log to keep. Configure the servers that use a different log to use the chosen one, and restart them. The log that they used before is left unchanged.';
  if (code !== 'NO_QUORUM' && code !== 'SERVER_TROUBLE') return undefined;
  const concerned = servers.filter(({ name }) => server === undefined || name === server);
  const fenced = concerned.find(({ state }) => state === 'fenced');
  if (fenced === undefined) return concerned.some(({ state }) => state === 'isolated') ? unreachableAdvice : undefined;
  const name = commandWord(fenced.name);
  // One recovery is enough, so only the notice about the whole triad advises it.
  if (code === 'NO_QUORUM')
    return `If the shared log was restored from a backup, run \`lic recover ${name}\`. Otherwise see each server's notice.`;
  const when = quorum ? '' : ' once there is a leader';
  return `If the shared log was restored from a backup, run \`lic repair ${name}\`${when}. Otherwise check that server's log messages.`;
}
