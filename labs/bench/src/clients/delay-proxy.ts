import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A port on loopback that forwards to another, as a distant network would. */
export interface DelayProxy extends Disposable {
  readonly port: number;
  /** In both directions. */
  forwardedBytes(): number;
}

/** Delays each direction by half of the round trip. Connections are accepted without a delay. */
export async function delayProxy(port: number, roundTripMs: number): Promise<DelayProxy> {
  let forwardedBytes = 0;
  const forward = (from: Socket, to: Socket): void => {
    // Timers of one duration run in the order in which they were set.
    from.on('data', (bytes) => {
      forwardedBytes += bytes.length;
      setTimeout(() => to.write(bytes), roundTripMs / 2);
    });
    from.on('close', () => setTimeout(() => to.end(), roundTripMs / 2));
    from.on('error', () => {});
  };
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ port, host: '127.0.0.1', noDelay: true });
    forward(near, far);
    forward(far, near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    forwardedBytes: () => forwardedBytes,
    [Symbol.dispose]: () => void server.close(),
  };
}
