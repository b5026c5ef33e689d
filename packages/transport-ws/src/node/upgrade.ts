import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';

/**
 * Resolves once the other side has accepted the upgrade. If the signal aborts before, the WebSocket and the socket are
 * closed.
 */
export function upgrade(webSocket: WebSocket, socket: Socket, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const settle = (): void => {
      signal.removeEventListener('abort', onAbort);
      webSocket.removeAllListeners();
    };
    const fail = (error: Error): void => {
      settle();
      // ws reports the termination as an error.
      webSocket.on('error', () => {});
      webSocket.terminate();
      socket.destroy();
      reject(error);
    };
    const onAbort = (): void => fail(signal.reason as Error);
    signal.addEventListener('abort', onAbort);
    webSocket.once('open', () => {
      // Frames that came with the response would be emitted before the promise's caller can listen.
      webSocket.pause();
      settle();
      resolve();
    });
    webSocket.once('error', fail);
  });
}
