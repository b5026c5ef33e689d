import type { SocketLimits } from '@lic/sockets';

/**
 * Options of `ws` and `wss` in a browser.
 *
 * The limits of listening and silence have no effect: pages accept no connections, and browsers answer pings but send
 * none.
 */
export interface WsOptions extends Partial<SocketLimits> {
  /** Node's TLS options. They are refused in a browser, which checks certificates itself. */
  readonly tls?: { readonly dial?: object; readonly listen?: object };
  /** Node's DNS lookup function. It is refused in a browser, which resolves names itself. */
  readonly lookup?: (...parameters: never) => void;
  /** The HTTP proxy under Node. It is refused in a browser, which uses its own proxy settings. */
  readonly proxy?: ((...parameters: never) => unknown) | undefined;
}
