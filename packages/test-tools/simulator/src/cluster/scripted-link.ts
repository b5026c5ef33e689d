import { type CloseReason, type Connection, silentLogger } from '@lic/interfaces';
import type { AdminRequest, ClientMessage, StatusReport } from '@lic/protocol';
import {
  decodeServerMessage,
  encodeClientMessage,
  protocolVersions,
  type ServerMessage,
  withProof,
} from '@lic/protocol/internal';
import type { MemoryNetwork, VirtualRuntime } from '@lic/testkit';

type Message<T extends ServerMessage['t']> = Extract<ServerMessage, { t: T }>;

/** An answer that belongs to a request by its id. */
export type Answer = Extract<ServerMessage, { id?: number | undefined }>;

/** The optional fields of a hello. */
export type HelloOptions = Pick<
  Extract<ClientMessage, { t: 'hello' }>,
  'licenseHash' | 'relay' | 'receipt' | 'process'
>;

export interface ScriptedLinkParts {
  readonly network: Pick<MemoryNetwork, 'transport'>;
  readonly host: string;
  readonly runtime: VirtualRuntime;
  /** Advances virtual time until `holds` returns true. Throws on a timeout. */
  readonly until: (what: string, holds: () => boolean, withinMs?: number) => Promise<unknown>;
}

/** A connection without client logic: it sends messages as they are given, and keeps all answers. */
export class ScriptedLink {
  readonly host: string;
  readonly runtime: VirtualRuntime;
  /** All received messages, oldest first. */
  readonly received: ServerMessage[] = [];
  readonly #receivedMs: number[] = [];
  /** Why the connection ended; undefined while it is open. */
  closed: CloseReason | undefined;
  readonly #until: ScriptedLinkParts['until'];
  readonly #connection: Connection;
  #nextId = 1;

  private constructor(connection: Connection, { host, runtime, until }: ScriptedLinkParts) {
    this.host = host;
    this.runtime = runtime;
    this.#until = until;
    this.#connection = connection;
    connection.onFrame((frame) => {
      if (typeof frame !== 'string') return;
      this.received.push(decodeServerMessage(frame));
      this.#receivedMs.push(runtime.monotonic());
    });
    connection.onClose((reason) => {
      this.closed = reason;
    });
  }

  static async open(address: string, parts: ScriptedLinkParts): Promise<ScriptedLink> {
    const transport = parts.network.transport(parts.host)({ runtime: parts.runtime, logger: silentLogger });
    return new ScriptedLink(await transport.dial(address), parts);
  }

  /** When messages of that kind were received, on the link's own clock, ms. */
  receivedMs(t: ServerMessage['t']): readonly number[] {
    return this.#receivedMs.filter((_, at) => this.received[at]?.t === t);
  }

  nextId(): number {
    return this.#nextId++;
  }

  send(message: ClientMessage): void {
    this.sendText(encodeClientMessage(message));
  }

  sendText(text: string | Uint8Array): void {
    this.#connection.send(text);
  }

  /** Closes gracefully, like a client that exits. */
  close(): void {
    this.#connection.close();
  }

  /** Resets the connection. */
  abort(): void {
    this.#connection.abort();
  }

  /** `licenseHash`: of a license that this client has verified before. `relay`: asks a standby to relay requests. */
  async hello(options?: HelloOptions): Promise<Message<'welcome'>> {
    this.sendHello(options);
    return this.next('welcome');
  }

  /** Sends the hello without letting time pass. */
  sendHello({ licenseHash, relay, receipt, process }: HelloOptions = {}): void {
    this.send({
      t: 'hello',
      protocol: { ...protocolVersions },
      nonce: base64url(this.runtime.random(32)),
      agent: 'script',
      ...(licenseHash === undefined ? {} : { licenseHash }),
      ...(relay === undefined ? {} : { relay }),
      receipt,
      process,
    });
  }

  /** Waits for the next message of that kind. `from`: the index in `received` at which the search begins. */
  async next<T extends ServerMessage['t']>(
    t: T,
    options: {
      readonly from?: number;
      readonly withinMs?: number;
      readonly where?: (message: Message<T>) => boolean;
    } = {},
  ): Promise<Message<T>> {
    const from = options.from ?? this.received.length;
    const find = (): Message<T> | undefined =>
      this.received
        .slice(from)
        .find((message): message is Message<T> => message.t === t && (options.where?.(message as Message<T>) ?? true));
    await this.#until(`"${t}" on a link`, () => find() !== undefined, options.withinMs);
    return find() as Message<T>;
  }

  /** Sends a request and waits for its answer. */
  async ask(message: ClientMessage & { readonly id: number }): Promise<Answer> {
    this.send(message);
    return this.answer(message.id);
  }

  /** Waits for the answer to a request that was sent. */
  async answer(id: number): Promise<Answer> {
    const find = (): Answer | undefined =>
      this.received.find((message): message is Answer => 'id' in message && message.id === id);
    await this.#until(`an answer to request ${id}`, () => find() !== undefined);
    return find() as Answer;
  }

  async status(token?: string): Promise<StatusReport> {
    const message = { t: 'status' as const, id: this.nextId() };
    const answer = await this.ask(token === undefined ? message : await this.signed(message, token));
    if (answer.t !== 'statusAnswer') throw new Error(`status was answered by ${JSON.stringify(answer)}`);
    return answer.report;
  }

  async admin(token: string, request: AdminRequest): Promise<Answer> {
    return this.answer(await this.sendAdmin(token, request));
  }

  /** Sends an admin request without letting time pass, and returns its id. */
  async sendAdmin(token: string, request: AdminRequest): Promise<number> {
    const id = this.nextId();
    this.send(await this.signed({ t: 'admin', id, request }, token));
    return id;
  }

  /** The message with the proof that its sender knows `secret`. */
  signed<Message extends Parameters<typeof withProof>[0]>(message: Message, secret: string): Promise<Message> {
    const welcome = this.received.find((one) => one.t === 'welcome');
    if (welcome === undefined) throw new Error('Only a server that has greeted can be asked');
    return withProof(message, secret, { server: welcome.server.key, challenge: welcome.challenge });
  }
}

/** 22 characters for 16 bytes, 43 for 32. */
export function base64url(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64url');
}
