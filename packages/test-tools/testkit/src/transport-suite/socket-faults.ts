import type { AddressInfo, Server, Socket } from 'node:net';
import type { TransportRelay } from './transport-world.ts';

/** The faults of a world whose addresses are those of TCP or Unix sockets. */
interface SocketFaults {
  readonly relay: (address: string) => Promise<TransportRelay>;
  readonly abandonedAddress: () => Promise<string>;
  /** Closes the relays, and removes the abandoned socket files. */
  dispose(): void;
}

/** Node's modules are loaded on demand, because the testkit also runs in browsers. */
export function socketFaults(freeAddress: () => string): SocketFaults {
  const cleanUps: (() => void)[] = [];
  return {
    async relay(target) {
      const net = process.getBuiltinModule('node:net');
      const relay = { pieceBytes: Number.POSITIVE_INFINITY, cutAfterBytes: Number.POSITIVE_INFINITY };
      const server = net.createServer({ noDelay: true }, (dialer) => {
        const acceptor = net.connect({ ...endpointOf(target), noDelay: true });
        const cut = (): void => {
          dialer.destroy();
          acceptor.destroy();
        };
        cleanUps.push(cut);
        void forward(dialer, acceptor, relay).then(cut, cut);
        void forward(acceptor, dialer, relay).then(cut, cut);
      });
      cleanUps.push(() => server.close());
      return Object.assign(relay, { address: await listen(server, freeAddress()) });
    },
    async abandonedAddress() {
      const fs = process.getBuiltinModule('node:fs');
      const server = process.getBuiltinModule('node:net').createServer();
      const address = await listen(server, freeAddress());
      const endpoint = endpointOf(address);
      if (!('path' in endpoint)) {
        await new Promise((resolve) => server.close(resolve));
        return address;
      }
      // A killed process leaves its socket file behind, which `close` would remove.
      const aside = `${endpoint.path}.aside`;
      fs.renameSync(endpoint.path, aside);
      await new Promise((resolve) => server.close(resolve));
      fs.renameSync(aside, endpoint.path);
      cleanUps.push(() => fs.rmSync(endpoint.path, { force: true }));
      return address;
    },
    dispose() {
      for (const cleanUp of cleanUps.splice(0)) cleanUp();
    },
  };
}

/** Resolves when the sender has ended, or the relay has reached its cut. */
async function forward(from: Socket, to: Socket, relay: Omit<TransportRelay, 'address'>): Promise<void> {
  for await (const chunk of from as AsyncIterable<Uint8Array>)
    for (let rest = chunk; rest.length > 0 && !to.destroyed; ) {
      const piece = rest.subarray(0, Math.min(relay.pieceBytes, relay.cutAfterBytes));
      rest = rest.subarray(piece.length);
      relay.cutAfterBytes -= piece.length;
      // The receiver is in this process, and reads the piece in the next iteration of the event loop.
      // oxlint-disable-next-line no-restricted-globals -- These are real sockets, and a timer would cost 1 ms per byte.
      await new Promise((resolve) => to.write(piece, () => setImmediate(resolve)));
      if (relay.cutAfterBytes === 0) return;
    }
}

/** Resolves to the bound address. */
function listen(server: Server, address: string): Promise<string> {
  const endpoint = endpointOf(address);
  return new Promise((resolve, reject) => {
    server.on('error', reject).listen(endpoint, () => {
      resolve('path' in endpoint ? address : address.replace(/\d+$/, String((server.address() as AddressInfo).port)));
    });
  });
}

function endpointOf(address: string): { readonly path: string } | { readonly host: string; readonly port: number } {
  const path = /^[^:]+:\/\/(\/.+)$/.exec(address)?.[1];
  if (path !== undefined) return { path };
  const [, host, port] = /^[^:]+:\/\/\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
  if (host !== undefined) return { host, port: Number(port) };
  throw new Error(`${address} is not the address of a TCP or Unix socket, so the world needs its own faults.`);
}
