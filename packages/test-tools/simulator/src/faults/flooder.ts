import type { Connection, Runtime, Transport } from '@lic/interfaces';
import { protocolVersions } from '@lic/protocol/internal';
import { base64url } from '../cluster/scripted-link.ts';

/** The parameters of a flood. */
export interface FloodOptions {
  /** The next message. */
  readonly say: (runtime: Runtime) => string;
  /** Messages in each burst, on each connection. */
  readonly messages: number;
  /** The number of concurrent connections. Default 1. */
  readonly connections?: number;
  /** Whether each connection is closed after its first burst, and another one opened. Default: connections are kept. */
  readonly isFleeting?: boolean;
  /** Whether answers are never read. */
  readonly isDeaf?: boolean;
}

export interface FlooderParts {
  readonly runtime: Runtime;
  readonly transport: Transport;
  /** The address of the flooded server. */
  readonly address: string;
  readonly options: FloodOptions;
}

const burstEveryMs = 50;

/** Floods one server with messages over plain connections, without the limits that the client library observes. */
export class Flooder {
  readonly #parts: FlooderParts;
  readonly #open = new Set<Connection>();
  #isOver = false;

  constructor(parts: FlooderParts) {
    this.#parts = parts;
  }

  start(): void {
    for (let at = 0; at < (this.#parts.options.connections ?? 1); at++) void this.#connect();
  }

  /** Stops sending, and closes all connections. */
  stop(): void {
    this.#isOver = true;
    for (const connection of this.#open) connection.abort();
  }

  async #connect(): Promise<void> {
    const { transport, address, options } = this.#parts;
    const again = (): void => this.#soon(() => void this.#connect());
    try {
      const connection = await transport.dial(address);
      this.#open.add(connection);
      // The server has closed the connection, so another one is opened.
      connection.onClose(() => {
        this.#open.delete(connection);
        again();
      });
      if (this.#isOver) connection.abort();
      connection.send(this.#hello());
      // A server closes connections that send before its welcome. A client that reads no answers can only wait briefly
      // instead.
      if (options.isDeaf === true) this.#soon(() => this.#burst(connection));
      else
        connection.onFrame(() => {
          connection.onFrame(() => {});
          this.#burst(connection);
        });
    } catch {
      again();
    }
  }

  #burst(connection: Connection): void {
    const { options, runtime } = this.#parts;
    for (let said = 0; said < options.messages; said++) connection.send(options.say(runtime));
    if (options.isFleeting === true) this.#soon(() => connection.close());
    else if (this.#open.has(connection)) this.#soon(() => this.#burst(connection));
  }

  #soon(next: () => void): void {
    this.#parts.runtime.setTimer(burstEveryMs, () => {
      if (!this.#isOver) next();
    });
  }

  #hello(): string {
    const nonce = base64url(this.#parts.runtime.random(32));
    return JSON.stringify({ t: 'hello', protocol: protocolVersions, nonce, agent: 'stranger' });
  }
}
