import { Buffer } from 'node:buffer';
import { type LookupAddress, lookup as systemLookup } from 'node:dns';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import { errorCode, type LookupOptions, type Runtime, type Timer } from '@lic/interfaces';
import { NameCache } from '@lic/runtime/internal/name-lookup';
import type { Address } from '../address.ts';
import { peerProtocol } from './overload/handshake-queue.ts';
import { warnIfChanged } from './private-apis/expect-private-api.ts';
import { checkResetFlag, rememberTcpSocket } from './private-apis/reset-socket.ts';
import { ignoreKeyLog } from './private-apis/tls.ts';

/** How long a connection attempt gets before the next address is tried too (RFC 8305, 5 recommends at least 100 ms). */
const nextAddressMs = 100;

const systemNames = new NameCache(systemLookup);

/** Where a TCP connection goes. */
export interface ConnectOptions extends Pick<LookupOptions, 'lookupMsMax' | 'onLookup'> {
  readonly address: Address;
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  /** Finds a host's addresses. Default: the system's resolver. */
  readonly lookup?: LookupFunction | undefined;
}

/** Opens a socket that leads to an address through a proxy. If the signal aborts, it closes the socket and rejects. */
export type Tunnel = (options: ConnectOptions) => Promise<Socket>;

export interface OpenSocketOptions extends ConnectOptions {
  /** The proxy to connect through. If absent, the connection is direct. */
  readonly proxy?: Tunnel | undefined;
  /** The TLS options. If absent, the connection has no TLS. */
  readonly tls?: SecureOptions | undefined;
  /** Called when the other machine has accepted the connection, before TLS. */
  readonly onAccepted?: (() => void) | undefined;
}

/** TLS of a dial. */
export interface SecureOptions {
  /** Node's options: `ca`, `servername`, `checkServerIdentity`, …; TLS 1.3 unless they say otherwise. */
  readonly options: ConnectionOptions | undefined;
  /**
   * The caller checks the certificate itself (`DialOptions.takesAnyCertificate`). With a `ca` it is checked here as
   * well.
   */
  readonly takesAnyCertificate: boolean;
  /** The other side may queue this connection with those of servers (`DialOptions.isPeer`). */
  readonly isPeer?: boolean | undefined;
  /** Ignores Node's `--tls-keylog`: with the session keys, a user's relay could forge the server's messages. */
  readonly hidesKeys?: boolean | undefined;
}

/** Connects, directly or through a proxy, and does the TLS handshake. */
export async function openSocket({ proxy, tls, onAccepted, ...to }: OpenSocketOptions): Promise<Socket> {
  warnIfChanged(checkResetFlag);
  const { host } = to.address;
  const socket = await (proxy?.(to) ?? connectTcp(to, tls === undefined ? connectWithSharedBuffer : connect));
  onAccepted?.();
  if (tls === undefined) return socket;
  const { options, takesAnyCertificate, isPeer = false, hidesKeys } = tls;
  const secured = connectTls({
    secureContext: contextOf(options ?? (takesAnyCertificate ? noAuthorities : noOptions)),
    ...(takesAnyCertificate && options?.ca === undefined ? { rejectUnauthorized: false } : {}),
    ...(isIP(host) === 0 ? { servername: host } : {}),
    // An HTTPS server refuses clients that name only unknown protocols.
    ...(isPeer ? { ALPNProtocols: [peerProtocol, 'http/1.1'] } : {}),
    ...options,
    // With `socket`, this host is not dialled, but the certificate has to name it.
    host,
    socket,
  });
  if (hidesKeys === true) ignoreKeyLog(secured);
  rememberTcpSocket(secured, socket);
  return opened(secured, 'secureConnect', to.signal);
}

/**
 * Connects to the first address of a host that answers. Addresses are tried one after the other, alternating between
 * families, without waiting for silent ones (RFC 8305). Rejects with the error of one address, or the signal's reason.
 */
export async function connectTcp(
  { address: { host, port }, lookup, ...options }: ConnectOptions,
  dial: typeof connectWithSharedBuffer = connect,
): Promise<Socket> {
  // A custom resolver does its own caching.
  const names = lookup === undefined ? systemNames : new NameCache(lookup);
  const addresses = isIP(host) === 0 ? interleaved(await names.addressesOf(host, options)) : [host];
  return firstOf(addresses, (to) => dial({ host: to, port }), options.runtime, options.signal);
}

/** Asks the system's resolver for a host in the background. */
export function prefetchHost(host: string, runtime: Runtime): void {
  if (isIP(host) === 0) systemNames.prefetch(host, runtime);
}

let readBuffer: Buffer | undefined;

/**
 * Connects with a read buffer that all sockets share. Otherwise Node allocates 64 KiB for each read, which takes longer
 * than copying a message.
 */
function connectWithSharedBuffer(to: { readonly host: string; readonly port: number }): Socket {
  readBuffer ??= Buffer.allocUnsafeSlow(64 * 1024);
  const callback = (bytes: number, buffer: Uint8Array): boolean => socket.push(Buffer.from(buffer.subarray(0, bytes)));
  const socket = connect({ ...to, onread: { buffer: readBuffer, callback } });
  return socket;
}

const noOptions: ConnectionOptions = {};
/** Loading the system's authorities takes 30 ms or more, which a dial that accepts any certificate can save. */
const noAuthorities: ConnectionOptions = { ca: [] };
const contexts = new WeakMap<ConnectionOptions, SecureContext>();

/** Caches the TLS context of options, since creating one takes nearly as long as a handshake. */
function contextOf(options: ConnectionOptions): SecureContext {
  const known = contexts.get(options);
  if (known !== undefined) return known;
  // The process may have lowered its default, as `--tls-max-v1.2` does.
  const context = createSecureContext({ minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3', ...options });
  contexts.set(options, context);
  return context;
}

/** Alternates between the families, beginning with the resolver's first (RFC 8305, 4). */
function interleaved(found: readonly LookupAddress[]): readonly string[] {
  const preferred = found.filter(({ family }) => family === found[0]?.family);
  const others = found.filter(({ family }) => family !== found[0]?.family);
  return found
    .flatMap((_, at) => [preferred[at], others[at]])
    .flatMap((one) => (one === undefined ? [] : [one.address]));
}

/** Connects to the first address that answers, and gives up the others. */
async function firstOf(
  addresses: readonly string[],
  dial: (host: string) => Socket,
  runtime: Runtime,
  signal: AbortSignal,
): Promise<Socket> {
  const others = new AbortController();
  const giveUp = (): void => others.abort(signal.reason);
  signal.addEventListener('abort', giveUp);
  let timer: Timer | undefined;
  try {
    return await new Promise((resolve, reject) => {
      const errors: Error[] = [];
      let tried = 0;
      const tryNext = (): void => {
        timer?.cancel();
        const host = addresses[tried];
        if (host === undefined || others.signal.aborted) return;
        tried++;
        opened(dial(host), 'connect', others.signal).then(resolve, (error: Error) => {
          errors.push(error);
          if (errors.length === addresses.length)
            reject(errors.find((one) => errorCode(one) !== 'ECONNREFUSED') ?? error);
          else tryNext();
        });
        timer = runtime.setTimer(nextAddressMs, tryNext, { keepAlive: false });
      };
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
      if (addresses.length === 0) reject(new Error('the name has no address'));
      tryNext();
    });
  } finally {
    timer?.cancel();
    signal.removeEventListener('abort', giveUp);
    others.abort();
  }
}

/** Resolves with the socket once it is open. Until then the signal destroys it. */
function opened(socket: Socket, event: 'connect' | 'secureConnect', signal: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const settle = (): void => {
      signal.removeEventListener('abort', onAbort);
      socket.off('error', onError).off(event, onOpen);
    };
    const onError = (error: Error): void => {
      settle();
      // Further errors are ignored.
      socket.on('error', () => {});
      socket.destroy();
      reject(error);
    };
    const onAbort = (): void => onError(signal.reason as Error);
    const onOpen = (): void => {
      settle();
      resolve(socket);
    };
    signal.addEventListener('abort', onAbort);
    socket.once(event, onOpen);
    socket.once('error', onError);
  });
}
