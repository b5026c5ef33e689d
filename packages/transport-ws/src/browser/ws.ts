import { LicError, type TransportFactory } from '@lic/interfaces';
import { formatAddress, limitsOf, parseAddress } from '@lic/sockets';
import { dialWebSocket } from './dial.ts';
import { FirefoxBackoff, isFirefox } from './firefox-backoff.ts';
import type { WsOptions } from './options.ts';

/**
 * Creates the transport over the browser's WebSockets, for `ws://host:port` and `wss://host:port`; an IPv6 host is
 * written in brackets.
 *
 * Throws `OPTION_INVALID` if options contradict each other, or need Node.
 *
 * Over `ws://` anybody on the way can read and change the messages, and a relay without a key can grant seats. Prefer
 * {@link wss}.
 */
export function ws(options: WsOptions = {}): TransportFactory {
  return webSocketTransport('ws', ['ws', 'wss'], options);
}

/**
 * Creates the transport over the browser's WebSockets, for `wss://host:port` only.
 *
 * Other addresses are refused with `ADDRESS_INVALID`.
 *
 * It protects the page from others on the network. It enforces nothing for a vendor: a page sees no certificate, so it
 * can't detect a relay that the browser's user has chosen to trust.
 */
export function wss(options: WsOptions = {}): TransportFactory {
  return webSocketTransport('wss', ['wss'], options);
}

function webSocketTransport(factoryName: string, schemes: readonly string[], options: WsOptions): TransportFactory {
  const limits = limitsOf(factoryName, options);
  for (const name of ['tls', 'lookup', 'proxy'] as const)
    if (options[name] !== undefined)
      throw new LicError(
        'OPTION_INVALID',
        `options of the ${factoryName} transport: ${name} is not available in a browser`,
      );
  return (context) => {
    const backoff = isFirefox() ? new FirefoxBackoff(context.runtime) : undefined;
    return {
      schemes,
      withTls: { ws: 'wss' },
      async dial(address, { signal } = {}) {
        const { scheme, host, port } = parseAddress(address, schemes, 1);
        signal?.throwIfAborted();
        const formatted = formatAddress(scheme, host, port);
        const open = (url: string) => dialWebSocket({ address: formatted, url, limits, context, signal });
        return backoff?.dial(formatted, open) ?? open(formatted);
      },
      async listen(address) {
        parseAddress(address, schemes, 0);
        throw new LicError('LISTEN_FAILED', `can't listen on ${address}: a browser cannot accept connections`, {
          details: { address },
        });
      },
    };
  };
}
