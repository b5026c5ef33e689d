import { isLicError, type LicError } from '@lic/interfaces';
import type { ProductClient } from '../../client-interface.ts';
import { type Destination, redirects } from '../../connection/redirects.ts';
import { ClientError, closedError } from '../../errors/errors.ts';
import {
  type HostedKey,
  hostedTiming,
  missingRecord,
  pauseOf,
  type RefreshCause,
  refusalOf,
  type Verdict,
} from '../activation/hosted-key.ts';
import type { HostedRecord } from '../activation/hosted-record.ts';
import { waitAtMost } from '../activation/wait-at-most.ts';
import { explainOutage, refusingAddressIn } from './hosted-outage.ts';
import { HostedWays } from './hosted-ways.ts';
import type { CallLimits, HostedSeats, SecondTry, ServersState, Source } from './source.ts';
import type { SourceListParts } from './source-list-parts.ts';

type HostedSourceParts = Pick<SourceListParts, 'runtime' | 'schemes' | 'connect' | 'proxy'>;

type Call<Result> = (client: ProductClient, stop: AbortSignal) => Promise<Result>;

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

const placeOf = ({ addresses, access }: HostedRecord): string => JSON.stringify([addresses, access !== undefined]);

const leadsElsewhere = (old: HostedRecord, present: HostedRecord): boolean =>
  placeOf(old) !== placeOf(present) ||
  old.access?.id !== present.access?.id ||
  old.access?.secret !== present.access?.secret;

/** The seats of one hosted key, at the addresses of its newest record (docs/reference/activation.md, Hosted seats). */
export class HostedSource implements HostedSeats {
  readonly #servers: ServersState = { wasReached: false };
  readonly source: Source = { name: { kind: 'server' }, calls: this, servers: this.#servers };
  readonly #key: HostedKey;
  readonly #parts: HostedSourceParts;
  readonly #ways: HostedWays;
  /** The key's only client, which the first call creates, and the record that it follows. */
  #opened: { readonly client: ProductClient; record: HostedRecord } | undefined;
  /** The names of the servers that the client is connected to. */
  readonly #connected = new Set<string>();
  readonly #visits = new Set<Visit>();
  #flight: { readonly cause: RefreshCause; readonly done: Promise<void> } | undefined;
  /** Until when calls wait for a refresh that is due, monotonic ms. */
  #waitUntilMs = -Infinity;
  #verdict: Verdict = { isNew: false, error: undefined };
  #isClosed = false;

  constructor(key: HostedKey, parts: HostedSourceParts) {
    this.#key = key;
    this.#parts = parts;
    this.#ways = new HostedWays(parts.proxy);
  }

  async run<Result>(
    call: Call<Result>,
    limits: CallLimits,
    offer: (second: SecondTry<Result>) => void,
  ): Promise<Result> {
    await this.#awaitRecord(limits);
    return this.#visit(call, (visit, error) => {
      if (limits.isPoll) return;
      const run = async (): Promise<Result> => {
        if (!visit.hadConnection && leadsElsewhere(visit.record, this.#key.record!)) return this.#visit(call);
        // Only a verdict that the call has just asked for can show that the pause still lasts.
        const verdict = this.#settledVerdict();
        throw (verdict && pauseOf(this.#key, verdict)) ?? this.#explained(error);
      };
      offer({ refreshed: this.#askWhyCallFailed(error), run });
    });
  }

  /** Sends the client, with its pending calls and held seats, to where the newest record leads. */
  update(): void {
    const { record } = this.#key;
    const opened = this.#opened;
    if (this.#isClosed || record === undefined || opened === undefined) return;
    if (!leadsElsewhere(opened.record, record)) return;
    if (placeOf(opened.record) !== placeOf(record)) this.#chooseWays(record);
    opened.record = record;
    redirects.get(opened.client)!.redirect(this.#destinationOf(record));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // Closing cuts a request short, which its attempt must record.
    const flight = this.#flight && waitAtMost(this.#parts.runtime, this.#flight.done, hostedTiming.waitMs);
    await Promise.all([this.#opened?.client.close(), flight]);
  }

  async #awaitRecord({ beganMs, signal, isPoll }: CallLimits): Promise<void> {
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
    const client = this.#opened?.client ?? this.#open(record);
    const visit: Visit = { record, stop: new AbortController(), hadConnection: this.#connected.size > 0 };
    this.#visits.add(visit);
    try {
      return await new Promise<Result>((resolve, reject) => {
        visit.refuse = reject;
        call(client, visit.stop.signal).then(resolve, reject);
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

  #open(record: HostedRecord): ProductClient {
    if (this.#isClosed) throw closedError();
    this.#chooseWays(record);
    const client = this.#parts.connect({ ...this.#destinationOf(record), origin: this.#key.name, ways: this.#ways });
    client.on('connected', ({ server }) => {
      this.#connected.add(server);
      for (const visit of this.#visits) visit.hadConnection = true;
      this.#servers.wasReached = true;
      this.#servers.outage = undefined;
    });
    client.on('disconnected', ({ server }) => void this.#connected.delete(server));
    client.on('serverRefused', ({ code }) => {
      if (code === 'ACCESS_REFUSED') void this.#onRefused();
    });
    const route = redirects.get(client)!;
    // The key makes a request only when its pause has ended, and also finds the new record of another process.
    route.pollWhileLost(() => {
      if (!this.#isClosed) void this.#refresh('lost');
    });
    // A checkin goes on in the background, so even the service's refusal is only an outage for it.
    route.explainCheckins((error) => new ClientError('NO_SERVER', this.#explained(error).message, error.details));
    this.#opened = { client, record };
    return client;
  }

  #chooseWays({ access }: HostedRecord): void {
    this.#ways.leadTo(access === undefined ? 'ownServers' : 'hostedSeats');
  }

  #destinationOf({ addresses, access }: HostedRecord): Destination {
    const usable = addresses.filter((one) => this.#parts.schemes?.some((scheme) => one.startsWith(`${scheme}://`)));
    // Without a usable address, the client says which transport is missing.
    return { addresses: usable.length > 0 ? usable : addresses, access };
  }

  /** Undefined while a request is running, because the last verdict may then be that of a replaced key. */
  #settledVerdict(): Verdict | undefined {
    return this.#flight === undefined ? this.#verdict : undefined;
  }

  #explained(error: LicError): LicError {
    return explainOutage(error, { key: this.#key, verdict: this.#settledVerdict(), advice: this.#ways.advice() });
  }
}
