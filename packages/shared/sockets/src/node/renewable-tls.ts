import type { ConnectionOptions, Server, TlsOptions } from 'node:tls';
import { LicError } from '@lic/interfaces';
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
    if (listen !== undefined) for (const server of this.#servers) server.setSecureContext(serverOptions(listen));
    this.dial = dial;
    this.listen = listen;
  }
}

const lacksPemHeader = (value: unknown): boolean =>
  typeof value === 'string' && value !== '' && !value.includes('-----BEGIN ');

/** Adds the defaults. Throws for a path in place of a file's contents, which OpenSSL only calls "no start line". */
export function serverOptions(options: TlsOptions): TlsOptions {
  for (const name of ['key', 'cert'] as const) {
    // The message omits the value, which may be a private key in another format.
    if ([options[name]].flat().some(lacksPemHeader))
      throw new LicError(
        'LISTEN_FAILED',
        `tls.listen.${name} is not PEM text: pass the file's contents, such as readFileSync(path), not its path`,
      );
  }
  return { minVersion: 'TLSv1.3', ...options };
}
