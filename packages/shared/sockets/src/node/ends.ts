import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Connection } from '@lic/interfaces';
import { formatAddress } from '../address.ts';

export type ConnectionEnds = Pick<Connection, 'remote' | 'certificateSha256' | 'sourcePort' | 'tlsName'>;

/** Describes an open socket. A closed one has no addresses any more. */
export function endsOf(
  scheme: string,
  socket: Socket,
  address = formatAddress(scheme, socket.remoteAddress, socket.remotePort),
): ConnectionEnds {
  if (!(socket instanceof TLSSocket)) return { remote: { address } };
  return {
    remote: { address, certificateSha256: sha256Of(socket.getPeerX509Certificate()) },
    certificateSha256: sha256Of(socket.getX509Certificate()),
  };
}

/** The certificate's SHA-256 in lower-case hex, converted from Node's `AB:CD:…`. */
function sha256Of(certificate: X509Certificate | undefined): string | undefined {
  return certificate?.fingerprint256.replaceAll(':', '').toLowerCase();
}
