import { isLicError, type LicError } from '@lic/interfaces';
import type { ProductClient } from '../../client-interface.ts';
import { ClientError, closedError } from '../../errors.ts';
import type { LinkFailure } from '../../logic/inputs.ts';
import { type HostedKey, hostedTiming, missingRecord, refusalOf, type Verdict } from '../activation/hosted-key.ts';
import type { HostedRecord } from '../activation/hosted-record.ts';
import { refreshTiming } from '../activation/refresh-schedule.ts';
import { waitAtMost } from '../activation/wait-at-most.ts';
import type { CallLimits, HostedSeats, ServersState, Source } from './source.ts';
import type { SourceListParts } from './source-list-parts.ts';

type HostedSourceParts = Pick<SourceListParts, 'runtime' | 'schemes' | 'connect'>;

/** The client of one list of addresses. */
interface Route {
  readonly client: ProductClient;
  /** The client reads it for each connection, so that held seats continue under a new key or secret. */
  readonly access: { id: string; secret: string } | undefined;
  wasReached: boolean;
}

/** The seats of one hosted key, at the addresses of its newest record (docs/reference/activation.md, Hosted seats). */
export class HostedSource implements HostedSeats {
  readonly #servers: ServersState = { wasReached: false };
  readonly source: Source = { name: { kind: 'server' }, calls: this, servers: this.#servers };
  readonly #key: HostedKey;
  readonly #parts: HostedSourceParts;
  /** The clients of earlier addresses stay open, because they may hold seats. */
  readonly #routes = new Map<string, Route>();
  /** For each running call, the function that ends it with the vendor's refusal. */
  readonly #calls = new Set<(refusal: LicError) => void>();
  #flight: Promise<void> | undefined;
  /** Until when calls wait for a refresh that is due, monotonic ms. */
  #waitUntilMs = -Infinity;
  #verdict: Verdict = { isNew: false, error: undefined };
  #pauseMs: number = hostedTiming.pauseMsMin;
  #isClosed = false;

  constructor(key: HostedKey, parts: HostedSourceParts) {
    this.#key = key;
    this.#parts = parts;
  }

  async run<Result>(
    call: (client: ProductClient, stop: AbortSignal) => Promise<Result>,
    limits: CallLimits,
  ): Promise<Result> {
    const route = this.#routeOf(await this.#record(limits));
    try {
      return await this.#untilRefused(route, call);
    } catch (error) {
      if (!isLicError(error, 'NO_SERVER')) throw error;
      await waitAtMost(this.#parts.runtime, this.#askWhy(), hostedTiming.waitMs, limits.signal);
      const next = this.#routeOf(this.#key.record!);
      // Servers that were reached may have carried out the call.
      if (next !== route && !route.wasReached) return this.#untilRefused(next, call);
      throw refusalOf(this.#key, this.#verdict) ?? this.#outage(error);
    }
  }

  /** Gives the open clients the access of the newest record. */
  update(): void {
    const access = this.#key.record?.access;
    for (const route of this.#routes.values()) if (route.access) Object.assign(route.access, access);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const clients = [...this.#routes.values()].map(({ client }) => client.close());
    // Closing cuts a request short, which its attempt must record.
    const flight = this.#flight && waitAtMost(this.#parts.runtime, this.#flight, hostedTiming.waitMs);
    await Promise.all([...clients, flight]);
  }

  async #record({ beganMs, signal }: CallLimits): Promise<HostedRecord> {
    const { runtime } = this.#parts;
    const known = this.#key.record;
    if (known === undefined) {
      await waitAtMost(runtime, this.#refresh(hostedTiming.pauseMsMin), hostedTiming.firstWaitMs, signal);
    } else if (runtime.now() >= known.refreshAtMs) {
      const flight = this.#refresh(refreshTiming.hourMs);
      const waitMs = Math.min(this.#waitUntilMs, beganMs + hostedTiming.waitMs) - runtime.monotonic();
      if (waitMs > 0) await waitAtMost(runtime, flight, waitMs, signal);
    }
    if (this.#isClosed) throw closedError();
    if (this.#key.record === undefined) throw missingRecord(this.#key, this.#verdict);
    return this.#key.record;
  }

  #refresh(pauseMs: number): Promise<void> {
    if (this.#flight !== undefined) return this.#flight;
    this.#waitUntilMs = this.#parts.runtime.monotonic() + hostedTiming.waitMs;
    this.#flight = this.#key.refresh(pauseMs).then((verdict) => {
      this.#flight = undefined;
      this.#verdict = verdict;
      this.update();
    });
    return this.#flight;
  }

  /** Refreshes because the servers are of no use. The pause doubles, so that their outage does not flood the service. */
  async #askWhy(): Promise<void> {
    const isOwn = this.#flight === undefined;
    await this.#refresh(this.#pauseMs);
    if (isOwn && this.#verdict.isNew) this.#pauseMs = Math.min(2 * this.#pauseMs, hostedTiming.pauseMsMax);
  }

  /** Anybody on the way can forge a refusal. So calls keep trying, unless the vendor's service confirms it. */
  async #onRefused(): Promise<void> {
    await this.#askWhy();
    const refusal = refusalOf(this.#key, this.#verdict);
    if (refusal !== undefined) for (const end of this.#calls) end(refusal);
  }

  #untilRefused<Result>(
    { client }: Route,
    call: (client: ProductClient, stop: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const stop = new AbortController();
    return new Promise((resolve, reject) => {
      const end = (refusal: LicError): void => {
        stop.abort(refusal);
        reject(refusal);
      };
      this.#calls.add(end);
      void call(client, stop.signal)
        .then(resolve, reject)
        .finally(() => this.#calls.delete(end));
    });
  }

  #routeOf(record: HostedRecord): Route {
    const id = JSON.stringify([record.addresses, record.access !== undefined]);
    const known = this.#routes.get(id);
    if (known !== undefined) return known;
    if (this.#isClosed) throw closedError();
    const { connect, schemes } = this.#parts;
    const usable = record.addresses.filter((one) => schemes?.some((scheme) => one.startsWith(`${scheme}://`)));
    const access = record.access && { ...record.access };
    // Without a usable address, the client says which transport is missing.
    const client = connect({
      addresses: usable.length > 0 ? usable : record.addresses,
      origin: this.#key.name,
      access,
    });
    const route: Route = { client, access, wasReached: false };
    client.on('connected', () => {
      route.wasReached = true;
      this.#servers.wasReached = true;
      this.#servers.outage = undefined;
      this.#pauseMs = hostedTiming.pauseMsMin;
    });
    client.on('serverRefused', ({ code }) => {
      if (code === 'ACCESS_REFUSED') void this.#onRefused();
    });
    this.#routes.set(id, route);
    return route;
  }

  #outage({ message, details }: LicError): LicError {
    const failures = (details['servers'] ?? []) as readonly LinkFailure[];
    if (!failures.some(({ code }) => code === 'ACCESS_REFUSED'))
      return new ClientError('NO_SERVER', `The hosted seats are out of reach. ${message}`, details);
    const cause = this.#verdict.error
      ? `and the vendor's service could not say why. ${this.#verdict.error.message}`
      : "although the vendor's service has not refused it. Try again in a minute, and tell the vendor if this lasts.";
    return new ClientError('NO_SERVER', `The hosted server has refused ${this.#key.name}, ${cause}`, details);
  }
}
