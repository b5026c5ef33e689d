import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

const retryMs = 10_000;

/** Whether systemd waits for {@link notifyReady}, as it does for a unit with `Type=notify`. */
export const isReadinessAwaited = (): boolean => process.env['NOTIFY_SOCKET'] !== undefined;

/**
 * Lets `systemctl start` return. Node can't send a datagram to a Unix socket, so `systemd-notify` does, for which the
 * unit needs `NotifyAccess=all`. If that fails, the service keeps running and tries again.
 */
export function notifyReady(warn: (message: string) => void): void {
  if (!isReadinessAwaited()) return;
  // Without memory, starting a process throws at once.
  const notify = async (): Promise<unknown> => promisify(execFile)('systemd-notify', ['--ready']);
  notify().catch((error: unknown) => {
    warn(`systemd may not know that this service is ready: ${errorMessage(error)}`);
    runtime.setTimer(retryMs, () => notifyReady(warn), { keepAlive: false });
  });
}
