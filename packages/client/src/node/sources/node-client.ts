import { errorCode, errorMessage, isLicError, type Logger, type Runtime } from '@lic/interfaces';
import { runtime as platformRuntime } from '@lic/runtime';
import { clientEventNames, createClient as createServerClient } from '../../client.ts';
import type { ClientEvents, ProductClient } from '../../client-interface.ts';
import { Emitter } from '../../emitter.ts';
import { ClientError, closedError } from '../../errors.ts';
import { type Grant, HeldGrant } from '../../grant.ts';
import type { LicensedFeature } from '../../licensed-features.ts';
import { checkCall, checkedSeveral, checkOperation, invalid } from '../../options/arguments.ts';
import { checkedLogger } from '../../options/client-logger.ts';
import type { CheckoutOptions, ClientOptions } from '../../options/options.ts';
import { checkedRevoked } from '../../options/revoked.ts';
import { chooseTransports } from '../../options/transport-choice.ts';
import { checkedTrust } from '../../options/vendor-keys.ts';
import { RetakenGrants } from '../../retaken-grants.ts';
import { waitForSeat } from '../../standalone/wait-for-seat.ts';
import { withDiagnosticLog } from './diagnostic-log.ts';
import { type NodeClientOptions, readOptions } from './node-options.ts';
import { resultsOf, type Source } from './source.ts';

/**
 * Creates a client that takes its seats from what the customer's setting names: license files, servers, or else the
 * product's trial. Throws `INVALID_ARGUMENT`, `ADDRESS_INVALID` or `SERVERS_NOT_CONFIGURED`. A file that can't be used
 * shows in the errors of calls.
 */
export function createClient(options: NodeClientOptions): ProductClient {
  return new NodeClient(readOptions(options));
}

class NodeClient extends Emitter<ClientEvents> implements ProductClient {
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  readonly #retaken: RetakenGrants | undefined;
  readonly #sources: Promise<readonly Source[]>;
  /** Set before the sources are known. */
  #servers: ProductClient | undefined;
  #closed: Promise<void> | undefined;

  constructor({ common, files }: ReturnType<typeof readOptions>) {
    const { runtime = platformRuntime, servers, identity } = common;
    const logger = withDiagnosticLog(checkedLogger(common.logger), runtime);
    super(logger, clientEventNames);
    this.#runtime = runtime;
    this.#logger = logger;
    if (common.retake)
      this.#retaken = new RetakenGrants({ runtime, logger, checkout: (...request) => this.#checkout(...request) });
    logger.debug('the setting was read', { servers, paths: files.paths });
    if (files.paths.length === 0 && servers.length > 0) {
      this.#sources = Promise.resolve(this.#serverSource(common));
      return;
    }
    const [vendorKey, revoked] = [checkedTrust(common), checkedRevoked(common.revoked)];
    if (vendorKey === undefined) throw invalid('vendorKey', "A license file needs the vendor's public key.");
    const { schemes, transportFor } = chooseTransports(common.transports, { runtime, logger });
    for (const address of servers) transportFor(address);
    // The code contains the whole ledger, which a product that only uses servers should not have to load.
    this.#sources = import('./open-files.ts').then(async ({ openFiles }) => {
      const opened = await openFiles({ ...files, vendorKey, revoked, schemes, identity, runtime, logger });
      for (const { name, calls } of opened.sources)
        if (isLicError(calls)) logger.debug('a license is not usable', { ...name, reason: calls.message });
      const addresses = [...new Set([...servers, ...opened.addresses])];
      return [...opened.sources, ...this.#serverSource({ ...common, servers: addresses })];
    });
    // Each call reports a failure.
    this.#sources.catch(() => {});
  }

  checkout: ProductClient['checkout'] = async (feature, options = {}) => {
    const grant = await this.#checkout(feature, options);
    return this.#retaken?.keep(grant, options) ?? grant;
  };

  checkoutAll: ProductClient['checkoutAll'] = async (wanted, options) => {
    const features = checkedSeveral(wanted).map(({ feature }) => feature);
    const grants = await this.#first(features.join(), options, (calls) => calls.checkoutAll(wanted, options));
    return grants.map((grant, at) => this.#retaken?.keep(grant, wanted[at]) ?? grant);
  };

  withLicense: ProductClient['withLicense'] = async (feature, operation, options) => {
    checkOperation(operation);
    await using grant = await this.checkout(feature, options);
    return await operation(grant);
  };

  consume: ProductClient['consume'] = (feature, options) =>
    this.#first(feature, options, (calls) => calls.consume(feature, options));

  book: ProductClient['book'] = async (...args) => (await this.#requireServers()).book(...args);
  borrow: ProductClient['borrow'] = async (...args) => (await this.#requireServers()).borrow(...args);
  returnBorrow: ProductClient['returnBorrow'] = async (store) => (await this.#requireServers()).returnBorrow(store);
  presentBorrow: ProductClient['presentBorrow'] = async (store) => (await this.#requireServers()).presentBorrow(store);
  status: ProductClient['status'] = async (options) => (await this.#requireServers()).status(options);
  admin: ProductClient['admin'] = async (...args) => (await this.#requireServers()).admin(...args);

  async features(): Promise<readonly LicensedFeature[]> {
    const lists: (readonly LicensedFeature[])[] = [];
    for await (const list of resultsOf(await this.#openSources(), (calls) => calls.features())) lists.push(list);
    return lists.flat();
  }

  close(): Promise<void> {
    this.#retaken?.close();
    this.#closed ??= this.#closeSources();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #closeSources(): Promise<void> {
    const sources = await this.#sources.catch(() => []);
    await Promise.all(sources.flatMap(({ calls }) => (isLicError(calls) ? [] : [calls.close()])));
  }

  async #checkout(feature: string, options: CheckoutOptions): Promise<Grant> {
    checkCall('checkout', options);
    await this.#sources;
    const attempt = (): Promise<Grant> =>
      this.#first(feature, options, (calls, { kind }) =>
        calls.checkout(feature, kind === 'server' ? options : { ...options, wait: 0 }),
      );
    return this.#servers === undefined ? waitForSeat(attempt, options, this.#runtime) : attempt();
  }

  /** The result of the first source that serves a request. */
  async #first<Result>(
    feature: string,
    options: Pick<CheckoutOptions, 'signal'> | undefined,
    call: Parameters<typeof resultsOf<Result>>[1],
  ): Promise<Result> {
    const results = resultsOf(await this.#openSources(), async (calls, name) => {
      const result = await call(calls, name);
      this.#logger.debug('checkout granted', { feature, ...(result instanceof HeldGrant ? result.source : name) });
      return result;
    });
    try {
      for await (const result of results) return result;
      throw new ClientError('SERVERS_NOT_CONFIGURED', 'The setting names no license and no server.');
    } catch (error) {
      this.#logger.debug('checkout failed', { feature, code: errorCode(error), reason: errorMessage(error) });
      throw options?.signal?.aborted ? options.signal.reason : error;
    }
  }

  async #openSources(): Promise<readonly Source[]> {
    const sources = await this.#sources;
    if (this.#closed !== undefined) throw closedError();
    return sources;
  }

  async #requireServers(): Promise<ProductClient> {
    await this.#openSources();
    if (this.#servers !== undefined) return this.#servers;
    throw new ClientError('SERVERS_NOT_CONFIGURED', 'This needs license servers, and the setting names none.');
  }

  #serverSource(options: ClientOptions): readonly Source[] {
    if (options.servers.length === 0) return [];
    this.#servers = createServerClient({ ...options, logger: this.#logger, retake: false });
    for (const type of ['connected', 'disconnected', 'moving', 'serverRefused'] as const)
      this.#servers.on(type, (event) => {
        this.#logger.debug(type, { ...event });
        this.emit(type, event);
      });
    return [{ name: { kind: 'server' }, calls: this.#servers }];
  }
}
