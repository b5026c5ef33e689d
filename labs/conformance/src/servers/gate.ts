import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { connectLocally, TcpProxy } from '@lic/support/tcp-proxy';
import type { TlsTerminator } from './listener.ts';

/** The network between a client and one server of the suite. It forwards TCP, until a scenario makes it fail. */
export class Gate implements AsyncDisposable {
  /** New connections are accepted and never answered. */
  isBlocked = false;
  /** If set, the gate ends TLS with this certificate, and opens another TLS connection to the server. */
  terminator: TlsTerminator | undefined;
  /** If set, it gets the new connections in place of the server. */
  interceptor: ((socket: Socket) => void) | undefined;
  readonly #port: number;
  #proxy!: TcpProxy;

  private constructor(port: number) {
    this.#port = port;
  }

  /** Listens in front of the server at this address on loopback. */
  static async before(address: string): Promise<Gate> {
    const gate = new Gate(Number(new URL(address).port));
    gate.#proxy = await TcpProxy.listen((client) =>
      gate.interceptor ? gate.interceptor(client) : gate.#forward(client),
    );
    return gate;
  }

  get address(): string {
    return `tls://127.0.0.1:${this.#proxy.port}`;
  }

  /** The open connections still carry requests, but no answers. */
  dropAnswers(): void {
    for (const { answers } of this.#proxy.links) answers.onChunk = () => {};
  }

  /** The client changes networks: the open connections carry nothing more, not even their end. New ones work. */
  roam(): void {
    for (const { requests, answers } of this.#proxy.links)
      for (const flow of [requests, answers]) {
        flow.pause();
        flow.schedule = () => {};
      }
  }

  /** Ends all connections. */
  cut(): void {
    this.#proxy.cut();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#proxy.close();
  }

  #forward(client: Socket): void {
    if (this.isBlocked) return;
    if (this.terminator === undefined) this.#proxy.link(client, connectLocally(this.#port));
    else {
      const server = connectTls({ host: '127.0.0.1', port: this.#port, rejectUnauthorized: false }).setNoDelay();
      this.#proxy.link(this.terminator.accept(client), server);
    }
  }
}
