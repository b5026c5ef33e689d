import type { ConnectionOptions, Server, TlsOptions } from 'node:tls';
import type { TlsSettings } from './options.ts';

/** TLS settings that may be renewed while transports use them. Addresses stay bound and connections stay open. */
export class RenewableTls implements TlsSettings {
  readonly #servers = new Set<Server>();
  dial: ConnectionOptions | undefined;
  listen: TlsOptions | undefined;

  constructor({ dial, listen }: TlsSettings) {
    this.dial = dial;
    this.listen = listen;
  }

  readonly follow = (server: Server): void => {
    this.#servers.add(server);
    server.once('close', () => this.#servers.delete(server));
  };

  /**
   * Uses these settings for all new connections. Throws if key and certificate do not match; then nothing has changed.
   */
  renew({ dial, listen }: TlsSettings): void {
    if (listen !== undefined) for (const server of this.#servers) server.setSecureContext(withDefaults(listen));
    this.dial = dial;
    this.listen = listen;
  }
}

export function withDefaults(options: TlsOptions): TlsOptions {
  return { minVersion: 'TLSv1.3', ...options };
}
