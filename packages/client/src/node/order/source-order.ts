import { isLicError, type LicError } from '@lic/interfaces';
import { BorrowedGrants } from '../../borrow/borrowed-grants.ts';
import { unlessAborted } from '../../calls/aborts.ts';
import { ClientError, isDenialError } from '../../errors/errors.ts';
import type { Grant } from '../../grants/grant.ts';
import type { LicensedFeature } from '../../licenses/licensed-features.ts';
import { checkAbortOptions, checkCall, checkedRequest, checkStore } from '../../options/arguments.ts';
import type { AbortOptions, CheckoutOptions } from '../../options/options.ts';
import { waitForSeat } from '../../standalone/wait-for-seat.ts';
import type { Activations } from '../activation/activations.ts';
import { locationsOf, notConfigured } from '../setting-locations.ts';
import type { AllSources } from '../sources/all-sources.ts';
import { keyAdvice, reworded } from '../sources/key-advice.ts';
import {
  isServerSource,
  type Seats,
  type ServerSeats,
  type Source,
  type SourceCalls,
  withStop,
} from '../sources/source.ts';
import { SourceList } from '../sources/source-list.ts';
import type { SourceListParts } from '../sources/source-list-parts.ts';
import { type FileRefresh, prepareFileRefresh } from './file-refresh.ts';
import { BorrowIssuers } from './issuers.ts';
import {
  combinedError,
  type Failure,
  type Failures,
  isNotLicensed,
  isOutage,
  isUndecided,
  mostTelling,
} from './source-failures.ts';
import { type SourceRequest, SourceSearch } from './source-search.ts';
import { SourceWatch } from './source-watch.ts';

/** Other servers know nothing of a borrow that these may have lent. */
function isFinalAtServers(error: LicError, source: Source): boolean {
  if (source.servers === undefined) return false;
  // Another source may have the feature, and its outage would tell the user more.
  if (isNotLicensed(error)) return false;
  return source.servers.wasReached || !isOutage(error);
}

/** Tries a client's sources one after the other (docs/reference/local-licenses.md, The order). */
export class SourceOrder implements AllSources {
  readonly activations: Activations | undefined;
  readonly #parts: SourceListParts;
  readonly #list: SourceList;
  readonly #borrowed: BorrowedGrants;
  readonly #issuers: BorrowIssuers;
  readonly #watch: SourceWatch;

  constructor(parts: SourceListParts, openActivations?: (rescan: () => Promise<unknown>) => Activations) {
    const { runtime, logger, vendorKey, revoked, identity } = parts;
    this.#parts = parts;
    this.activations = openActivations?.(() => this.#list.scan());
    this.#borrowed = new BorrowedGrants({ runtime, logger, vendorKey, revoked, host: identity.host });
    this.#issuers = new BorrowIssuers({
      ...parts,
      sources: () => this.#serverSources(),
      at: (source, call) => this.#searchServers({ call }, async () => [source]),
    });
    const connect: SourceListParts['connect'] = (setting) => parts.connect(setting, this.#issuers.returns);
    this.#list = new SourceList({ ...parts, connect }, this.activations);
    this.#watch = new SourceWatch(runtime, (request, failures) => this.#search(request, failures));
  }

  health: AllSources['health'] = () => this.#watch.health();

  connect: SourceCalls['connect'] = async (options = {}) => {
    checkAbortOptions('connect', options);
    await this.#watch.connect(options);
  };

  checkout: SourceCalls['checkout'] = async (feature, options = {}) => {
    checkCall('checkout', options);
    const wanted = checkedRequest(feature, options);
    const { orBorrowed, ...first } = options;
    if (orBorrowed !== undefined) checkStore(orBorrowed, 'orBorrowed');
    const failures = new Map<Source, LicError>();
    let isPoll = false;
    const ask = (how: CheckoutOptions, hasBorrow = false): Promise<Grant> => {
      const call = ({ client, stop }: Seats, { servers }: Source): Promise<Grant> => {
        const hasWaited = [...failures.values()].some(({ code }) => code === 'WAIT_OVER');
        return withStop(servers && !hasWaited ? how : { ...how, wait: 0 }, stop, (own) =>
          client.checkout(feature, own),
        );
      };
      return this.#first({ call, isPoll, hasBorrow, signal: how.signal }, failures);
    };
    const attempt = (): Promise<Grant> => {
      // While the checkout polls a local license, servers must not hold it up.
      isPoll = failures.size > 0;
      const how = isPoll ? { ...first, wait: 0, failFast: true } : first;
      failures.clear();
      if (orBorrowed === undefined) return ask(how);
      const askFirst = (hasBorrow: boolean) => ask({ ...how, failFast: how.failFast ?? hasBorrow }, hasBorrow);
      const mayBorrow = (): boolean => isUndecided(failures) && !options.signal?.aborted;
      return this.#borrowed.checkout(orBorrowed, wanted, askFirst, mayBorrow);
    };
    const isLocalFull = (): boolean => [...failures].some(([{ servers }, { code }]) => !servers && code === 'NO_SEATS');
    return waitForSeat(attempt, options, this.#parts.runtime, isLocalFull);
  };

  checkoutAll: SourceCalls['checkoutAll'] = (wanted, options) =>
    this.#first({
      call: ({ client, stop }) => withStop(options, stop, (how) => client.checkoutAll(wanted, how)),
      signal: options?.signal,
    });

  consume: SourceCalls['consume'] = (feature, options) =>
    this.#first({
      call: ({ client, stop }) => withStop(options, stop, (how) => client.consume(feature, how)),
      signal: options?.signal,
      // The servers may have counted the units.
      isFinal: (error, { servers }) => servers?.wasReached === true && !isDenialError(error),
    });

  atServers<Result>(call: (seats: ServerSeats) => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    return this.#searchServers({ call, signal, isFinal: isFinalAtServers }, () => this.#serverSources());
  }

  borrow: AllSources['borrow'] = async (feature, options) => {
    const result = await this.atServers(
      ({ client, stop }) => withStop(options, stop, (how) => this.#issuers.borrowAt(client, feature, how)),
      options?.signal,
    );
    if (isLicError(result)) throw result;
    return result;
  };

  returnBorrow: AllSources['returnBorrow'] = async (store, options = {}) => {
    checkAbortOptions('returnBorrow', options);
    await unlessAborted(this.#issuers.giveBack(store), options.signal);
  };

  presentBorrow: AllSources['presentBorrow'] = async (store, options = {}) => {
    checkAbortOptions('presentBorrow', options);
    await unlessAborted(this.#issuers.present(store), options.signal);
  };

  async features(options: AbortOptions = {}): Promise<readonly LicensedFeature[]> {
    checkAbortOptions('features', options);
    const { signal } = options;
    const search = this.#search({ call: ({ client }) => client.features({ signal }), wants: 'all', signal });
    const all = (await unlessAborted(search, signal)).flat();
    const licensed = new Set(all.filter(({ source }) => source.kind !== 'trial').map(({ feature }) => feature));
    return all.filter(({ feature, source }) => source.kind !== 'trial' || !licensed.has(feature));
  }

  async close(): Promise<void> {
    this.#watch.stop();
    await Promise.all([this.activations?.close(), this.#list.close(), this.#borrowed.close()]);
  }

  /** Throws `SERVERS_NOT_CONFIGURED` if there are none. */
  async #serverSources(): Promise<readonly Source<ServerSeats>[]> {
    const sources = (await this.#list.scan()).filter(isServerSource);
    if (sources.length === 0) throw this.#noSource({ needsServers: true });
    return sources;
  }

  async #first<Result>(request: SourceRequest<Seats, Result>, failures?: Map<Source, LicError>): Promise<Result> {
    const results = await this.#search(request, failures);
    return results[0]!;
  }

  /** Takes a call through all sources and the trial. Throws unless it gets a result. */
  async #search<Result>(
    request: SourceRequest<Seats, Result>,
    failures = new Map<Source, LicError>(),
  ): Promise<readonly Result[]> {
    const { runtime, vendor, trial } = this.#parts;
    const { signal, isPoll } = request;
    const sources = () => this.#list.scan();
    const activations = isPoll ? undefined : this.activations;
    const files = activations && (await prepareFileRefresh(activations, { runtime, signal, failures, sources }));
    const results = await new SourceSearch(request, {
      runtime,
      vendor,
      failures,
      sources,
      checkOpen: () => this.#list.checkOpen(),
      trial: trial === undefined ? undefined : () => this.#list.trial(trial),
      lastRefresh: files?.refresh,
    }).run();
    if (results.length === 0) throw await this.#errorOf(failures, files);
    return results;
  }

  /** Takes a call that only servers can serve through these sources. */
  async #searchServers<Result>(
    request: SourceRequest<ServerSeats, Result>,
    sources: () => Promise<readonly Source<ServerSeats>[]>,
  ): Promise<Result> {
    const { runtime, vendor } = this.#parts;
    const failures = new Map<Source, LicError>();
    const checkOpen = (): void => this.#list.checkOpen();
    const results = await new SourceSearch(request, { runtime, vendor, failures, sources, checkOpen }).run();
    if (results.length === 0) throw await this.#errorOf(failures);
    return results[0]!;
  }

  /** The error of a call that no source has served. */
  async #errorOf(failures: Failures, files?: FileRefresh): Promise<LicError> {
    if (failures.size === 0) return this.#noSource({ needsServers: false });
    const [source, error] = this.#mostTelling(failures);
    const explained = error.code === 'EXPIRED' ? await files?.explainExpiry() : undefined;
    return combinedError(failures, explained ?? [source, error]);
  }

  #mostTelling(failures: Failures): Failure {
    const { vendor, activation } = this.#parts;
    const [source, error] = mostTelling(failures, vendor);
    const needsKey = activation !== undefined && source.name.kind === 'trial' && error.code === 'EXPIRED';
    return [source, needsKey ? reworded(error, `${error.message} ${keyAdvice(activation)}`) : error];
  }

  #noSource({ needsServers }: { readonly needsServers: boolean }): LicError {
    const { vendor, directories, settings, activation } = this.#parts;
    if (vendor === undefined || settings.length > 0)
      return new ClientError(
        'SERVERS_NOT_CONFIGURED',
        'This operation requires license servers, but none are configured.',
      );
    const error = notConfigured(locationsOf(vendor), needsServers ? [] : directories);
    if (needsServers || activation === undefined) return error;
    const message = `This product is not activated. ${keyAdvice(activation)} ${error.message}`;
    return new ClientError(error.code, message, error.details);
  }
}
