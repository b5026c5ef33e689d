import { createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import type { TransportFactory } from '@lic/interfaces';
import { type SocketOptions, type SocketProtocol, socketTransport } from '@lic/sockets/node';
import { TcpConnection } from './tcp-connection.ts';

const protocol: SocketProtocol = {
  name: 'tcp',
  schemes: { plain: 'tcp', secure: 'tls' },
  dialled: (connected) => new TcpConnection(connected),
  createServer: ({ tls: secure, describe, onConnection }) => ({
    // Nothing is read before somebody receives frames.
    server: secure === undefined ? createServer({ pauseOnConnect: true }) : createTlsServer(secure),
    take: (socket) => onConnection(new TcpConnection(describe(socket))),
  }),
};

/**
 * Creates the transport for TCP (`tcp://host:port`) and TLS (`tls://host:port`); an IPv6 host is written in brackets.
 *
 * The package's README describes the wire format. Throws `OPTION_INVALID` if options contradict each other.
 *
 * Products should use {@link tls}. With this transport, a user who can set a `tcp://` address can run a relay that
 * needs no key: it forwards the welcome of a real server that listens without TLS, and grants seats itself.
 */
export function tcp(options: SocketOptions = {}): TransportFactory {
  return socketTransport(protocol, options);
}

/**
 * Creates the transport for TLS only (`tls://host:port`), which products under Node should use.
 *
 * It refuses other addresses with `ADDRESS_INVALID`. A client needs no certificate authority, because each server signs
 * its certificate with the identity key that the license names.
 *
 * @throws `OPTION_INVALID` if options contradict each other.
 */
export function tls(options: SocketOptions = {}): TransportFactory {
  return socketTransport({ ...protocol, name: 'tls', isTlsOnly: true }, options);
}
