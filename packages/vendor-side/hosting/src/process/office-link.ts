import { errorCode, errorMessage, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { KeyedCounter, TokenBucket } from '@lic/overload';
import type { HostingPullAnswer, HostingPullBody } from '@lic/vendor/internal/hosting';
import { hostingLimits } from './hosting-limits.ts';
import type { HostingCounts } from './hosting-metrics.ts';

/** Sends one pull to the office. It rejects if the office refuses or can't be reached. */
export type SendPull = (body: HostingPullBody, signal: AbortSignal) => Promise<HostingPullAnswer>;

/** The budget that pays for a pull. */
export type PullKind = keyof typeof hostingLimits.pullRates;

interface OfficeLinkParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly counts: HostingCounts;
  readonly sendPull: SendPull;
}

/** The way of all customers to the office. It limits the rate, the number and the duration of their pulls. */
export class OfficeLink {
  readonly #parts: OfficeLinkParts;
  readonly #buckets = {
    access: new TokenBucket(hostingLimits.pullRates.access),
    denial: new TokenBucket(hostingLimits.pullRates.denial),
    routine: new TokenBucket(hostingLimits.pullRates.routine),
    unknownLabel: new TokenBucket(hostingLimits.pullRates.unknownLabel),
  };
  readonly #inFlightByKind = new KeyedCounter();
  readonly #inFlight = new Set<AbortController>();
  #isFailing = false;
  #isClosed = false;

  constructor(parts: OfficeLinkParts) {
    this.#parts = parts;
  }

  /** Whether the last pull has failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** Starts a pull, or returns undefined if a limit forbids it now. The result is undefined if the pull fails. */
  tryPull(kind: PullKind, body: HostingPullBody): Promise<HostingPullAnswer | undefined> | undefined {
    const { runtime, counts } = this.#parts;
    if (this.#isClosed) return undefined;
    const hasRoom = this.#inFlightByKind.get(kind) < hostingLimits.pullsInFlightMax[kind];
    if (hasRoom && this.#buckets[kind].take(runtime.monotonic())) return this.#pull(kind, body);
    counts.pulls.add('limited', 1);
    return undefined;
  }

  /** Sends a pull outside the budgets, and throws the office's refusal. The vendor's commands send one at a time. */
  async ask(body: HostingPullBody): Promise<HostingPullAnswer> {
    const { runtime, sendPull } = this.#parts;
    if (this.#isClosed) throw new LicError('NOT_READY', 'The hosting process is stopping.');
    const pull = new AbortController();
    const givenUp = new Promise<never>((_resolve, reject) => {
      const silence = `The office did not respond within ${hostingLimits.pullMsMax / 1_000} s.`;
      pull.signal.addEventListener('abort', () => reject(new LicError('ACTIVATION_UNAVAILABLE', silence)));
    });
    const timer = runtime.setTimer(hostingLimits.pullMsMax, () => pull.abort());
    this.#inFlight.add(pull);
    try {
      return await Promise.race([givenUp, sendPull(body, pull.signal)]);
    } finally {
      timer.cancel();
      this.#inFlight.delete(pull);
    }
  }

  /** Gives up the pulls in flight. */
  close(): void {
    this.#isClosed = true;
    for (const pull of this.#inFlight) pull.abort();
  }

  async #pull(kind: PullKind, body: HostingPullBody): Promise<HostingPullAnswer | undefined> {
    const { logger, counts } = this.#parts;
    this.#inFlightByKind.add(kind, 1);
    try {
      const answer = await this.ask(body);
      this.#isFailing = false;
      counts.pulls.add('answered', 1);
      return answer;
    } catch (error) {
      if (this.#isClosed) return undefined;
      // A label that a stranger has invented is no problem of the office.
      if (kind === 'unknownLabel' && errorCode(error) === 'NOT_FOUND') {
        counts.pulls.add('answered', 1);
        return undefined;
      }
      this.#isFailing = true;
      counts.pulls.add('failed', 1);
      logger.warn('a pull from the office failed', {
        customer: body.label,
        code: errorCode(error),
        reason: errorMessage(error),
      });
      return undefined;
    } finally {
      this.#inFlightByKind.add(kind, -1);
    }
  }
}
