// How every command that needs stopped servers finds out whether they are.
import { lookup } from 'node:dns/promises';
import { createConnection } from 'node:net';
import { fixedResolver } from '@lic/runtime/internal/name-lookup';
import { hasHostAndPort, hostIn, portIn } from '../config/address.ts';
import type { CheckedConnection } from './checked-connection.ts';
import { connect } from './requests.ts';
import { transportsWith } from './server-list.ts';
import { isServerTooOld } from './server-release.ts';

/** A firewall may drop the packets for a port that is not in use. */
const acceptMsMax = 1_000;

/**
 * Asks the server at an address, without verifying it. If there is no answer but the port is open, the server is
 * `stalled`: it counts as running, because it may grant seats again at any moment. A `silent` one is stopped or cut off.
 *
 * @throws `SERVER_TOO_OLD`.
 */
export async function probeServer<Answer extends object>(
  address: string,
  ask: (connection: CheckedConnection) => Answer | Promise<Answer>,
): Promise<Answer | 'stalled' | 'silent'> {
  try {
    const server = { address, name: '', rank: undefined, token: undefined };
    await using connection = await connect(server, { insecure: true, transports: transportsWith() });
    return await ask(connection);
  } catch (error) {
    if (isServerTooOld(error)) throw error;
    const isOpen = hasHostAndPort(address) && (await acceptsConnections(portIn(address), hostIn(address)));
    return isOpen ? 'stalled' : 'silent';
  }
}

/** Probes a server for its welcome. */
export function probeWelcome(address: string): Promise<CheckedConnection['welcome'] | 'stalled' | 'silent'> {
  return probeServer(address, ({ welcome }) => welcome);
}

/** Says why a command refuses while these servers are stalled. */
export function stalledText(servers: readonly string[]): string {
  return `These servers accept connections but don't respond, so they may still grant seats: ${servers.join(', ')}. Stop them, and any proxy in front of them, or wait until they respond.`;
}

/** Whether a TCP connection from this machine is accepted. */
export async function acceptsConnections(port: number, host: string): Promise<boolean> {
  // The probe's time starts after the lookup.
  const addresses = await lookup(host, { all: true }).catch(() => undefined);
  if (addresses === undefined) return false;
  const socket = createConnection({ port, host, lookup: fixedResolver(addresses), timeout: acceptMsMax });
  return new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true));
    for (const failure of ['timeout', 'error']) socket.on(failure, () => resolve(false));
  }).finally(() => socket.destroy());
}
