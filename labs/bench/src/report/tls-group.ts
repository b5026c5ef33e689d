import { once } from 'node:events';
import { connect } from 'node:tls';
import { startTriad } from '../build.ts';

const handshakeMsMax = 60_000;

/**
 * The key exchange group that a client on this Node negotiates with a server. It depends on Node's OpenSSL and on the
 * system's configuration, and determines much of the cost of a handshake.
 */
export async function negotiatedTlsGroup(): Promise<string> {
  await using triad = await startTriad(undefined, { scheme: 'tls' });
  const { hostname, port } = new URL(triad.addresses('tls')[0] ?? '');
  // Nothing is sent, so the certificate does not matter.
  const socket = connect({ host: hostname, port: Number(port), rejectUnauthorized: false });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(handshakeMsMax) });
    const key = socket.getEphemeralKeyInfo();
    return (key !== null && 'name' in key && key.name) || 'unknown';
  } finally {
    socket.destroy();
  }
}
