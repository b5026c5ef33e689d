import { sleep } from '@lic/support/waiting';
import type { ActivationFacts, Answer, Command, DriverEvent, Fields, SeatFacts } from '../driver-protocol.ts';
import type { Call, Driver } from './driver.ts';
import { expectEqual, expectThat, Refusal } from './expectations.ts';
import { failureAfter } from './replays.ts';
import { type Stall, watchStall } from './stall-watch.ts';
import type { Trace } from './trace.ts';

/** The seats of one feature that a product asks for. */
export type SeatRequest = Omit<Fields<'checkout'>['requests'][number], 'seat'>;

type Holder = Pick<Fields<'checkout'>, 'user' | 'project' | 'label'>;
type CheckoutFields = Pick<Fields<'checkout'>, 'waitMs' | 'orBorrowed'>;

/** The pause between two questions whether a seat is held. */
const pollMs = 100;

/** The driver that runs a product, and the trace of its scenario. */
export interface Channel {
  readonly driver: Driver;
  readonly trace: Trace;
}

/** Waits for the answer to a call. Throws a {@link Refusal} if it is an error. */
export async function answerTo(call: Call): Promise<Answer> {
  const answer = await call.trace.until(`the answer to command ${call.id}, "${call.command.do}"`, () => call.answer);
  const { error, reason, message } = answer;
  if (error === undefined) return answer;
  throw new Refusal(call.command.do, error === 'NOT_COVERED' ? `${error}/${reason}` : error, message);
}

/** Seats that a product has taken. */
export class Seat {
  readonly facts: SeatFacts;
  readonly #channel: Channel;
  readonly #call: Call;
  readonly #seat: number;

  private constructor(channel: Channel, call: Call, seat: number, facts: SeatFacts) {
    this.#channel = channel;
    this.#call = call;
    this.#seat = seat;
    this.facts = facts;
  }

  /** Waits for the seat that a call takes as the one at this position. */
  static async of(channel: Channel, call: Call, position = 0): Promise<Seat> {
    const facts = (await answerTo(call)).seats?.[position];
    if (facts === undefined) throw new Error(`The answer to command ${call.id} has too few "seats".`);
    const { command } = call;
    const handles = command.do === 'checkout' ? command.requests : 'seat' in command ? [command] : [];
    return new Seat(channel, call, handles[position]?.seat ?? 0, facts);
  }

  async holds(): Promise<boolean> {
    const { holds } = await this.#ask('holds');
    expectThat(holds !== undefined, 'The answer to "holds" has no "holds".');
    return holds === true;
  }

  /** Waits until `holds` has this value. Throws immediately if a seat that should be held has ended. */
  async untilHolds(expected: boolean): Promise<void> {
    const endMs = performance.now() + this.#channel.trace.timeoutMs;
    while ((await this.holds()) !== expected) {
      expectThat(performance.now() < endMs && !(expected && this.hasEnded), `"holds" did not become ${expected}.`);
      await sleep(pollMs);
    }
  }

  /** Throws unless the seat is held, and has been all the time. */
  async expectKept(): Promise<void> {
    expectEqual('"holds"', await this.holds(), true);
    expectEqual('the events "lost" and "ended"', [...this.#events('lost'), ...this.#events('ended')], []);
  }

  get hasEnded(): boolean {
    return this.#events('ended').length > 0;
  }

  async untilLost(): Promise<void> {
    await this.#channel.trace.until('the event "lost"', () => this.#events('lost')[0]);
  }

  /** Waits until the newest `lost` is followed by `resumed`. */
  async untilResumed(): Promise<void> {
    const newest = () => this.#call.events.findLast(({ event }) => event === 'lost' || event === 'resumed');
    await this.#channel.trace.until('the event "resumed"', () => newest()?.event === 'resumed');
  }

  /** Waits for the end, and throws unless it has one of these codes. */
  async expectEnd(...codes: readonly string[]): Promise<void> {
    const { code = '' } = await this.#channel.trace.until('the event "ended"', () => this.#events('ended')[0]);
    expectThat(codes.includes(code), `Expected the seat to end with ${codes.join(' or ')}, but got "${code}".`);
    expectEqual('"holds" after the end', await this.holds(), false);
  }

  async active(): Promise<void> {
    await this.#ask('active');
  }

  async checkin(): Promise<void> {
    await this.#ask('checkin');
  }

  #events(name: string): readonly DriverEvent[] {
    return this.#call.events.filter(({ event, seat }) => event === name && seat === this.#seat);
  }

  #ask(name: 'holds' | 'active' | 'checkin'): Promise<Answer> {
    return answerTo(this.#channel.driver.send({ do: name, seat: this.#seat }, this.#channel.trace));
  }
}

/** A checkout that may wait in the queue. */
export interface Waiter {
  /** Waits until the checkout has reported this position. */
  untilPosition(position: number): Promise<void>;
  cancel(): Promise<void>;
  seat(): Promise<Seat>;
}

/** One client in a driver. A call that fails rejects with a {@link Refusal}. */
export class Product {
  readonly #channel: Channel;
  readonly #client: number;
  readonly #calls: Call[] = [];
  readonly #waitMs: number;
  #isClosed = false;

  private constructor(channel: Channel, waitMs: number) {
    this.#waitMs = waitMs;
    this.#channel = channel;
    this.#client = channel.driver.newHandle();
  }

  static async open(channel: Channel, options: Omit<Fields<'open'>, 'client'>): Promise<Product> {
    const product = new Product(channel, options.controlWaitMs ?? channel.trace.timeoutMs);
    await answerTo(product.#send({ do: 'open', client: product.#client, ...options }));
    return product;
  }

  checkout(feature: string, options: Omit<SeatRequest, 'feature'> & CheckoutFields = {}): Promise<Seat> {
    const { waitMs, orBorrowed, ...request } = options;
    return Seat.of(this.#channel, this.#checkout([{ feature, ...request }], { waitMs, orBorrowed }));
  }

  /**
   * Runs a step once, whose calls have to get far enough within the product's short wait. If it fails while the machine
   * stalls, the scenario starts again, so that scenario must not use `together`, or need seats that it has taken.
   */
  async timed<Result>(step: () => Promise<Result>): Promise<Result> {
    const endWatch = this.watchStall();
    try {
      const result = await step();
      endWatch();
      return result;
    } catch (error) {
      throw failureAfter(endWatch(), this.#waitMs, error);
    }
  }

  /** Measures how long the machine holds up this product, until the returned function is called. */
  watchStall(): () => Stall {
    return watchStall(this.#channel.driver.pid);
  }

  checkoutAll(requests: readonly SeatRequest[], holder: Holder = {}): Promise<readonly Seat[]> {
    const call = this.#checkout(requests, holder);
    return Promise.all(requests.map((_, position) => Seat.of(this.#channel, call, position)));
  }

  /** Begins a checkout that waits for longer than any scenario. */
  queue(feature: string, options: Omit<SeatRequest, 'feature'> = {}): Waiter {
    const call = this.#checkout([{ feature, ...options }], { waitMs: 3_600_000 });
    return {
      untilPosition: async (position) => {
        const isThere = () => call.events.some((event) => event.event === 'queued' && event.position === position);
        await call.trace.until(`position ${position} in the queue`, () => isThere() || call.answer);
        expectThat(isThere(), `The checkout has ended before it reported position ${position} in the queue.`);
      },
      cancel: async () => void (await answerTo(this.#send({ do: 'cancel', call: call.id }))),
      seat: () => Seat.of(this.#channel, call),
    };
  }

  consume(feature: string, options: Omit<Fields<'consume'>, 'client' | 'feature'> = {}): Promise<Answer> {
    return answerTo(this.#send({ do: 'consume', client: this.#client, feature, ...options }));
  }

  async borrow(options: Omit<Fields<'borrow'>, 'client'>): Promise<void> {
    await answerTo(this.#send({ do: 'borrow', client: this.#client, ...options }));
  }

  async features(): Promise<NonNullable<Answer['features']>> {
    return (await answerTo(this.#send({ do: 'features', client: this.#client }))).features ?? [];
  }

  /** Resolves to the path of the saved license. */
  async install(text: string): Promise<string> {
    return (await answerTo(this.#send({ do: 'install', client: this.#client, text }))).path ?? '';
  }

  async activate(key: string): Promise<ActivationFacts> {
    const { activations = [] } = await answerTo(this.#send({ do: 'activate', client: this.#client, key }));
    expectEqual('the number of "activations"', activations.length, 1);
    return activations[0]!;
  }

  async activations(): Promise<readonly ActivationFacts[]> {
    return (await answerTo(this.#send({ do: 'activations', client: this.#client }))).activations ?? [];
  }

  async refresh(): Promise<readonly ActivationFacts[]> {
    return (await answerTo(this.#send({ do: 'refresh', client: this.#client }))).activations ?? [];
  }

  async deactivate(licenseId?: string): Promise<void> {
    await answerTo(this.#send({ do: 'deactivate', client: this.#client, licenseId }));
  }

  async activationRequest(key: string): Promise<string> {
    return (await answerTo(this.#send({ do: 'activationRequest', client: this.#client, key }))).text ?? '';
  }

  async presentBorrow(file: string): Promise<void> {
    await answerTo(this.#send({ do: 'present', client: this.#client, file }));
  }

  async returnBorrow(file: string): Promise<void> {
    await answerTo(this.#send({ do: 'return', client: this.#client, file }));
  }

  /** Closes the client, unless a call is pending: after a failure, the end of the driver closes it. */
  async close(): Promise<void> {
    if (this.#isClosed || this.#calls.some(({ answer }) => answer === undefined)) return;
    this.#isClosed = true;
    await answerTo(this.#send({ do: 'close', client: this.#client }));
  }

  #checkout(wanted: readonly SeatRequest[], fields?: CheckoutFields & Holder): Call {
    const requests = wanted.map((request) => ({ seat: this.#channel.driver.newHandle(), ...request }));
    return this.#send({ do: 'checkout', client: this.#client, requests, ...fields });
  }

  #send(command: Command): Call {
    const call = this.#channel.driver.send(command, this.#channel.trace);
    this.#calls.push(call);
    return call;
  }
}
