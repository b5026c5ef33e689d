import { type Connection, errorMessage, LicError, type TransportContext } from '@lic/interfaces';
import { setAnswerTimeout } from '@lic/runtime/internal/blocked-time';
import type { SocketLimits } from '@lic/sockets';
import { WebSocketConnection } from './web-socket-connection.ts';

export interface DialWebSocketOptions {
  readonly address: string;
  /** The address, which may be followed by a path. */
  readonly url: string;
  readonly limits: SocketLimits;
  readonly context: TransportContext;
  readonly signal: AbortSignal | undefined;
}

/** Opens a connection. A failure leaves no socket and no timer behind. */
export function dialWebSocket({ address, url, limits, context, signal }: DialWebSocketOptions): Promise<Connection> {
  const { runtime } = context;
  return new Promise((resolve, reject) => {
    const socket = openSocket(address, url);
    const settle = (): void => {
      timer.cancel();
      signal?.removeEventListener('abort', onAbort);
      socket.removeEventListener('open', onOpen);
      socket.removeEventListener('close', onFailure);
      socket.removeEventListener('error', onFailure);
    };
    const fail = (error: Error): void => {
      settle();
      socket.close();
      reject(error);
    };
    const onAbort = (): void => fail(signal?.reason as Error);
    const onOpen = (): void => {
      settle();
      resolve(new WebSocketConnection({ socket, address, runtime, limits }));
    };
    const onFailure = (): void => fail(refusal(address, 'DIAL_FAILED', unseen));
    const timer = setAnswerTimeout(runtime, limits.handshakesMsMax, () =>
      fail(refusal(address, 'DIAL_TIMEOUT', `no answer within ${limits.handshakesMsMax} ms`)),
    );
    signal?.addEventListener('abort', onAbort);
    socket.addEventListener('open', onOpen);
    socket.addEventListener('close', onFailure);
    // The WebSocket of Node 22 reports a failed dial only as an error.
    socket.addEventListener('error', onFailure);
  });
}

/** The message for a failed dial. Browsers hide the reason, so that pages can't explore the network. */
const unseen =
  'the browser gives no reason. Possible causes: connection refused, an untrusted certificate (wss:), or the page is not ' +
  "allowed to connect (Content-Security-Policy, local network permission). See the browser's console";

/** Throws `ADDRESS_INVALID` if the page may not connect to such an address at all. */
function openSocket(address: string, url: string): WebSocket {
  try {
    return new WebSocket(url);
  } catch (cause) {
    throw new LicError(
      'ADDRESS_INVALID',
      `can't connect to ${address} from this page: ${errorMessage(cause)} A page that was loaded over https needs a wss: address`,
      { cause, details: { address } },
    );
  }
}

function refusal(address: string, code: string, why: string): LicError {
  return new LicError(code, `can't connect to ${address}: ${why}`, { retryable: true, details: { address } });
}
