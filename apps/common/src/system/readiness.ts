import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';

const retryMs = 10_000;
/** From this version on, `systemd-notify` waits until systemd has read its message. */
const firstWaitingVersion = 246;

/**
 * Whether a service manager waits until this process is ready: systemd for {@link notifyReady}, in a unit with
 * `Type=notify`, or the Windows service host for the ready line.
 */
export const isReadinessAwaited = (): boolean =>
  process.env['NOTIFY_SOCKET'] !== undefined || process.env['LIC_SERVICE_HOST'] !== undefined;

/**
 * Lets `systemctl start` return. Node can't send a datagram to a Unix socket, so a child process does, for which the
 * unit needs `NotifyAccess=all`. If that fails, the service keeps running and tries again.
 */
export function notifyReady(warn: (message: string) => void): void {
  const socket = process.env['NOTIFY_SOCKET'];
  if (socket === undefined) return;
  sendReady(socket).catch((error: unknown) => {
    warn(`systemd may not know that this service is ready: ${errorMessage(error)}`);
    runtime.setTimer(retryMs, () => notifyReady(warn), { keepAlive: false });
  });
}

/**
 * systemd finds the unit by the sender's process id when it reads the message, and drops the message if the sender has
 * exited. A repeated message could lose that race every time.
 */
async function sendReady(socket: string): Promise<void> {
  const systemdNotify = (option: string) => promisify(execFile)('systemd-notify', [option]);
  const version = Number(/\d+/.exec((await systemdNotify('--version')).stdout)?.[0]);
  // `logger` can't send to an abstract socket.
  if (version < firstWaitingVersion && socket.startsWith('/')) await sendAndStay(socket);
  else await systemdNotify('--ready');
}

/**
 * util-linux's `logger` sends a datagram for each line of its input, and stays until this process closes the pipe by
 * exiting. The tag puts the assignment on its own line, and systemd ignores the syslog header and the text around it.
 */
async function sendAndStay(socket: string): Promise<void> {
  const options = ['--socket', socket, '--socket-errors=on', '--udp', '--tag', '\nREADY=1\n'];
  const sender = spawn('logger', options, { stdio: ['pipe', 'ignore', 'inherit'] });
  sender.unref();
  // Without file descriptors there is no pipe. The process reports that failure, and every other one.
  sender.stdin?.on('error', () => {}).write('lic\n');
  const [code] = (await once(sender, 'exit')) as [number | null];
  // A signal means that systemd is stopping the unit.
  if (code !== null) throw new Error(`logger exited with code ${code}`);
}
