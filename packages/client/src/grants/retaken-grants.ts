import { errorMessage, isLicError, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { isAccident } from '../errors/seat-lost.ts';
import type { Holding } from '../logic/grants/holding.ts';
import type { CheckoutOptions } from '../options/options.ts';
import { type Grant, HeldGrant } from './grant.ts';

const finalDenials = new Set(['EXPIRED', 'UNKNOWN_FEATURE', 'VERSION_NOT_LICENSED', 'EXCLUDED', 'NOT_INCLUDED']);
const retryMs = 10_000;

/** Whether a denial stops the retries. An expired trial's denial does not, while servers may come back. */
export function isFinalDenial(error: unknown): boolean {
  if (!isLicError(error) || !finalDenials.has(error.code)) return false;
  const sources = (error.details['sources'] ?? []) as readonly { readonly code: string }[];
  return !sources.some(({ code }) => code === 'NO_SERVER' || code === 'NO_QUORUM');
}

type End = NonNullable<Holding['end']>;

interface RetakeParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  checkout(feature: string, options: CheckoutOptions): Promise<Grant>;
  /** Whether a grant's license file can be refreshed, so that its expiry may be an accident too. */
  isRefreshable?(grant: Grant): boolean;
  /** Whether an expired file is still paid for, and waits for its refresh. */
  awaitsRefresh?(): Promise<boolean>;
}

/** Implements the option `retake`: the product keeps one grant object, behind which the real grants change. */
export class RetakenGrants {
  readonly #parts: RetakeParts;
  readonly #disposals = { isOverdue: false };
  /** For each grant that is waiting to be taken again, the function that ends it. */
  readonly #pending = new Set<(end: End) => void>();

  constructor(parts: RetakeParts) {
    this.#parts = parts;
  }

  /** Wraps `first` in a grant that is taken again after an accidental end. `options` are those of its checkout. */
  keep(first: Grant, options?: CheckoutOptions): Grant {
    const { runtime, logger } = this.#parts;
    const abort = new AbortController();
    const again = { ...options, count: first.count, countMin: undefined, wait: 0, signal: abort.signal };
    const holding = { ...HeldGrant.holdingOf(first) };
    let current = first;
    let timer: Timer | undefined;
    const grant = new HeldGrant(holding, {
      runtime,
      logger,
      disposals: this.#disposals,
      holds: () => current.holds,
      stateOf: () => (holding.end ? 'ended' : current.ended ? 'lost' : current.state),
      active: () => current.active(),
      checkin: async () => (current.ended ? finish({ code: 'checkedIn' }) : current.checkin()),
    });
    const finish = (end: End): void => {
      if (abort.signal.aborted) return;
      abort.abort();
      timer?.cancel();
      this.#pending.delete(finish);
      holding.end = end;
      grant.handle({ type: 'ended', ...end });
    };
    const setLost = (isLost: boolean): void => {
      if (isLost && holding.isLost) return;
      holding.isLost = isLost;
      grant.handle({ type: isLost ? 'lost' : 'resumed' });
    };
    const retake = async (end: End): Promise<void> => {
      try {
        const next = await this.#parts.checkout(first.feature, again);
        if (holding.end) return await next[Symbol.asyncDispose]();
        this.#pending.delete(finish);
        // A product that has reported activity stays subject to the idle rule.
        if (HeldGrant.holdingOf(current).activeMs !== null) next.active();
        current = next;
        Object.assign(holding, HeldGrant.holdingOf(next), { isLost: true, waitedMs: first.waitedMs });
        follow();
        if (next.holds) setLost(false);
      } catch (error) {
        const mayRecover = isLicError(error, 'EXPIRED') && (await this.#parts.awaitsRefresh?.());
        if (isFinalDenial(error) && !mayRecover) finish({ ...end, note: errorMessage(error) });
        if (!holding.end) timer = runtime.setTimer(retryMs, () => void retake(end));
      }
    };
    const onEnded = (): void => {
      const end = current.ended;
      if (end === undefined) return;
      if (isAccident(end.code) || (end.code === 'expired' && this.#parts.isRefreshable?.(current))) {
        this.#pending.add(finish);
        setLost(true);
        void retake(end);
      } else finish(end);
    };
    const follow = (): void => {
      holding.end = null;
      for (const type of ['reconnecting', 'moving'] as const) current.on(type, (event) => grant.handle(event));
      for (const type of ['lost', 'resumed'] as const) current.on(type, () => setLost(type === 'lost'));
      current.on('ended', onEnded);
      onEnded();
    };
    follow();
    return grant;
  }

  close(): void {
    for (const finish of this.#pending) finish({ code: 'checkedIn' });
  }
}
