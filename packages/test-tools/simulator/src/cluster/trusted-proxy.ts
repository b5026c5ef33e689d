import type { Connection, ListenOptions, TransportFactory } from '@lic/interfaces';

/** What a server's transport reports about a trusted proxy. The memory transport itself knows no proxies. */
export class TrustedProxy {
  /** New connections count as forwarded by the proxy. */
  forwardsAll = false;
  #onCertificateRefused: ListenOptions['onCertificateRefused'];

  /** The proxy at this address refuses the server's certificate once. */
  refuseCertificate(address: string): void {
    this.#onCertificateRefused?.(address);
  }

  /** The transport, with listeners that make these reports. */
  before(factory: TransportFactory): TransportFactory {
    return (context) => {
      const transport = factory(context);
      return {
        ...transport,
        listen: (address, options) => {
          this.#onCertificateRefused = options.onCertificateRefused;
          const onConnection = (connection: Connection): void => {
            if (this.forwardsAll) Object.assign(connection.remote, { isProxied: true });
            options.onConnection(connection);
          };
          return transport.listen(address, { ...options, onConnection });
        },
      };
    };
  }
}
