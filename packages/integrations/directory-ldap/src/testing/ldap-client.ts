import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Socket } from 'node:net';
import { runtime } from '@lic/runtime';
import { ldapDirectory } from '../ldap-directory.ts';
import type { LdapOptions } from '../options.ts';

export type TestOptions = Omit<LdapOptions, 'runtime'> & Partial<LdapOptions>;

/** Reads a group. Returns its sorted members as `user<nested group` with `!` if disabled, or why there are none. */
export async function readGroup(options: TestOptions, group: string, signal?: AbortSignal) {
  const [reading] = await ldapDirectory({ runtime, ...options }).read([group], signal ?? new AbortController().signal);
  if (reading?.kind !== 'found') return reading?.kind === 'failed' ? reading.reason : reading?.kind;
  return reading.members
    .map(({ user, through, isDisabled }) => `${user}${through ? `<${through}` : ''}${isDisabled ? '!' : ''}`)
    .sort();
}

/** The entries of a group that can't be read. */
export async function unreadableOf(options: TestOptions, group: string) {
  const [reading] = await ldapDirectory({ runtime, ...options }).read([group], new AbortController().signal);
  return reading?.kind === 'found' ? reading.unreadable : reading;
}

/** A relay on loopback that keeps what clients send. */
export interface Relay extends Disposable {
  readonly port: number;
  /** The bytes of each connection, as Latin-1. */
  readonly sent: string[];
}

/** `drops`: called with the number of each chunk from the server, from 1. True ends the connection after that chunk. */
export async function startRelay(to: NetConnectOpts, drops: (chunk: number) => boolean = () => false): Promise<Relay> {
  const sent: string[] = [];
  const sockets: Socket[] = [];
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect(to);
    const at = sent.push('') - 1;
    let chunks = 0;
    sockets.push(client, upstream);
    client.on('data', (bytes) => (sent[at] += bytes.toString('latin1'))).pipe(upstream);
    upstream.on('data', (bytes) => client.writable && (drops(++chunks) ? client.end(bytes) : client.write(bytes)));
    upstream.on('error', () => {}).on('close', () => client.end());
    client.on('error', () => {}).on('close', () => upstream.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: (server.address() as AddressInfo).port, sent, [Symbol.dispose]: close };
}
