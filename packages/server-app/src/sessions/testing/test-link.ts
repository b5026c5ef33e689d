import type { CloseReason, Connection } from '@lic/interfaces';
import type { AdminMessage, ClientMessage } from '@lic/protocol';
import { decodeServerMessage, encodeClientMessage, type ServerMessage, withProof } from '@lic/protocol/internal';

type Received<Type extends ServerMessage['t']> = Extract<ServerMessage, { t: Type }>;

/** Lets virtual time pass until `find` returns something. Throws if it does not within `withinMs`. */
export type Until = <Found>(find: () => Found | undefined | false, withinMs?: number) => Promise<Found>;

/** A message that was sent. No time passes before `wait` is called. */
export interface Sent {
  readonly message: ClientMessage;
  /** The answer, if it has arrived. */
  readonly answer: () => ServerMessage | undefined;
  readonly wait: () => Promise<ServerMessage>;
}

/** A client's connection. It sends messages as they are given, and keeps all that arrive. */
export class TestLink {
  readonly received: ServerMessage[] = [];
  /** How the connection ended; undefined while it is open. */
  end: CloseReason | undefined;
  readonly #connection: Connection;
  readonly #until: Until;
  #lastId = 0;

  constructor(connection: Connection, until: Until) {
    this.#connection = connection;
    this.#until = until;
    connection.onFrame((frame) => this.received.push(decodeServerMessage(String(frame))));
    connection.onClose((reason) => {
      this.end = reason;
    });
  }

  /** An unused `id` for a request, or `number` for a heartbeat. */
  nextId(): number {
    return ++this.#lastId;
  }

  send(message: ClientMessage): Sent {
    this.#connection.send(encodeClientMessage(message));
    const answer = () => this.received.find((received) => answers(received, message));
    return { message, answer, wait: () => this.#until(answer) };
  }

  /** The message with the proof that its sender knows `secret`. */
  signed(message: AdminMessage, secret: string): Promise<AdminMessage> {
    const [welcome] = this.pushed('welcome');
    if (welcome === undefined) throw new Error('Only a server that has greeted can be asked.');
    return withProof(message, secret, { server: welcome.server.key, challenge: welcome.challenge });
  }

  /** The messages of this type that the server has sent unasked. */
  pushed<Type extends ServerMessage['t']>(type: Type): Received<Type>[] {
    return this.received.filter((message): message is Received<Type> => message.t === type && !('id' in message));
  }

  /** Waits for the next such message. */
  next<Type extends ServerMessage['t']>(type: Type, withinMs?: number): Promise<Received<Type>> {
    const { length } = this.pushed(type);
    return this.#until(() => this.pushed(type)[length], withinMs);
  }

  /** Closes the connection in an orderly way, like a client that exits. */
  close(): void {
    this.#connection.close();
  }

  /** Resets the connection. */
  cut(): void {
    this.#connection.abort();
  }
}

function answers(received: ServerMessage, sent: ClientMessage): boolean {
  if (sent.t === 'hello') return received.t === 'welcome';
  if (sent.t !== 'heartbeat') return 'id' in received && 'id' in sent && received.id === sent.id;
  return (received.t === 'heartbeatAnswer' || received.t === 'heartbeatRefused') && received.number === sent.number;
}
