import type { Socket } from 'node:net';
import { errorMessage } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import { FakeServer, type FakeServerOptions, vendor } from '@lic/support/fake-server';
import type { Trace } from '../runner/trace.ts';
import { frame, frameKinds, frameReader } from './frames.ts';
import { type Listener, listen, type TlsTerminator, tlsTerminator } from './listener.ts';

/** All fake servers show one certificate, since its generation is costly. */
let terminator: Promise<TlsTerminator> | undefined;

/**
 * A fake server over TLS that can send any bytes. It fails the scenario if a client sends what a real server would
 * refuse as malformed.
 */
export class TlsFake extends FakeServer implements AsyncDisposable {
  readonly vendorKeys = [vendor.publicKey];
  /** The open connections on which a client has spoken, oldest first. */
  readonly sockets = new Set<Socket>();
  /** How many pongs have arrived. */
  pongs = 0;
  certificateSha256 = '';
  /** Sends a message. */
  write: (socket: Socket, text: string) => void = (socket, text) => socket.write(frame(frameKinds.text, text));
  readonly #trace: Trace;
  #listener: Listener | undefined;
  #isDown = false;

  private constructor(options: FakeServerOptions, trace: Trace) {
    super(options);
    this.#trace = trace;
  }

  static async listen(options: FakeServerOptions, trace: Trace, port = 0): Promise<TlsFake> {
    const fake = await new TlsFake(options, trace).generateIdentity();
    terminator ??= tlsTerminator();
    const tls = await terminator;
    fake.certificateSha256 = tls.certificateSha256;
    fake.#listener = await listen((socket) => (fake.#isDown ? socket.destroy() : fake.#accept(socket, tls)), port);
    return fake;
  }

  get address(): string {
    return this.#listener?.address ?? '';
  }

  get addresses(): readonly string[] {
    return [this.address];
  }

  /** The messages of this type that have arrived. */
  all<Type extends ClientMessage['t']>(type: Type): readonly Extract<ClientMessage, { t: Type }>[] {
    return this.heard.filter((message): message is Extract<ClientMessage, { t: Type }> => message.t === type);
  }

  /** Waits for the message of this type with this number, counted from 1. */
  untilHeard<Type extends ClientMessage['t']>(type: Type, number = 1): Promise<Extract<ClientMessage, { t: Type }>> {
    return this.#trace.until(`the client's ${type} number ${number}`, () => this.all(type)[number - 1]);
  }

  /** Delays all answers until the returned function is called. */
  holdBack(): () => void {
    let release = (): void => {};
    const released = new Promise<true>((resolve) => {
      release = () => resolve(true);
    });
    this.answers = () => released;
    return release;
  }

  /** Ends all connections, also later ones. It keeps its port, so that no other server gets its clients. */
  goDown(): void {
    this.#isDown = true;
    this.cut();
  }

  /** Undoes {@link TlsFake.goDown}. */
  comeUp(): void {
    this.#isDown = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#listener?.[Symbol.asyncDispose]();
  }

  #accept(plain: Socket, tls: TlsTerminator): void {
    const socket = tls.accept(plain);
    const name = `server ${plain.localPort}`;
    // A write during a handshake that the client gives up would keep the socket open forever.
    socket.once('data', () => this.sockets.add(socket));
    socket.on('close', () => {
      this.sockets.delete(socket);
      this.#trace.note(`${name}: a connection has ended`);
    });
    this.serve({
      certificateSha256: tls.certificateSha256,
      onFrame: (receive) =>
        socket.on(
          'data',
          frameReader((kind, payload) => {
            this.#onFrame(socket, kind, () => receive(payload.toString()));
            this.#trace.note(
              `${name} got ${kind === frameKinds.text ? payload.toString() : `a frame of kind ${kind}`}`,
            );
          }),
        ),
      send: (text) => {
        this.write(socket, text);
        this.#trace.note(`${name} sent ${text}`);
      },
      close: () => socket.end(frame(frameKinds.end)),
      abort: () => socket.destroy(),
    });
  }

  #onFrame(socket: Socket, kind: number, receive: () => void): void {
    try {
      if (kind === frameKinds.text) receive();
      else if (kind === frameKinds.ping) socket.write(frame(frameKinds.pong));
      else if (kind === frameKinds.pong) this.pongs += 1;
      else if (kind === frameKinds.end) socket.end();
      else throw new Error(`Its kind is ${kind}.`);
    } catch (error) {
      this.#trace.fail(new Error(`The client sent a frame that servers refuse. ${errorMessage(error)}`));
    }
  }
}
