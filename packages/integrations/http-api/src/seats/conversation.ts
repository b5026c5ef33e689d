import { encodeBase64url } from '@lic/core/internal';
import { type Connection, LicError, type Runtime } from '@lic/interfaces';
import type { ClientMessage, ErrorMessage } from '@lic/protocol';
import {
  decodeServerMessage,
  encodeClientMessage,
  type ResumeMessage,
  type ServerMessage,
} from '@lic/protocol/internal';
import type { Call } from '../exchanges.ts';
import { httpTiming } from '../timing.ts';
import { RequestConnection } from './request-connection.ts';

type Reply<Type extends ServerMessage['t']> = Extract<ServerMessage, { t: Type }>;
type WithoutId<Message> = Message extends { id: number } ? Omit<Message, 'id'> : never;

const unknownOutcome = (why: string): LicError =>
  new LicError('UNKNOWN', `${why}, so the request may or may not have been processed. Retry it on any server.`, {
    retryable: true,
  });
const controlMoved = 'The leader changed';

/** A request for seats, and whether an administrator has sent it. */
interface SeatCall {
  readonly call: Call;
  readonly hasRole: boolean;
}

/** The messages that one HTTP request exchanges with the server, as a client would. They are sent one at a time. */
export class Conversation {
  /** Random, and known to this server alone. */
  readonly nonce: string;
  readonly #runtime: Runtime;
  readonly #call: Call;
  readonly #connection: RequestConnection;
  readonly #inbox: ServerMessage[] = [];
  #failure: LicError | undefined;
  #wake = (): void => {};
  #lastId = 0;
  #staysMs = 0;

  constructor(runtime: Runtime, { call, hasRole }: SeatCall, accept: (connection: Connection) => void) {
    const { exchange } = call;
    this.nonce = encodeBase64url(runtime.random(32));
    this.#runtime = runtime;
    this.#call = call;
    const sender = { ...exchange, hasRole };
    this.#connection = new RequestConnection(sender, {
      onText: (text) => this.#receive(decodeServerMessage(text)),
      onClosed: () => this.#fail(unknownOutcome('This server is stopping')),
    });
    const onGone = (): void => this.#fail(unknownOutcome('The caller has gone'));
    exchange.signal.addEventListener('abort', onGone);
    if (exchange.signal.aborted) onGone();
    accept(this.#connection);
  }

  /** Sends a request, and resolves to its answer. Rejects with the server's error, unless `expected` has `error`. */
  async ask<Type extends ServerMessage['t']>(
    request: WithoutId<ClientMessage>,
    ...expected: readonly Type[]
  ): Promise<Reply<Type>> {
    const id = ++this.#lastId;
    const reply = await this.#exchange({ ...request, id }, (message) => 'id' in message && message.id === id);
    // The repeat comes later in the log than the change that has outdated this answer.
    if (reply.t === 'error' && reply.details?.reason === 'OUTDATED') return this.ask(request, ...expected);
    if (isOneOf(reply, expected)) return reply;
    throw reply.t === 'error' ? errorOf(reply) : new Error(`${request.t} was answered with ${reply.t}`);
  }

  /** Binds a session to this request. An `error` means that there is no such session. */
  async resume(fields: Omit<ResumeMessage, 't' | 'id'>): Promise<Reply<'resumed' | 'error'>> {
    const reply = await this.ask({ t: 'resume', ...fields }, 'resumed', 'error');
    if (reply.t === 'error' && reply.code !== 'ENDED' && reply.code !== 'UNKNOWN_SESSION') throw errorOf(reply);
    return reply;
  }

  /** Sends a message that has no id, and resolves to its answer. */
  send<Type extends ServerMessage['t']>(message: ClientMessage, ...expected: readonly Type[]): Promise<Reply<Type>> {
    return this.#exchange(message, (reply) => isOneOf(reply, expected)) as Promise<Reply<Type>>;
  }

  /** Waits for a message that was not asked for. Undefined if none comes in time, or too many requests wait already. */
  notice<Type extends ServerMessage['t']>(forMs: number, ...expected: readonly Type[]) {
    const next = (ms: number) =>
      this.#next(ms, (message) => isOneOf(message, expected)) as Promise<Reply<Type> | undefined>;
    // If the conversation itself has failed, the second call fails in the same way.
    return this.#call.wait(() => next(forMs)).catch(() => next(0));
  }

  /** Keeps the session bound for so long after the end. */
  stay(forMs: number): void {
    this.#staysMs = forMs;
  }

  end(): void {
    if (this.#staysMs === 0) this.#connection.leave();
    else this.#runtime.setTimer(this.#staysMs, () => this.#connection.leave(), { keepAlive: false });
  }

  async #exchange(message: ClientMessage, isAnswer: (reply: ServerMessage) => boolean): Promise<ServerMessage> {
    if (this.#failure === undefined) this.#connection.deliver(encodeClientMessage(message));
    const reply = await this.#next(httpTiming.replyMsMax, isAnswer);
    if (reply === undefined) throw unknownOutcome('The leader did not respond in time');
    return reply;
  }

  async #next(forMs: number, isWanted: (message: ServerMessage) => boolean): Promise<ServerMessage | undefined> {
    let isLate = false;
    const timer = this.#runtime.setTimer(forMs, () => {
      isLate = true;
      this.#wake();
    });
    while (!this.#inbox.some(isWanted) && this.#failure === undefined && !isLate)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    timer.cancel();
    const at = this.#inbox.findIndex(isWanted);
    if (at >= 0) return this.#inbox.splice(at, 1)[0];
    if (this.#failure !== undefined) throw this.#failure;
    return undefined;
  }

  #receive(message: ServerMessage): void {
    // A standby drops the requests that it has relayed when the leader changes.
    if (message.t === 'control') this.#fail(unknownOutcome(controlMoved));
    else if (message.t === 'error' && message.id === undefined) this.#fail(errorOf(message));
    else this.#inbox.push(message);
    this.#wake();
  }

  #fail(failure: LicError): void {
    this.#failure ??= failure;
    this.#wake();
  }
}

function isOneOf<Type extends ServerMessage['t']>(
  message: ServerMessage,
  types: readonly Type[],
): message is Reply<Type> {
  return types.some((type) => type === message.t);
}

/** The server's error, reworded for HTTP callers if the protocol's message would not help them. */
export function errorOf({ code, message, retryable, reason, details }: ErrorMessage): LicError {
  if (code === 'UNKNOWN') return unknownOutcome(controlMoved);
  if (code === 'RESUME') return unknownOutcome('Another request with the same key arrived in the meantime');
  const isElection = code === 'NOT_IN_CONTROL' && details?.reason !== 'OTHER_INSTANCE';
  const text = isElection ? 'A leader election is in progress. Retry the request on any server.' : message;
  return new LicError(code, text, { retryable, details: { ...details, ...(reason !== undefined && { reason }) } });
}
