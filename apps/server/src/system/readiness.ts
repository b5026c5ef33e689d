import { execFile } from 'node:child_process';
import { errorMessage } from '@lic/interfaces';

/** Whether systemd waits for {@link notifyReady}, as it does for a unit with `Type=notify`. */
export const isReadinessAwaited = (): boolean => process.env['NOTIFY_SOCKET'] !== undefined;

/**
 * Lets `systemctl start` return. Node can't send a datagram to a Unix socket, so `systemd-notify` does, for which the
 * unit needs `NotifyAccess=all`. The service keeps running if that fails.
 */
export function notifyReady(warn: (message: string) => void): void {
  if (!isReadinessAwaited()) return;
  execFile('systemd-notify', ['--ready'], (error) => {
    if (error !== null) warn(`systemd may not know that this service is ready: ${errorMessage(error)}`);
  });
}
