import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createSecureContext, TLSSocket } from 'node:tls';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';

/** A port on loopback. */
export interface Listener extends AsyncDisposable {
  /** With the scheme `tls`. */
  readonly address: string;
  /** Destroys all connections. */
  cut(): void;
}

/** Listens on a port, by default on a free one. */
export async function listen(onSocket: (socket: Socket) => void, port = 0): Promise<Listener> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
    onSocket(socket);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    address: `tls://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cut,
    async [Symbol.asyncDispose]() {
      cut();
      server.close();
    },
  };
}

/** The server's side of TLS 1.3, with a self-signed certificate. */
export interface TlsTerminator {
  readonly certificateSha256: string;
  accept(socket: Socket): TLSSocket;
}

/** Generates a certificate. */
export async function tlsTerminator(): Promise<TlsTerminator> {
  const certificate = await makeCertificate(['127.0.0.1'], Date.now());
  const secureContext = createSecureContext({ ...certificate, minVersion: 'TLSv1.3' });
  return {
    certificateSha256: new X509Certificate(certificate.cert).fingerprint256.replaceAll(':', '').toLowerCase(),
    accept: (socket) => new TLSSocket(socket, { isServer: true, secureContext }).on('error', () => {}),
  };
}
