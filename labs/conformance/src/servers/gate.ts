import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { type Listener, listen, type TlsTerminator } from './listener.ts';

/** The two sides of a connection that a gate forwards. */
interface Link {
  readonly near: Socket;
  readonly far: Socket;
  isSilent: boolean;
}

/** The network between a client and one server of the suite. It forwards TCP, until a scenario makes it fail. */
export class Gate implements AsyncDisposable {
  /** New connections are accepted and never answered. */
  isBlocked = false;
  /** If set, the gate ends TLS with this certificate, and opens another TLS connection to the server. */
  terminator: TlsTerminator | undefined;
  /** If set, it gets the new connections in place of the server. */
  interceptor: ((socket: Socket) => void) | undefined;
  readonly #links = new Set<Link>();
  readonly #port: number;
  #listener: Listener | undefined;

  private constructor(port: number) {
    this.#port = port;
  }

  /** Listens in front of the server at this address on loopback. */
  static async before(address: string): Promise<Gate> {
    const gate = new Gate(Number(new URL(address).port));
    gate.#listener = await listen((socket) => (gate.interceptor ? gate.interceptor(socket) : gate.#forward(socket)));
    return gate;
  }

  get address(): string {
    return this.#listener?.address ?? '';
  }

  /** The open connections still carry requests, but no answers. */
  dropAnswers(): void {
    for (const { far } of this.#links) far.unpipe().resume();
  }

  /** The client changes networks: the open connections carry nothing more, not even their end. New ones work. */
  roam(): void {
    for (const link of this.#links) {
      link.isSilent = true;
      for (const side of [link.near, link.far]) side.unpipe().pause();
    }
  }

  /** Ends all connections. */
  cut(): void {
    this.#listener?.cut();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#listener?.[Symbol.asyncDispose]();
    for (const { far } of this.#links) far.destroy();
  }

  #forward(socket: Socket): void {
    if (this.isBlocked) return;
    const target = { port: this.#port, host: '127.0.0.1', noDelay: true };
    const near = this.terminator?.accept(socket) ?? socket;
    const far = near === socket ? connect(target) : connectTls({ ...target, rejectUnauthorized: false });
    const link = { near, far, isSilent: false };
    this.#links.add(link);
    far.on('error', () => {});
    far.on('close', () => {
      if (!link.isSilent) near.end();
    });
    near.on('close', () => {
      if (!link.isSilent) far.destroy();
    });
    near.pipe(far).pipe(near);
  }
}
