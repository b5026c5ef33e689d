import { type Connection, LicError, type ListenOptions, type Transport } from '@lic/interfaces';

/** The address on which a customer's server listens. It stands for the connections that the process hands over. */
export const inProcessAddress = 'hosted://seats';

/** The only transport of a customer's server. It accepts connections from the process, and can't dial. */
export class InProcessTransport implements Transport {
  readonly schemes = ['hosted'];
  readonly #privatePath: string | undefined;
  #onConnection: ListenOptions['onConnection'] | undefined;

  /** `usageFolder`: the directory around it is the customer's, and no client may learn where that is. */
  constructor(usageFolder: string) {
    const directory = usageFolder.replace(/[/\\][^/\\]*$/, '');
    // Frames are JSON, in which the backslashes of a path are escaped.
    this.#privatePath = /[/\\]/.test(directory) ? JSON.stringify(directory).slice(1, -1) : undefined;
  }

  dial(address: string): Promise<Connection> {
    return Promise.reject(new LicError('ADDRESS_INVALID', `A hosted server can't connect to ${address}.`));
  }

  async listen(address: string, { onConnection }: ListenOptions) {
    this.#onConnection = onConnection;
    const close = async (): Promise<void> => {
      this.#onConnection = undefined;
    };
    return { address, close };
  }

  /** Hands a connection to the server, or closes it if the server has stopped. */
  accept(connection: Connection, personalKey?: string): void {
    if (this.#onConnection === undefined) connection.close();
    else this.#onConnection(this.#guarded(connection, personalKey));
  }

  #guarded(connection: Connection, personalKey: string | undefined): Connection {
    const { remote, certificateSha256 } = connection;
    return {
      remote: { ...remote, personalKey },
      ...(certificateSha256 !== undefined && { certificateSha256 }),
      send: (frame) => connection.send(typeof frame === 'string' ? this.withoutPath(frame) : frame),
      drained: () => connection.drained(),
      onFrame: (receiver) => connection.onFrame(receiver),
      // A balancer may have sent the FIN, so it must not count as the client's end (guarantee L6 Release on disconnect).
      onClose: (listener) =>
        connection.onClose((reason) => listener(reason.kind === 'orderly' ? { ...reason, kind: 'reset' } : reason)),
      close: () => connection.close(),
      abort: () => connection.abort(),
      setKeepAlive: (on) => connection.setKeepAlive(on),
      setReading: (on) => connection.setReading?.(on),
      markAs: (kind) => connection.markAs?.(kind),
    };
  }

  /** Errors and notices quote the file system's messages, which name files. */
  withoutPath(json: string): string {
    return this.#privatePath === undefined ? json : json.replaceAll(this.#privatePath, '(storage)');
  }
}
