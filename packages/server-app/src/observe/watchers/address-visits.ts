import { type Connection, errorCode, lookupFailureOf, type PeerId, type Transport } from '@lic/interfaces';
import { setServerTimer } from '@lic/runtime/internal/name-lookup';
import { linkFailureOf } from '../../cluster/peers/link-failure.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { schemeOf, schemePairsOf, withScheme } from '../../cluster/roster/listening.ts';
import type { Visit } from './path-history.ts';

export interface VisitParts extends Pick<ServerContext, 'runtime'> {
  readonly peers: Pick<ServerContext['peers'], 'self' | 'probePath'>;
  readonly transports: readonly Transport[];
  /** Ends the pending dials and probes. */
  readonly signal: AbortSignal;
}

/** How long a dial may take, ms. Operating systems repeat a lost SYN after one second and after three. */
const dialMsMax = 4_000;

/** The outcome of a dial. Both `connection` and `failure` are absent if this server has no transport for the address. */
export interface Dial extends Visit {
  readonly connection?: Connection | undefined;
  /** The code of a failure that may show that no server listens at the address. */
  readonly code?: string | undefined;
}

/** Opens a new connection, which the caller has to close. Never rejects. */
export async function dialAddress({ runtime, transports, signal }: VisitParts, address: string): Promise<Dial> {
  const transport = transports.find(({ schemes }) => schemes.includes(schemeOf(address)));
  const attempt = new AbortController();
  const abort = (): void => attempt.abort();
  const limit = setServerTimer(runtime, dialMsMax, abort);
  signal.addEventListener('abort', abort);
  let isAccepted = false;
  const onAccepted = (): void => {
    isAccepted = true;
  };
  try {
    const bounds = { signal: attempt.signal, onLookup: limit.onLookup, onAccepted };
    const connection = await transport?.dial(address, { ...bounds, takesAnyCertificate: true, isPeer: true });
    return { address, connection };
  } catch (error) {
    // A failure of this machine's resolver says nothing about the address.
    const code = isAccepted || lookupFailureOf(error) === 'resolver-failed' ? undefined : errorCode(error);
    const progress = { isAccepted, isConnected: false, isLate: attempt.signal.aborted };
    return { address, code, failure: linkFailureOf(error, address, progress) };
  } finally {
    limit.cancel();
    signal.removeEventListener('abort', abort);
  }
}

/**
 * Probes the path to a peer on the first connection that reaches it, and closes all connections. Another address may
 * belong to a proxy that passes only clients. Never rejects.
 */
export async function probeFirst(
  parts: VisitParts,
  peer: PeerId,
  dials: readonly Promise<Dial>[],
): Promise<readonly Visit[]> {
  const visits: Visit[] = [];
  for (const pending of dials) {
    const dial = await pending;
    const isDone = parts.signal.aborted || visits.some(({ reading }) => reading !== undefined);
    visits.push(isDone || peer === parts.peers.self ? dial : await examine(parts, peer, dial));
    dial.connection?.close();
  }
  return visits;
}

async function examine(parts: VisitParts, peer: PeerId, { address, connection, failure }: Dial): Promise<Visit> {
  if (connection !== undefined) return probe(parts, peer, { address, connection });
  const isHandshakeLost = failure?.reason === 'silent' && (await losesTlsHandshake(parts, peer, address));
  return isHandshakeLost ? { address, failure, reading: { largeMessage: 'lost' } } : { address, failure };
}

/**
 * Finds out why a TLS handshake has stalled. With a post-quantum key or a certificate chain, that handshake is itself
 * a large message. A small one without TLS tells the causes apart: a running server answers it or hangs up, and a
 * paused one stays silent.
 */
async function losesTlsHandshake(parts: VisitParts, peer: PeerId, tlsAddress: string): Promise<boolean> {
  const pair = [...schemePairsOf(parts.transports)].find(([, withTls]) => withTls === schemeOf(tlsAddress));
  if (pair === undefined) return false;
  const address = withScheme(tlsAddress, pair[0]);
  const { connection } = await dialAddress(parts, address);
  // A rejected dial proves nothing: it may be the answer of a proxy whose server is paused.
  if (connection === undefined) return false;
  const visit = await probe(parts, peer, { address, connection });
  if (visit.failure?.reason !== 'other') return visit.reading?.largeMessage === 'lost';
  // The server has hung up, so it runs. But a pause may have ended just now.
  const again = await dialAddress(parts, tlsAddress);
  again.connection?.close();
  return again.failure?.reason === 'silent';
}

async function probe(
  { peers, signal }: VisitParts,
  peer: PeerId,
  { address, connection }: { readonly address: string; readonly connection: Connection },
): Promise<Visit> {
  const abort = (): void => connection.abort();
  signal.addEventListener('abort', abort);
  try {
    return { address, reading: await peers.probePath(peer, connection) };
  } catch (error) {
    return { address, failure: linkFailureOf(error, address, { isAccepted: true, isConnected: true }) };
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
