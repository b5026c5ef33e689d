import type { Runtime } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import type { CheckoutMessage, ServerMessage, SessionMessage, WireGrant } from '@lic/protocol/internal';
import type { Sent, TestLink } from './test-link.ts';

type Numbering = 'id' | 'session' | 'seq' | 'awaited' | 'attempt' | 'epoch';
/** A request whose numbering the client fills in, unless it is given. */
export type Request<Message = SessionMessage> = Message extends SessionMessage
  ? Omit<Message, Numbering> & Partial<Pick<Message, Numbering>>
  : never;
/** The fields of a checkout. Default: one seat of `cad`. */
export type Wanted = Partial<Omit<CheckoutMessage, 't'>>;
type Opening = NonNullable<CheckoutMessage['opening']>;

const keepAliveMs = 1_000;

/** A random id of 16 bytes, or a secret of 32. */
export function randomText(runtime: Pick<Runtime, 'random'>, bytes: 16 | 32 = 16): string {
  return Buffer.from(runtime.random(bytes)).toString('base64url');
}

/**
 * One session. It numbers requests and follows the epoch, and does nothing unasked: no heartbeat, retry or resume. If
 * its first request is denied there is no session, so go on with another client.
 */
export class TestClient {
  readonly session: string;
  readonly opening: Opening;
  /** The connection on which it sends. */
  link: TestLink;
  readonly #runtime: Runtime;
  readonly #sent: Sent[] = [];
  #seq = 0;

  constructor(link: TestLink, runtime: Runtime, names: Omit<Opening, 'secret'>) {
    this.link = link;
    this.#runtime = runtime;
    this.session = randomText(runtime);
    this.opening = { secret: randomText(runtime, 32), ...names };
  }

  /** The highest epoch that an answer has named. */
  get epoch(): number {
    const answers = this.#sent.map((sent) => sent.answer());
    return Math.max(0, ...answers.map((answer) => (answer !== undefined && 'epoch' in answer ? answer.epoch : 0)));
  }

  /** Sends the next request. The first one opens the session. */
  send(request: Request): Sent {
    const { session, epoch, opening } = this;
    const seq = request.seq ?? this.#seq + 1;
    this.#seq = Math.max(this.#seq, seq + (request.t === 'checkout' ? (request.more?.length ?? 0) : 0));
    const unanswered = this.#sent.flatMap(({ message, answer }) => ('seq' in message && !answer() ? message.seq : []));
    const numbering = { id: this.link.nextId(), session, seq, awaited: Math.min(seq, ...unanswered), attempt: 1 };
    const isOpening = seq === 1 && 'feature' in request;
    return this.#send({ ...numbering, ...(isOpening ? { epoch: 0, opening } : { epoch }), ...request });
  }

  /** Sends the next attempt of a request or a resume, on the current connection. */
  repeat({ message }: Sent): Sent {
    if (!('attempt' in message)) throw new Error(`A ${message.t} has no attempts.`);
    const epoch = 'seq' in message && message.seq > 1 ? this.epoch : message.epoch;
    return this.#send({ ...message, id: this.link.nextId(), attempt: message.attempt + 1, epoch });
  }

  sendCheckout(wanted: Wanted = {}): Sent {
    return this.send({ t: 'checkout', feature: 'cad', count: 1, ...wanted });
  }

  sendHeartbeat(fields: Partial<Extract<ClientMessage, { t: 'heartbeat' }>> = {}): Sent {
    const { session, epoch, link } = this;
    return link.send({ t: 'heartbeat', session, epoch, number: link.nextId(), ...fields });
  }

  /** Sends a resume, and goes on with that connection. */
  sendResume(link = this.link): Sent {
    this.link = link;
    const { session, epoch, opening } = this;
    const request = randomText(this.#runtime);
    return this.#send({ t: 'resume', id: link.nextId(), session, secret: opening.secret, epoch, request, attempt: 1 });
  }

  ask(request: Request): Promise<ServerMessage> {
    return this.send(request).wait();
  }

  checkout(wanted?: Wanted): Promise<ServerMessage> {
    return this.sendCheckout(wanted).wait();
  }

  /** Checks out, and throws unless that is granted. */
  async hold(wanted?: Wanted): Promise<WireGrant> {
    const answer = await this.checkout(wanted);
    if (answer.t !== 'granted') throw new Error(`The checkout was answered with ${JSON.stringify(answer)}.`);
    return answer.grant;
  }

  checkin({ id }: Pick<WireGrant, 'id'>): Promise<ServerMessage> {
    return this.ask({ t: 'checkin', grant: id });
  }

  heartbeat(): Promise<ServerMessage> {
    return this.sendHeartbeat().wait();
  }

  resume(link?: TestLink): Promise<ServerMessage> {
    return this.sendResume(link).wait();
  }

  /** Sends a heartbeat each second, until the returned function is called. */
  keepAlive(): () => void {
    const beat = (): void => {
      this.sendHeartbeat();
      timer = this.#runtime.setTimer(keepAliveMs, beat);
    };
    let timer = this.#runtime.setTimer(keepAliveMs, beat);
    return () => timer.cancel();
  }

  #send(message: ClientMessage): Sent {
    const sent = this.link.send(message);
    this.#sent.push(sent);
    return sent;
  }
}
