import {
  type CloseReason,
  type Connection,
  type Frame,
  LicError,
  type ListenOptions,
  type Transport,
} from '@lic/interfaces';
import type { TransportLimits } from '@lic/testkit';
import type { News, Order } from './orders.ts';

interface RemoteListener {
  readonly onConnection: ListenOptions['onConnection'];
  settle(news: News): void;
}

type ConnectionOrder = 'read' | 'close' | 'abort';

/** The far end of a connection that the test process accepted, as if it were in this page. */
class RemoteConnection implements Connection {
  readonly remote: Connection['remote'];
  readonly #order: (order: ConnectionOrder) => void;
  readonly #sendFrame: (frame: Frame) => void;
  readonly #end: Promise<CloseReason>;
  #settleEnd: (reason: CloseReason) => void = () => {};
  #state: 'open' | 'closed here' | 'ended' = 'open';
  #receiver: (frame: Frame) => void = () => {};

  constructor(
    remote: Connection['remote'],
    order: (order: ConnectionOrder) => void,
    sendFrame: (frame: Frame) => void,
  ) {
    this.remote = remote;
    this.#order = order;
    this.#sendFrame = sendFrame;
    this.#end = new Promise((resolve) => {
      this.#settleEnd = resolve;
    });
  }

  /**
   * The other process reports how the connection ended. If a test closes both sides simultaneously, the order to close
   * may arrive after the other side's own close, which travels on another connection.
   */
  end(reason: CloseReason): void {
    const isAtOnce = this.#state === 'closed here' && reason.kind === 'orderly';
    this.#state = 'ended';
    this.#settleEnd(isAtOnce ? { kind: 'local', message: reason.message } : reason);
  }

  /** A frame may have left the other process before the order to close arrived there. */
  receive(frame: Frame): void {
    if (this.#state === 'open') this.#receiver(frame);
  }

  send(frame: Frame): boolean {
    if (this.#state !== 'open') return false;
    this.#sendFrame(frame);
    return true;
  }
  drained(): Promise<void> {
    return Promise.resolve();
  }
  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
    this.#order('read');
  }
  onClose(listener: (reason: CloseReason) => void): void {
    void this.#end.then(listener);
  }
  close(): void {
    this.#state = 'closed here';
    this.#order('close');
  }
  abort(): void {
    this.#state = 'closed here';
    this.#order('abort');
  }
  setKeepAlive(): void {}
}

/** Listens in the test process, by orders over `channel`. */
export class RemoteAcceptor {
  readonly #channel: WebSocket;
  readonly #listeners = new Map<number, RemoteListener>();
  readonly #connections = new Map<number, RemoteConnection>();
  #frameFor: RemoteConnection | undefined;

  constructor(channel: WebSocket) {
    this.#channel = channel;
    channel.binaryType = 'arraybuffer';
    channel.addEventListener('message', ({ data }: { data: unknown }) => {
      const frame = data instanceof ArrayBuffer ? new Uint8Array(data) : String(data);
      const connection = this.#frameFor;
      this.#frameFor = undefined;
      if (connection === undefined) this.#take(JSON.parse(String(frame)) as News);
      else connection.receive(frame);
    });
  }

  listen(limits: Partial<TransportLimits>): Transport['listen'] {
    return async (address, { onConnection, connectionsMax }) => {
      const listener = this.#listeners.size + 1;
      const ask = (order: Order): Promise<News> =>
        new Promise((settle) => {
          this.#listeners.set(listener, { onConnection, settle });
          this.#give(order);
        });
      const order = { order: 'listen', listener, address, limits } as const;
      const answer = await ask(connectionsMax === undefined ? order : { ...order, connectionsMax });
      if (answer.news === 'refused') throw new LicError(answer.code, answer.message);
      return {
        address: answer.news === 'listening' ? answer.address : address,
        close: async () => void (await ask({ order: 'stop', listener })),
      };
    };
  }

  #give(order: Order): void {
    this.#channel.send(JSON.stringify(order));
  }

  #take(news: News): void {
    switch (news.news) {
      case 'connection': {
        const { connection: number, remote } = news;
        const connection = new RemoteConnection(
          remote,
          (order) => this.#give({ order, connection: number }),
          (frame) => {
            this.#give({ order: 'send', connection: number });
            this.#channel.send(typeof frame === 'string' ? frame : new Uint8Array(frame));
          },
        );
        this.#connections.set(number, connection);
        this.#listeners.get(news.listener)?.onConnection(connection);
        break;
      }
      case 'frame':
        this.#frameFor = this.#connections.get(news.connection);
        break;
      case 'end':
        this.#connections.get(news.connection)?.end(news.reason);
        break;
      default:
        this.#listeners.get(news.listener)?.settle(news);
    }
  }
}
