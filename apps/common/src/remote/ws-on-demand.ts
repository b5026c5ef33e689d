import type { Transport, TransportFactory } from '@lic/interfaces';

type WsModule = typeof import('@lic/transport-ws');

/**
 * The WebSocket transport, loaded at its first use. Most jobs use `tls` or `tcp`, and should not wait for Node's HTTP
 * modules to load.
 */
export function wsOnDemand(options?: Parameters<WsModule['ws']>[0]): TransportFactory {
  return (context) => {
    let transport: Promise<Transport> | undefined;
    const load = (): Promise<Transport> => {
      transport ??= import('@lic/transport-ws').then(({ ws }) => ws(options)(context));
      return transport;
    };
    return {
      schemes: ['ws', 'wss'],
      withTls: { ws: 'wss' },
      dial: async (address, dialOptions) => (await load()).dial(address, dialOptions),
      // Only a client that has used this transport is likely to use it again.
      prefetch: (address) => void transport?.then((loaded) => loaded.prefetch?.(address)),
      listen: async (address, listenOptions) => (await load()).listen(address, listenOptions),
    };
  };
}
