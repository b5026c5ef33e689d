import type { ClientMessage } from '@lic/protocol';
import type { CheckoutMessage, ConsumeMessage, ServerMessage, SessionMessage } from '@lic/protocol/internal';
import { type Answer, base64url, type ScriptedLink } from './scripted-link.ts';

type Message<T extends ServerMessage['t']> = Extract<ServerMessage, { t: T }>;
type Wanted = Partial<Pick<CheckoutMessage, 'feature' | 'count' | 'version' | 'waitMs'>>;
type Envelope = Pick<SessionMessage, 'id' | 'session' | 'seq' | 'awaited' | 'attempt' | 'epoch'>;

/**
 * Numbers the requests of one session and tracks its epoch. The test decides what is sent, when, how often and on which
 * link. A denied first request opens no session, so the next request opens another one.
 */
export class ScriptedSession {
  id: string;
  readonly secret: string;
  /** The host of its client, also on later links. */
  readonly #host: string;
  link: ScriptedLink;
  epoch: number;
  seq: number;
  #heartbeats = 0;
  #isDenied = false;

  /** Creates a new session or, with `of`, a copy of that session's current state. */
  constructor(link: ScriptedLink, of?: Pick<ScriptedSession, 'id' | 'secret' | 'epoch' | 'seq'>) {
    this.link = link;
    this.#host = link.host;
    this.id = of?.id ?? base64url(link.runtime.random(16));
    this.secret = of?.secret ?? base64url(link.runtime.random(32));
    this.epoch = of?.epoch ?? 0;
    this.seq = of?.seq ?? 0;
  }

  /** The next checkout, not sent. The first of a session opens it. */
  checkoutMessage(wanted: Wanted = {}): CheckoutMessage {
    const { feature = 'compare', count = 1, ...more } = wanted;
    return { t: 'checkout', ...this.#nextOpening(), feature, count, ...more };
  }

  /** Builds the next consumption without sending it. It gets a new id unless `wanted` has one. */
  consumeMessage(
    wanted: Pick<ConsumeMessage, 'feature' | 'count'> & { readonly consumption?: string },
  ): ConsumeMessage {
    return { t: 'consume', ...this.#nextOpening(), consumption: base64url(this.link.runtime.random(16)), ...wanted };
  }

  /** The next request; the first of a session opens it. */
  #nextOpening(): Envelope & Pick<CheckoutMessage, 'opening'> {
    if (this.#isDenied) {
      this.#isDenied = false;
      this.id = base64url(this.link.runtime.random(16));
      this.seq = 0;
    }
    const envelope = this.nextRequest();
    const opening = { secret: this.secret, user: `user of ${this.#host}`, host: this.#host };
    return envelope.seq === 1 ? { ...envelope, opening } : envelope;
  }

  /** Checks out, and returns the answer. */
  async checkout(wanted: Wanted = {}): Promise<Answer> {
    return this.noting(await this.link.ask(this.checkoutMessage(wanted)));
  }

  /** Checks out; throws if it was not granted. */
  async hold(wanted: Wanted = {}): Promise<Message<'granted'>['grant']> {
    const answer = await this.checkout(wanted);
    if (answer.t !== 'granted') throw new Error(`not granted: ${JSON.stringify(answer)}`);
    return answer.grant;
  }

  /** Begins the session, and leaves it without grants. */
  async begin(): Promise<void> {
    await this.checkin((await this.hold()).id);
  }

  checkin(grant: string): Promise<Answer> {
    return this.link.ask({ t: 'checkin', ...this.nextRequest(), grant });
  }

  acknowledge(...grants: string[]): Promise<Answer> {
    return this.link.ask({ t: 'acknowledge', ...this.nextRequest(), grants });
  }

  cancel(checkoutSeq: number): Promise<Answer> {
    return this.link.ask({ t: 'cancel', ...this.nextRequest(), checkoutSeq });
  }

  goodbye(): Promise<Answer> {
    return this.link.ask({ t: 'goodbye', ...this.nextRequest() });
  }

  /** Sends a message of this session once more, perhaps on another link, as its next attempt. */
  async repeat<M extends SessionMessage>(message: M, attempt = message.attempt + 1): Promise<Answer> {
    return this.noting(await this.link.ask({ ...message, id: this.link.nextId(), attempt }));
  }

  resumeMessage(): Extract<ClientMessage, { t: 'resume' }> {
    const { link, secret, epoch } = this;
    const request = base64url(link.runtime.random(16));
    return { t: 'resume', id: link.nextId(), session: this.id, secret, epoch, request, attempt: 1 };
  }

  /** Resumes, on another link if one is given. */
  async resume(link: ScriptedLink = this.link): Promise<Answer> {
    this.link = link;
    return this.noting(await link.ask(this.resumeMessage()));
  }

  /** Sends a heartbeat and returns its number. */
  beat(): number {
    this.#heartbeats++;
    this.link.send({ t: 'heartbeat', session: this.id, epoch: this.epoch, number: this.#heartbeats });
    return this.#heartbeats;
  }

  /** The answer to that heartbeat, if it has arrived. */
  beatAnswer(number: number): Message<'heartbeatAnswer'> | Message<'heartbeatRefused'> | undefined {
    return this.link.received.find(
      (message): message is Message<'heartbeatAnswer'> | Message<'heartbeatRefused'> =>
        (message.t === 'heartbeatAnswer' || message.t === 'heartbeatRefused') && message.number === number,
    );
  }

  /** Records the epoch of an answer. */
  noting<A extends Answer>(answer: A): A {
    if (answer.t === 'denied') this.#isDenied = answer.epoch === 0;
    if ('epoch' in answer) this.epoch = Math.max(this.epoch, answer.epoch);
    return answer;
  }

  /** Takes the next sequence number, and returns the request's envelope. */
  nextRequest(): Envelope {
    this.seq++;
    const { id: session, seq, epoch, link } = this;
    return { id: link.nextId(), session, seq, awaited: seq, attempt: 1, epoch: seq === 1 ? 0 : epoch };
  }
}
