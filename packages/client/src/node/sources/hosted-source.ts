import { isLicError, type LicError } from '@lic/interfaces';
import type { ProductClient } from '../../client-interface.ts';
import { ClientError, closedError } from '../../errors.ts';
import type { LinkFailure } from '../../logic/inputs.ts';
import {
  type HostedKey,
  hostedTiming,
  missingRecord,
  type RefreshCause,
  refusalOf,
  type Verdict,
} from '../activation/hosted-key.ts';
import type { HostedRecord } from '../activation/hosted-record.ts';
import { waitAtMost } from '../activation/wait-at-most.ts';
import { HostedWays, inspectionAdvice } from './hosted-ways.ts';
import type { CallLimits, HostedSeats, SecondTry, ServersState, Source } from './source.ts';
import type { SourceListParts } from './source-list-parts.ts';

type HostedSourceParts = Pick<SourceListParts, 'runtime' | 'schemes' | 'connect' | 'proxy'>;

type Call<Result> = (client: ProductClient, stop: AbortSignal) => Promise<Result>;

/** The client of one list of addresses. */
interface Route {
  readonly id: string;
  readonly client: ProductClient;
  /** The client reads it for each connection, so that held seats continue under a new key or secret. */
  readonly access: { id: string; secret: string } | undefined;
  /** Undefined for the customer's own servers. */
  readonly ways: HostedWays | undefined;
  /** The names of the servers that the client is connected to. */
  readonly connected: Set<string>;
}

/** One call at the addresses of one record. */
interface Visit {
  readonly record: HostedRecord;
  readonly route: Route;
  readonly stop: AbortController;
  /** If so, a server may have carried the call out, and it must not be repeated. */
  hadConnection: boolean;
  /** Ends the call with the vendor's refusal. */
  refuse?: (refusal: LicError) => void;
}

const routeIdOf = ({ addresses, access }: HostedRecord): string => JSON.stringify([addresses, access !== undefined]);

const leadsElsewhere = (old: HostedRecord, present: HostedRecord): boolean =>
  routeIdOf(old) !== routeIdOf(present) ||
  old.access?.id !== present.access?.id ||
  old.access?.secret !== present.access?.secret;

/** The seats of one hosted key, at the addresses of its newest record (docs/reference/activation.md, Hosted seats). */
export class HostedSource implements HostedSeats {
  readonly #servers: ServersState = { wasReached: false };
  readonly source: Source = { name: { kind: 'server' }, calls: this, servers: this.#servers };
  readonly #key: HostedKey;
  readonly #parts: HostedSourceParts;
  /** The clients of earlier addresses stay open, because they may hold seats. */
  readonly #routes = new Map<string, Route>();
  readonly #visits = new Set<Visit>();
  #flight: { readonly cause: RefreshCause; readonly done: Promise<void> } | undefined;
  /** Until when calls wait for a refresh that is due, monotonic ms. */
  #waitUntilMs = -Infinity;
  #verdict: Verdict = { isNew: false, error: undefined };
  #isClosed = false;

  constructor(key: HostedKey, parts: HostedSourceParts) {
    this.#key = key;
    this.#parts = parts;
  }

  async run<Result>(
    call: Call<Result>,
    limits: CallLimits,
    offer: (second: SecondTry<Result>) => void,
  ): Promise<Result> {
    await this.#awaitRecord(limits);
    return this.#follow(call, (visit, error) => {
      if (limits.isPoll) return;
      const run = async (): Promise<Result> => {
        if (visit.hadConnection || !leadsElsewhere(visit.record, this.#key.record!))
          throw this.#explained(visit, error);
        return this.#follow(call);
      };
      offer({ refreshed: this.#askWhy(), run });
    });
  }

  /** Gives the open clients the access of the newest record, and stops the calls that wait at its earlier addresses. */
  update(): void {
    const { record } = this.#key;
    if (record === undefined) return;
    for (const route of this.#routes.values()) if (route.access) Object.assign(route.access, record.access);
    for (const { route, hadConnection, stop } of this.#visits)
      if (route.id !== routeIdOf(record) && !hadConnection)
        stop.abort(new ClientError('NO_SERVER', 'They have moved.'));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const clients = [...this.#routes.values()].map(({ client }) => client.close());
    // Closing cuts a request short, which its attempt must record.
    const flight = this.#flight && waitAtMost(this.#parts.runtime, this.#flight.done, hostedTiming.waitMs);
    await Promise.all([...clients, flight]);
  }

  async #awaitRecord({ beganMs, signal }: CallLimits): Promise<void> {
    const { runtime } = this.#parts;
    const known = this.#key.record;
    if (known === undefined) {
      await waitAtMost(runtime, this.#refresh('wanted'), hostedTiming.firstWaitMs, signal);
    } else if (runtime.now() >= known.refreshAtMs) {
      const flight = this.#refresh('due');
      const waitMs = Math.min(this.#waitUntilMs, beganMs + hostedTiming.waitMs) - runtime.monotonic();
      if (waitMs > 0) await waitAtMost(runtime, flight, waitMs, signal);
    }
    if (this.#isClosed) throw closedError();
    if (this.#key.record === undefined) throw missingRecord(this.#key, this.#verdict);
  }

  /** Makes a call at the present addresses, and again at the new ones if a refresh has stopped it. */
  async #follow<Result>(call: Call<Result>, onOutage?: (visit: Visit, error: LicError) => void): Promise<Result> {
    const record = this.#key.record!;
    const route = this.#routeOf(record);
    const visit: Visit = { record, route, stop: new AbortController(), hadConnection: route.connected.size > 0 };
    this.#visits.add(visit);
    try {
      return await new Promise<Result>((resolve, reject) => {
        visit.refuse = reject;
        call(route.client, visit.stop.signal).then(resolve, reject);
      });
    } catch (error) {
      const isMoved = isLicError(visit.stop.signal.reason, 'NO_SERVER');
      if (isMoved && !visit.hadConnection) return await this.#follow(call, onOutage);
      if (!isLicError(error, 'NO_SERVER')) throw error;
      onOutage?.(visit, error);
      throw this.#explained(visit, error);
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

  /** Anybody on the way can forge a refusal. So calls keep trying, unless the vendor's service confirms it. */
  async #onRefused(): Promise<void> {
    await this.#askWhy();
    const refusal = refusalOf(this.#key, this.#verdict);
    if (refusal === undefined) return;
    for (const { stop, refuse } of this.#visits) {
      stop.abort(refusal);
      refuse?.(refusal);
    }
  }

  #routeOf(record: HostedRecord): Route {
    const id = routeIdOf(record);
    const known = this.#routes.get(id);
    if (known !== undefined) return known;
    if (this.#isClosed) throw closedError();
    const { connect, schemes, proxy } = this.#parts;
    const usable = record.addresses.filter((one) => schemes?.some((scheme) => one.startsWith(`${scheme}://`)));
    const access = record.access && { ...record.access };
    const ways = access && new HostedWays(proxy);
    // Without a usable address, the client says which transport is missing.
    const addresses = usable.length > 0 ? usable : record.addresses;
    const client = connect({ addresses, origin: this.#key.name, access, ways });
    const route: Route = { id, client, access, ways, connected: new Set() };
    client.on('connected', ({ server }) => {
      route.connected.add(server);
      for (const visit of this.#visits) if (visit.route === route) visit.hadConnection = true;
      this.#servers.wasReached = true;
      this.#servers.outage = undefined;
    });
    client.on('disconnected', ({ server }) => void route.connected.delete(server));
    client.on('serverRefused', ({ code }) => {
      if (code === 'ACCESS_REFUSED') void this.#onRefused();
    });
    this.#routes.set(id, route);
    return route;
  }

  /** The error of a call that has reached no server, with what the service has said so far. */
  #explained({ route: { ways } }: Visit, { message, details }: LicError): LicError {
    // While a request is running, the last verdict may be that of a replaced key.
    const verdict = this.#flight === undefined ? this.#verdict : undefined;
    const refusal = verdict && refusalOf(this.#key, verdict);
    if (refusal !== undefined) return refusal;
    const outage = (...sentences: readonly (string | undefined)[]): LicError =>
      new ClientError('NO_SERVER', sentences.filter((one) => one !== undefined).join(' '), details);
    const failures = (details['servers'] ?? []) as readonly (LinkFailure & { readonly address: string })[];
    const refusing = failures.find(({ code }) => code === 'ACCESS_REFUSED');
    if (refusing === undefined) {
      const advice = ways?.advice();
      return outage('The hosted seats are out of reach.', advice ? message.replace(/\.?$/, '.') : message, advice);
    }
    const refused = `The hosted server has refused ${this.#key.name},`;
    if (verdict === undefined || verdict.error !== undefined)
      return outage(
        `${refused} and the vendor's service could not say why.`,
        verdict?.error?.message ?? 'It has not answered yet.',
      );
    return outage(
      `${refused} although the vendor's service has not refused it. Try again in a minute, and tell the vendor if this lasts.`,
      ways && inspectionAdvice(refusing.address),
    );
  }
}
