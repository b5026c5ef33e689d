import { isLicError, type LicError } from '@lic/interfaces';
import { BorrowedGrants } from '../../borrow/borrowed-grants.ts';
import type { ProductClient } from '../../client-interface.ts';
import { ClientError, isDenialError } from '../../errors/errors.ts';
import type { Grant } from '../../grants/grant.ts';
import type { LicensedFeature } from '../../licenses/licensed-features.ts';
import { checkCall, checkedRequest, checkStore } from '../../options/arguments.ts';
import type { CheckoutOptions } from '../../options/options.ts';
import { waitForSeat } from '../../standalone/wait-for-seat.ts';
import type { Activations } from '../activation/activations.ts';
import { hostedTiming } from '../activation/hosted-key.ts';
import { explained, lackingRecords, spentDenials } from '../activation/spent-denials.ts';
import { waitAtMost } from '../activation/wait-at-most.ts';
import { locationsOf, notConfigured } from '../setting-locations.ts';
import { keyAdvice, reworded } from './key-advice.ts';
import { Lenders } from './lenders.ts';
import { type AllSources, isHosted, type SecondTry, type Source, type SourceCalls, withStop } from './source.ts';
import {
  combinedError,
  type Failure,
  type Failures,
  isNotLicensed,
  isOutage,
  isUndecided,
  mostTelling,
  trialUse,
} from './source-failures.ts';
import { SourceList } from './source-list.ts';
import type { SourceListParts } from './source-list-parts.ts';

/** How long servers that have failed are tried last, so that they don't delay the other sources again, ms. */
const outageMs = 60_000;

/** The client that serves a call for hosted seats, and the signal that ends the call. */
interface HostedCall {
  readonly client: ProductClient;
  readonly stop: AbortSignal;
}

/** One call on its way through the sources. */
interface Round<Result> {
  readonly call: (calls: SourceCalls, source: Source, hosted?: HostedCall) => Promise<Result>;
  /** Whether an error must not lead to the next source. */
  readonly isFinal?: (error: LicError, source: Source) => boolean;
  readonly needsServers?: boolean;
  /** The only source to ask. */
  readonly only?: Source;
  /** Whether a waiting checkout repeats the call, which no refresh may then hold up. */
  readonly isPoll?: boolean;
  /** Whether a borrow serves the call if no server decides it, so that it need not wait for the vendor's service. */
  readonly hasBorrow?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** Only the error of a call that has failed at every source lists them. */
const hasFailedEverywhere = (error: unknown): error is LicError => isLicError(error) && 'sources' in error.details;

/** Other servers know nothing of a borrow that these may have lent. */
function isFinalAtServers(error: LicError, source: Source): boolean {
  if (source.servers === undefined) return false;
  // Another source may have the feature, and its outage would tell the user more.
  if (isNotLicensed(error)) return false;
  return source.servers.wasReached || !isOutage(error);
}

/** Adapts a call that needs a client of servers. */
function withClient<Result>(
  call: (client: ProductClient, stop?: AbortSignal) => Promise<Result>,
): Round<Result>['call'] {
  return (_, { servers }, hosted) => (hosted ? call(hosted.client, hosted.stop) : call(servers!.client!));
}

/** Tries a client's sources one after the other (docs/reference/local-licenses.md, The order). */
export class SourceOrder implements AllSources {
  readonly activations: Activations | undefined;
  readonly #parts: SourceListParts;
  readonly #list: SourceList;
  readonly #borrowed: BorrowedGrants;
  readonly #lenders: Lenders;

  constructor(parts: SourceListParts, openActivations?: (rescan: () => Promise<unknown>) => Activations) {
    const { runtime, logger, vendorKey, revoked, identity } = parts;
    this.#parts = parts;
    this.activations = openActivations?.(() => this.#list.scan());
    this.#list = new SourceList(parts, this.activations);
    this.#borrowed = new BorrowedGrants({ runtime, logger, vendorKey, revoked, host: identity.host });
    this.#lenders = new Lenders({
      ...parts,
      sources: () => this.#serverSources(),
      at: (only, call) => this.#first({ call: withClient(call), only, needsServers: true }),
    });
  }

  checkout: SourceCalls['checkout'] = async (feature, options = {}) => {
    checkCall('checkout', options);
    const wanted = checkedRequest(feature, options);
    const { orBorrowed, ...first } = options;
    if (orBorrowed !== undefined) checkStore(orBorrowed, 'orBorrowed');
    const failures = new Map<Source, LicError>();
    let isPoll = false;
    const ask = (how: CheckoutOptions, hasBorrow = false): Promise<Grant> => {
      const call = (calls: SourceCalls, { servers }: Source, hosted?: HostedCall): Promise<Grant> => {
        const hasWaited = [...failures.values()].some(({ code }) => code === 'WAIT_OVER');
        return calls.checkout(feature, withStop(servers && !hasWaited ? how : { ...how, wait: 0 }, hosted?.stop));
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
      call: (calls, _, hosted) => calls.checkoutAll(wanted, withStop(options, hosted?.stop)),
      signal: options?.signal,
    });

  consume: SourceCalls['consume'] = (feature, options) =>
    this.#first({
      call: (calls, _, hosted) => calls.consume(feature, withStop(options, hosted?.stop)),
      signal: options?.signal,
      // The servers may have counted the units.
      isFinal: (error, { servers }) => servers?.wasReached === true && !isDenialError(error),
    });

  atServers<Result>(call: (client: ProductClient, stop?: AbortSignal) => Promise<Result>): Promise<Result> {
    return this.#first({ call: withClient(call), isFinal: isFinalAtServers, needsServers: true });
  }

  borrow: AllSources['borrow'] = async (feature, options) => {
    const result = await this.atServers((client, stop) =>
      this.#lenders.borrowAt(client, feature, withStop(options, stop)),
    );
    if (isLicError(result)) throw result;
    return result;
  };

  returnBorrow: AllSources['returnBorrow'] = (store) => this.#lenders.giveBack(store);
  presentBorrow: AllSources['presentBorrow'] = (store) => this.#lenders.present(store);

  features(): Promise<readonly LicensedFeature[]> {
    const failures = new Map<Source, LicError>();
    const list = async (): Promise<readonly LicensedFeature[]> => {
      let all: readonly LicensedFeature[] = [];
      for await (const more of this.#results({ call: (calls) => calls.features() }, failures)) {
        const listed = new Set(all.map(({ feature }) => feature));
        all = all.concat(more.filter(({ feature, source }) => source.kind !== 'trial' || !listed.has(feature)));
      }
      return all;
    };
    return this.#refreshing(list, failures);
  }

  async close(): Promise<void> {
    await Promise.all([this.activations?.close(), this.#list.close(), this.#borrowed.close()]);
  }

  /** Throws `SERVERS_NOT_CONFIGURED` if there are none. */
  async #serverSources(): Promise<readonly Source[]> {
    const sources = (await this.#list.scan()).filter(({ name }) => name.kind === 'server');
    if (sources.length === 0) throw this.#noSource({ needsServers: true });
    return sources;
  }

  #first<Result>(round: Round<Result>, failures = new Map<Source, LicError>()): Promise<Result> {
    const attempt = async () => (await this.#results(round, failures).next()).value as Result;
    return round.needsServers || round.isPoll ? attempt() : this.#refreshing(attempt, failures, round.signal);
  }

  /** Makes a call after the refreshes that are due, and once more if an activation has denied it and has a new file. */
  async #refreshing<Result>(
    attempt: () => Promise<Result>,
    failures: Map<Source, LicError>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const { activations } = this;
    if (activations === undefined) return attempt();
    const beganMs = this.#parts.runtime.monotonic();
    const { schedule, attempts } = activations;
    const { spent, usable } = await schedule.beforeCall(signal);
    const again = (): Promise<Result> => {
      for (const source of failures.keys()) if (!source.servers) failures.delete(source);
      return attempt();
    };
    const explain = async (error: unknown): Promise<never> => {
      const isExpired = hasFailedEverywhere(error) && error.code === 'EXPIRED';
      const chosen = isExpired ? await explained(spentDenials(spent, failures), attempts) : undefined;
      throw chosen ? combinedError(failures, chosen) : error;
    };
    try {
      return await attempt();
    } catch (error) {
      if (!hasFailedEverywhere(error)) throw error;
      const denying = spentDenials(spent, failures).map(({ record }) => record);
      const lacking = lackingRecords(usable, failures);
      if (denying.length + lacking.length === 0) throw error;
      const [isRevived, isChanged] = await Promise.all([
        denying.length > 0 && schedule.revive(denying, beganMs, signal),
        lacking.length > 0 && schedule.lookForPurchase(lacking, beganMs, signal),
      ]);
      this.#list.checkOpen();
      if (isRevived) return again();
      return isChanged ? again().catch(explain) : explain(error);
    }
  }

  /** Yields the result of each source that serves the call, and fills `failures`. Throws if there is no result. */
  async *#results<Result>(round: Round<Result>, failures: Map<Source, LicError>): AsyncGenerator<Result> {
    const { signal, isPoll } = round;
    const limits = { beganMs: this.#parts.runtime.monotonic(), signal, isPoll };
    const secondTries = new Map<Source, SecondTry<Result>>();
    let hasResult = false;
    for await (const source of this.#order(round, failures)) {
      const { calls } = source;
      try {
        this.#list.checkOpen();
        if (isLicError(calls)) throw calls;
        const offer = (second: SecondTry<Result>): void => void secondTries.set(source, second);
        yield await ('run' in calls
          ? calls.run((client, stop) => round.call(client, source, { client, stop }), limits, offer)
          : round.call(calls, source));
        hasResult = true;
      } catch (thrown) {
        const error = this.#failureOf(source, thrown);
        if (round.isFinal?.(error, source)) {
          const second = secondTries.get(source);
          if (second === undefined) throw error;
          await this.#awaitRefreshes([second], signal);
          yield await second.run();
          return;
        }
        failures.set(source, error);
      }
    }
    if (!hasResult) yield await this.#lastResort(round, secondTries, failures);
  }

  /** Makes the second tries of a call that has failed at every source. Throws the call's error if none serves it. */
  async #lastResort<Result>(
    round: Round<Result>,
    secondTries: ReadonlyMap<Source, SecondTry<Result>>,
    failures: Map<Source, LicError>,
  ): Promise<Result> {
    if (secondTries.size > 0 && !round.hasBorrow) {
      await this.#awaitRefreshes([...secondTries.values()], round.signal);
      for await (const [source, run] of this.#secondOrder(round, secondTries, failures)) {
        try {
          return await run();
        } catch (thrown) {
          const error = this.#failureOf(source, thrown);
          if (round.isFinal?.(error, source)) throw error;
          failures.set(source, error);
        }
      }
    }
    throw failures.size > 0 ? combinedError(failures, this.#mostTelling(failures)) : this.#noSource(round);
  }

  /** Yields the second tries, and then the trial, which a hosted license that lacks the feature lets start. */
  async *#secondOrder<Result>(
    round: Round<Result>,
    secondTries: ReadonlyMap<Source, SecondTry<Result>>,
    failures: Failures,
  ): AsyncGenerator<readonly [Source, () => Promise<Result>]> {
    for (const [source, second] of secondTries) yield [source, () => second.run()];
    const [trial] = round.needsServers ? [] : await this.#trialAfter(failures);
    if (trial === undefined || failures.has(trial)) return;
    const { calls } = trial;
    if (!('run' in calls)) yield [trial, () => (isLicError(calls) ? Promise.reject(calls) : round.call(calls, trial))];
  }

  async #awaitRefreshes(tries: readonly SecondTry<unknown>[], signal: AbortSignal | undefined): Promise<void> {
    const refreshed = Promise.all(tries.map((second) => second.refreshed));
    await waitAtMost(this.#parts.runtime, refreshed, hostedTiming.outageWaitMs, signal);
    this.#list.checkOpen();
  }

  /** Notes an outage of a source's servers. Throws an error that is no failure of the source. */
  #failureOf({ servers }: Source, error: unknown): LicError {
    if (!isLicError(error) || error.code === 'INVALID_ARGUMENT' || error.code === 'CLOSED') throw error;
    if (servers && isOutage(error)) servers.outage = { error, untilMs: this.#parts.runtime.monotonic() + outageMs };
    return error;
  }

  /** Yields the sources to ask. The caller enters each failure before it takes the next source. */
  async *#order({ needsServers, only }: Round<unknown>, failures: Map<Source, LicError>): AsyncGenerator<Source> {
    const sources = (only ? [only] : await this.#list.scan()).filter(
      ({ name }) => !needsServers || name.kind === 'server',
    );
    const postponed: Source[] = [];
    for (const source of sources) {
      const outage = source.servers?.outage;
      if (outage !== undefined && this.#parts.runtime.monotonic() < outage.untilMs) {
        failures.set(source, outage.error);
        postponed.push(source);
      } else yield source;
    }
    const haveServersAnswered = (): boolean =>
      sources.some((source) => source.servers && !(failures.has(source) && isOutage(failures.get(source)!)));
    const haveServersServed = sources.some((source) => source.servers && !isHosted(source) && !failures.has(source));
    const trial = needsServers || haveServersServed ? [] : await this.#trialAfter(failures);
    yield* trial;
    if (![...sources, ...trial].every((source) => failures.has(source))) return;
    for (const source of postponed) if (isHosted(source) || !haveServersAnswered()) yield source;
    // Servers that were out of reach may have turned out to be another vendor's.
    if (postponed.length > 0 && trial.length === 0 && !needsServers) yield* await this.#trialAfter(failures);
  }

  /** The trial, if it may be used. */
  async #trialAfter(failures: Failures): Promise<readonly Source[]> {
    const use = trialUse(failures, this.#parts.vendor);
    const trial = use === 'never' ? undefined : await this.#list.trial();
    return trial !== undefined && (use === 'mayStart' || (await trial.hasBegun())) ? [trial] : [];
  }

  #mostTelling(failures: Failures): Failure {
    const { vendor, activation } = this.#parts;
    const [source, error] = mostTelling(failures, vendor);
    const needsKey = activation !== undefined && source.name.kind === 'trial' && error.code === 'EXPIRED';
    return [source, needsKey ? reworded(error, `${error.message} ${keyAdvice(activation)}`) : error];
  }

  #noSource({ needsServers }: Pick<Round<unknown>, 'needsServers'>): LicError {
    const { vendor, directories, settings, activation } = this.#parts;
    if (vendor === undefined || settings.length > 0)
      return new ClientError('SERVERS_NOT_CONFIGURED', 'This needs license servers, and the setting names none.');
    const error = notConfigured(locationsOf(vendor), needsServers ? [] : directories);
    if (needsServers || activation === undefined) return error;
    const message = `This product is not activated. ${keyAdvice(activation)} ${error.message}`;
    return new ClientError(error.code, message, error.details);
  }
}
