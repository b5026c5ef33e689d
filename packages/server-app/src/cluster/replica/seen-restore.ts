import type { Cause } from '@lic/interfaces';

/** Whether a server on a shared log has stopped following it, as it does if that log is restored from a backup. */
export function mayHaveSeenRestore(server: {
  readonly state: string;
  readonly troubleCause?: Cause | undefined;
}): boolean {
  return server.state === 'fenced' || server.troubleCause?.code === 'SHARED_LOG_REPLACED';
}
