import type { ClientRequest } from 'node:http';
import { errorMessage, isLicError, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { backoff, sleep } from '@lic/runtime/internal/async';
import type { EtcdSettings } from '../options.ts';
import { Exchange } from './exchange.ts';
import { EtcdRefusal, readAnswer } from './refusal.ts';
import { TimeoutEstimator } from './timeout-estimator.ts';
import { type Trouble, troubleOf } from './trouble.ts';

/** Longest wait for one answer of one member. Milliseconds. */
const attemptMsMax = 2_000;
/** Longest pause after all members have failed. Milliseconds. */
const pauseMsMax = 200;
/** New tokens of one call. While an administrator changes several users, each token may be outdated immediately. */
const newTokensMax = 10;
/**
 * A call that has timed out for this long fetches a new token. A simple token contains an index of etcd's log, and a
 * member waits for that index before it answers. A restore resets the index. Milliseconds.
 */
const tokenSilenceMsMax = 4_000;

export interface CallOptions {
  /** Gives up: the promise rejects. A request that was sent may yet take effect. */
  readonly signal?: AbortSignal;
  /** Stops the retries. A request that is in flight may continue. */
  readonly enough?: AbortSignal;
  /** Gives up after this many milliseconds. Default: never. */
  readonly forMs?: number;
  /** The minimum timeout for the first member, for calls that take longer than most. */
  readonly attemptMs?: number;
  /** Receives the duration of the attempt that was answered, in milliseconds. */
  readonly onAnswer?: (ms: number) => void;
}

interface RawAnswer {
  readonly header?: { readonly cluster_id?: string };
}

/**
 * Sends requests to an etcd cluster through its JSON gateway.
 *
 * A member without a leader lets requests hang for seconds. So each attempt is short, and the next one asks the next
 * member. A request may take effect twice; all requests of this engine are transactions that compare first.
 */
export class Gateway {
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  readonly #settings: EtcdSettings;
  readonly #exchange: Exchange;
  readonly #onMoved = new Set<() => void>();
  readonly #timeouts: TimeoutEstimator;
  #at: number;
  #token: Promise<string | undefined> | undefined;
  #isReplacingToken = false;
  #clusterId: string | undefined;
  #answeredAt = Number.NEGATIVE_INFINITY;
  #trouble: Trouble | null = null;
  /** Another cluster has answered since the last answer of this one. Members that are down must not hide that. */
  #otherCluster: Trouble | null = null;
  #hasLookedUp = false;

  constructor(settings: EtcdSettings, runtime: Runtime, logger: Logger) {
    this.#runtime = runtime;
    this.#logger = logger;
    this.#settings = settings;
    this.#exchange = new Exchange(runtime, settings.tls);
    this.#timeouts = new TimeoutEstimator(settings.limits.attemptMs);
    // Spreads the servers over the members.
    this.#at = runtime.random(1)[0]! % settings.endpoints.length;
  }

  /** When the newest answered call was sent, by the monotonic clock. */
  get answeredAt(): number {
    return this.#answeredAt;
  }

  /** Why attempts fail; null if the newest one succeeded. */
  get trouble(): Trouble | null {
    return this.#otherCluster ?? this.#trouble;
  }

  /** The member that is in use. */
  get endpoint(): URL {
    return this.#settings.endpoints[this.#at]!;
  }

  /** Calls `listener` whenever the next member is chosen. Returns a function that removes it. */
  onMoved(listener: () => void): () => void {
    this.#onMoved.add(listener);
    return () => this.#onMoved.delete(listener);
  }

  /**
   * Repeats a request until a member answers. Throws {@link EtcdRefusal} if every member would refuse, and
   * `ETCD_SILENT` if the call was given up.
   */
  async call<Result>(path: string, body: object, options: CallOptions = {}): Promise<Result> {
    const text = JSON.stringify(body);
    const { signal, enough, forMs = Number.POSITIVE_INFINITY } = options;
    const { endpoints, user } = this.#settings;
    const { attemptMs = 0 } = options;
    if (!this.#hasLookedUp) await this.#lookUp(signal);
    const end = this.#runtime.monotonic() + forMs;
    let newTokens = 0;
    let distrustTokenAt = this.#runtime.monotonic() + tokenSilenceMsMax;
    for (let attempt = 0; ; attempt += 1) {
      const round = Math.floor(attempt / endpoints.length);
      if (attempt > 0 && attempt % endpoints.length === 0)
        await sleep(this.#runtime, backoff(round, { min: 5, max: pauseMsMax }), { signal });
      const sentAt = this.#runtime.monotonic();
      if (signal?.aborted || enough?.aborted || sentAt >= end)
        throw silent(this.trouble?.text ?? 'the call was aborted');
      const timeoutMs = Math.max(attemptMs, this.#timeouts.for(text.length)) * 2 ** Math.min(round, 10);
      const withinMs = Math.round(Math.min(timeoutMs, attemptMsMax, end - sentAt));
      const { endpoint } = this;
      let token: Promise<string | undefined> | undefined;
      try {
        token = this.#tokenOf(path);
        const question = { endpoint, path, body: text, token: await token };
        const value = readAnswer(await this.#exchange.ask(question, withinMs, signal)) as Result;
        this.#checkCluster(value, endpoint);
        const tookMs = this.#runtime.monotonic() - sentAt;
        this.#timeouts.took(tookMs);
        options.onAnswer?.(tookMs);
        this.#answered(sentAt);
        return value;
      } catch (error) {
        if (
          error instanceof EtcdRefusal &&
          error.remedy === 'token' &&
          user !== undefined &&
          newTokens < newTokensMax
        ) {
          newTokens += 1;
          this.#dropToken(token);
          continue;
        }
        if (error instanceof EtcdRefusal && error.remedy !== 'elsewhere') {
          this.#trouble = troubleOf(error);
          throw error;
        }
        // The request for a token has tried all members.
        if (signal?.aborted || isLicError(error, 'ETCD_SILENT')) continue;
        // A refused connection is fast, and does not show how long answers take.
        const isTimedOut = this.#runtime.monotonic() - sentAt >= withinMs;
        if (isTimedOut) this.#timeouts.took(withinMs);
        if (isTimedOut && token !== undefined && this.#runtime.monotonic() >= distrustTokenAt) {
          void this.#replaceToken(signal);
          distrustTokenAt = this.#runtime.monotonic() + tokenSilenceMsMax;
        }
        // The call's deadline may leave its last attempt only a few milliseconds. The failure before that attempt is
        // more informative.
        const isCutShort = isTimedOut && attempt > 0 && end - sentAt < Math.min(timeoutMs, attemptMsMax);
        if (!isCutShort)
          this.#trouble = { text: `etcd is not responding at ${endpoint.origin}: ${errorMessage(error)}` };
        this.#giveUp(endpoint, errorMessage(error));
      }
    }
  }

  /** Requests a stream from the current member. */
  async open(path: string, body: object): Promise<ClientRequest> {
    const token = await this.#tokenOf(path);
    return this.#exchange.open({ endpoint: this.endpoint, path, body: JSON.stringify(body), token });
  }

  /** The first lookups don't count against a call's time. Later ones fall back on their answers. */
  async #lookUp(signal: AbortSignal | undefined): Promise<void> {
    try {
      await this.#exchange.resolveAny(this.#settings.endpoints, signal);
    } catch (error) {
      if (signal?.aborted) return;
      this.#trouble = { text: `etcd can't be reached: ${errorMessage(error)}` };
    }
    this.#hasLookedUp = true;
  }

  /** Changes to the next member, unless that has happened already. */
  #giveUp(endpoint: URL, why: string): void {
    if (endpoint !== this.endpoint || this.#settings.endpoints.length === 1) return;
    this.#logger.debug('switched to another etcd member', { endpoint: endpoint.origin, why });
    this.#at = (this.#at + 1) % this.#settings.endpoints.length;
    for (const listener of this.#onMoved) listener();
  }

  close(): void {
    this.#exchange.close();
  }

  #answered(sentAt: number): void {
    this.#answeredAt = Math.max(this.#answeredAt, sentAt);
    this.#trouble = null;
    this.#otherCluster = null;
  }

  /** Endpoints of two clusters in one list would make two logs. */
  #checkCluster(value: unknown, endpoint: URL): void {
    // The answer to a keep-alive is one message of a stream, which the gateway wraps in `result`.
    const { header, result } = value as RawAnswer & { readonly result?: RawAnswer };
    const id = (header ?? result?.header)?.cluster_id;
    if (id === undefined) return;
    this.#clusterId ??= id;
    if (this.#clusterId === id) return;
    const text = `etcd at ${endpoint.origin} belongs to a different cluster (${id}) than the previous members (${this.#clusterId})`;
    this.#otherCluster ??= { text, cause: { code: 'SHARED_LOG_REPLACED' } };
    throw new Error(text);
  }

  #tokenOf(path: string): Promise<string | undefined> | undefined {
    const { user } = this.#settings;
    if (user === undefined || path === authenticatePath) return undefined;
    if (this.#token === undefined) {
      const token = this.#authenticate(user);
      this.#token = token;
      token.catch(() => this.#dropToken(token));
    }
    return this.#token;
  }

  /** The old token stays in use meanwhile: the cluster may only be overloaded, and too slow to check a password. */
  async #replaceToken(signal: AbortSignal | undefined): Promise<void> {
    const { user } = this.#settings;
    if (user === undefined || this.#isReplacingToken) return;
    this.#isReplacingToken = true;
    try {
      this.#token = Promise.resolve(await this.#authenticate(user, signal));
    } catch {
      // The failure is recorded as the trouble, and the call that timed out tries again.
    }
    this.#isReplacingToken = false;
  }

  async #authenticate(user: NonNullable<EtcdSettings['user']>, signal?: AbortSignal): Promise<string | undefined> {
    // etcd checks passwords slowly on purpose.
    const options = { forMs: attemptMsMax, attemptMs: attemptMsMax, ...(signal && { signal }) };
    try {
      return (await this.call<{ token: string }>(authenticatePath, user, options)).token;
    } catch (error) {
      // As in etcd's own clients, a cluster without authentication needs no password.
      if (errorMessage(error).includes('authentication is not enabled')) return undefined;
      throw error;
    }
  }

  /** Does nothing if another call has replaced the token already. */
  #dropToken(token: Promise<string | undefined> | undefined): void {
    if (this.#token === token) this.#token = undefined;
  }
}

const authenticatePath = '/v3/auth/authenticate';

function silent(why: string): LicError {
  return new LicError('ETCD_SILENT', `No etcd member responded in time: ${why}.`, { retryable: true });
}
