import type { Server, TLSSocket } from 'node:tls';
import { errorCode } from '@lic/interfaces';
import { tcpSocketUnder } from '../private-apis/tls.ts';
import { canonicalIp } from './ip-address.ts';
import type { ProxiedClients } from './proxied-clients.ts';

/**
 * The alerts with which the other side refuses a certificate (RFC 8446, 6.2). OpenSSL sends `decrypt_error` if it trusts
 * another certificate of the same name.
 */
const refusal = /_ALERT_(UNKNOWN_CA|DECRYPT_ERROR|\w*CERTIFICATE\w*)$/;

/** Reports each handshake in which a trusted proxy itself, not a client behind it, has refused the certificate. */
export function watchCertificateRefusals(
  server: Server,
  proxied: ProxiedClients,
  onRefused: (proxy: string) => void,
): void {
  server.on('tlsClientError', (error: Error, secured: TLSSocket) => {
    if (!refusal.test(errorCode(error))) return;
    const socket = tcpSocketUnder(secured);
    if (proxied.isProxy(socket)) onRefused(canonicalIp(socket.remoteAddress ?? '') ?? '');
  });
}
