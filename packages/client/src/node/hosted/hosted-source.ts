import { isLicError, type LicError } from '@lic/interfaces';
import type { ServerClient } from '../../client.ts';
import { ClientError, closedError } from '../../errors/errors.ts';
import {
  type HostedKey,
  hostedTiming,
  isMoving,
  missingRecord,
  pauseOf,
  type RefreshCause,
  refusalOf,
  type Verdict,
} from '../activation/hosted-key.ts';
import type { HostedRecord } from '../activation/hosted-record.ts';
import { waitAtMost, waitWhileClosing } from '../activation/wait-at-most.ts';
import type { CallContext, ServerSeats, ServersState, Source } from '../sources/source.ts';
import type { SourceListParts } from '../sources/source-list-parts.ts';
import { explainOutage, refusingAddressIn } from './hosted-outage.ts';
import { HostedRoute, leadsElsewhere, type SignOfMove } from './hosted-route.ts';
import { ProxyFallbackDialer } from './proxy-fallback-dialer.ts';

type HostedSourceParts = Pick<SourceListParts, 'runtime' | 'schemes' | 'connect' | 'proxy'>;

type Call<Result> = (seats: ServerSeats) => Promise<Result>;

/** One pending call. */
interface Visit {
  /** The record with which the call has begun. */
  readonly record: HostedRecord;
  readonly stop: AbortController;
  /** If so, a server may have carried the call out, and it must not be repeated. */
  hadConnection: boolean;
  /** Ends the call with what the vendor has said. */
  refuse?: (refusal: LicError) => void;
}

/** The seats of one hosted key, at the addresses of its newest record (docs/reference/activation.md, Hosted seats). */
export class HostedSource implements Source<ServerSeats> {
  readonly kind = 'hosted';
  readonly name = { kind: 'server' } as const;
  readonly servers: ServersState = { wasReached: false };
  readonly #key: HostedKey;
  readonly #parts: HostedSourceParts;
  readonly #ways: ProxyFallbackDialer;
  /** The key's only client, which the first call creates, and the route that it follows. */
  #opened: { readonly seats: ServerClient; readonly route: HostedRoute } | undefined;
  /** The names of the servers that the client is connected to. */
  readonly #connected = new Set<string>();
  readonly #visits = new Set<Visit>();
  #flight: { readonly cause: RefreshCause; readonly done: Promise<void> } | undefined;
  /** Until when calls wait for a refresh that is due, monotonic ms. */
  #waitUntilMs = -Infinity;
  #verdict: Verdict = { isNew: false, error: undefined };
  /** When the last refresh ended, monotonic ms. */
  #verdictMs = -Infinity;
  #isClosed = false;

  constructor(key: HostedKey, parts: HostedSourceParts) {
    this.#key = key;
    this.#parts = parts;
    this.#ways = new ProxyFallbackDialer(parts.proxy);
  }

  /** A call that reaches no server offers a refresh, and fails without waiting for the service. */
  async run<Result>(call: Call<Result>, context: CallContext<ServerSeats>): Promise<Result> {
    await this.#awaitRecord(context);
    return this.#visit(call, (visit, error) => {
      if (context.isPoll) return;
      const answered = this.#askWhyCallFailed(error);
      context.offer(async () => {
        await waitAtMost(this.#parts.runtime, answered, hostedTiming.outageWaitMs, context.signal);
        return [this.#secondTry(visit, error)];
      });
    });
  }

  /** Sends the client, with its pending calls and held seats, to where the newest record leads. */
  update(): void {
    const { record } = this.#key;
    const opened = this.#opened;
    if (this.#isClosed || record === undefined || opened === undefined) return;
    opened.route.move(opened.seats, record);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // Closing cuts a request short, which its attempt must record.
    const flight = this.#flight && waitWhileClosing(this.#parts.runtime, this.#flight.done, hostedTiming.waitMs);
    await Promise.all([this.#opened?.seats.client.close(), flight]);
  }

  /** Repeats a failed call if the record now leads elsewhere. Otherwise it rejects with what the service has said. */
  #secondTry(first: Visit, error: LicError): Source<ServerSeats> {
    const run = async <Result>(call: Call<Result>): Promise<Result> => {
      if (!first.hadConnection && leadsElsewhere(first.record, this.#key.record!)) return this.#visit(call);
      // Only a verdict that the call has just asked for can show that the pause still lasts.
      const verdict = this.#settledVerdict();
      throw (verdict && pauseOf(this.#key, verdict)) ?? this.#explained(error);
    };
    return { kind: this.kind, name: this.name, servers: this.servers, secondTryOf: this, run };
  }

  async #awaitRecord({ beganMs, signal, isPoll }: CallContext<ServerSeats>): Promise<void> {
    const { runtime } = this.#parts;
    const known = this.#key.record;
    if (known === undefined) {
      if (!isPoll) await waitAtMost(runtime, this.#refresh('wanted'), hostedTiming.firstWaitMs, signal);
    } else if (!isPoll && runtime.now() >= known.refreshAtMs) {
      const flight = this.#refresh('due');
      const waitMs = Math.min(this.#waitUntilMs, beganMs + hostedTiming.waitMs) - runtime.monotonic();
      if (waitMs > 0) await waitAtMost(runtime, flight, waitMs, signal);
    }
    if (this.#isClosed) throw closedError();
    if (this.#key.record === undefined) throw missingRecord(this.#key, this.#verdict);
  }

  async #visit<Result>(call: Call<Result>, onOutage?: (visit: Visit, error: LicError) => void): Promise<Result> {
    const record = this.#key.record!;
    this.update();
    const seats = this.#opened?.seats ?? this.#open(record);
    const visit: Visit = { record, stop: new AbortController(), hadConnection: this.#connected.size > 0 };
    this.#visits.add(visit);
    try {
      return await new Promise<Result>((resolve, reject) => {
        visit.refuse = reject;
        call({ ...seats, stop: visit.stop.signal }).then(resolve, reject);
      });
    } catch (error) {
      const isExplained = error === visit.stop.signal.reason;
      if (isExplained || !isLicError(error, 'NO_SERVER')) throw error;
      onOutage?.(visit, error);
      throw this.#explained(error);
    } finally {
      this.#visits.delete(visit);
    }
  }

  #refresh(cause: RefreshCause): Promise<void> {
    if (this.#flight !== undefined) return this.#flight.done;
    this.#waitUntilMs = this.#parts.runtime.monotonic() + hostedTiming.waitMs;
    const done = this.#key.refresh(cause).then((verdict) => {
      this.#flight = undefined;
      this.#verdict = verdict;
      this.#verdictMs = this.#parts.runtime.monotonic();
      this.update();
    });
    this.#flight = { cause, done };
    return done;
  }

  /** Refreshes because the servers are of no use. */
  async #askWhy(): Promise<void> {
    const running = this.#flight;
    await this.#refresh('outdated');
    // A refresh that was only due makes no request if its hour is taken.
    if (running?.cause === 'due' && !this.#verdict.isNew) await this.#refresh('outdated');
  }

  /** A server that refuses a call can be reached, so the pause of an earlier outage must not hide the present reason. */
  async #askWhyCallFailed(error: LicError): Promise<void> {
    await this.#askWhy();
    if (!this.#verdict.isNew && refusingAddressIn(error) !== undefined) await this.#refresh('wanted');
  }

  /** Anybody on the way can forge a refusal. So calls keep trying, unless the vendor's service confirms it. */
  async #onRefused(): Promise<void> {
    await this.#askWhy();
    const refusal = refusalOf(this.#key, this.#verdict) ?? pauseOf(this.#key, this.#verdict);
    if (refusal === undefined) return;
    for (const { stop, refuse } of this.#visits) {
      stop.abort(refusal);
      refuse?.(refusal);
    }
  }

  /** The key makes a request only when its pause has ended, and also finds the new record of another process. */
  async #lookUp(sign: SignOfMove): Promise<HostedRecord | undefined> {
    if (sign === 'refused') await this.#onRefused();
    else if (!this.#isClosed) await this.#refresh('lost');
    return this.#isClosed ? undefined : this.#key.record;
  }

  #open(record: HostedRecord): ServerClient {
    if (this.#isClosed) throw closedError();
    const { schemes, connect } = this.#parts;
    const route = new HostedRoute(record, { ways: this.#ways, schemes, lookUp: (sign) => this.#lookUp(sign) });
    const seats = connect({ ...route.destination, origin: this.#key.name, ways: this.#ways });
    const { client } = seats;
    client.on('connected', ({ server }) => {
      this.#connected.add(server);
      for (const visit of this.#visits) visit.hadConnection = true;
      this.servers.wasReached = true;
      this.servers.outage = undefined;
    });
    client.on('disconnected', ({ server }) => void this.#connected.delete(server));
    route.lead(seats);
    seats.route.explainCheckins((error) => this.#explainedCheckin(error));
    this.#opened = { seats, route };
    return seats;
  }

  /** Undefined while a request is running, because the last verdict may then be that of a replaced key. */
  #settledVerdict(): Verdict | undefined {
    return this.#flight === undefined ? this.#verdict : undefined;
  }

  #explained(error: LicError, verdict = this.#settledVerdict()): LicError {
    return explainOutage(error, { key: this.#key, verdict, advice: this.#ways.advice() });
  }

  /**
   * A checkin does not wait for a running request, so a recent notice of a move still counts. It goes on in the
   * background, so even the service's refusal is only an outage for it.
   */
  #explainedCheckin(error: LicError): LicError {
    const isRecent = this.#parts.runtime.monotonic() <= this.#verdictMs + hostedTiming.pauseMsMin;
    const verdict = isRecent && isMoving(this.#verdict.error) ? this.#verdict : this.#settledVerdict();
    return new ClientError('NO_SERVER', this.#explained(error, verdict).message, error.details);
  }
}
