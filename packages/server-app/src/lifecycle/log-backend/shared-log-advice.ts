import { type Notice, type StatusReport, troubleCodeOf } from '@lic/protocol';
import { commandWord } from '@lic/protocol/internal';
import { mayHaveSeenRestore } from '../../cluster/replica/seen-restore.ts';

type States = Pick<StatusReport, 'quorum' | 'servers'>;
type Server = States['servers'][number];
type RestoreStep = 'recover' | 'repair' | 'repairLater';

const unreachableAdvice =
  'Make sure that the service that stores the shared log is running and reachable. The servers then resume automatically. If you change the configuration of a server, restart that server.';
const refusedAdvice =
  "The service that stores the shared log rejects requests. If it is full or a permission is missing, fix that in the service. If the credentials are wrong, correct them in each server's configuration. Then restart any server that is still isolated.";

/** The advice of a notice for servers on a shared log, where one server suffices, if it differs from the usual one. */
export function sharedLogAdvice({ id, code, server }: Notice, { quorum, servers }: States): string | undefined {
  if (code === 'ROLLED_BACK') return 'Run `lic recover --rolled-back` to accept the data loss.';
  if (code === 'OTHER_INSTANCE' || id.startsWith('LINK_REFUSED/OTHER_INSTANCE/'))
    return 'Decide which of the two shared logs to keep. Configure every server to use that log, and restart the servers that you changed. The other log is left unchanged. If the servers on the kept log deny checkouts, then run `lic recover --other-gone`.';
  if (code !== 'NO_QUORUM' && code !== 'SERVER_TROUBLE') return undefined;
  const concerned = servers.filter(({ name }) => server === undefined || name === server);
  const restored = concerned.find(mayHaveSeenRestore);
  // One recovery is enough, so only the notice about the whole triad advises it, and only if no server leads.
  const hasLeader = quorum || servers.some(({ state }) => state === 'in-control');
  if (restored !== undefined) return restoreAdvice(restored, stepAfterRestore(code, hasLeader));
  const isolated = concerned.filter(({ state }) => state === 'isolated');
  if (isolated.some((each) => troubleCodeOf(each) === 'SHARED_LOG_REFUSED')) return refusedAdvice;
  return isolated.length > 0 ? unreachableAdvice : undefined;
}

function stepAfterRestore(code: 'NO_QUORUM' | 'SERVER_TROUBLE', hasLeader: boolean): RestoreStep {
  if (hasLeader) return 'repair';
  return code === 'NO_QUORUM' ? 'recover' : 'repairLater';
}

function restoreAdvice(server: Server, step: RestoreStep): string {
  const name = commandWord(server.name);
  const ifRestored = 'If the shared log was restored from a backup, run';
  if (step === 'recover')
    return `${ifRestored} \`lic recover ${name}\`. Otherwise, see the notice for each server in \`lic status\`.`;
  const when = step === 'repairLater' ? ' once there is a leader' : '';
  const otherwise =
    server.state === 'fenced'
      ? `check the log output on ${server.name} for errors`
      : `make sure that the configuration of ${server.name} lists only members of the original cluster, and restart it`;
  return `${ifRestored} \`lic repair ${name}\`${when}. Otherwise, ${otherwise}.`;
}
