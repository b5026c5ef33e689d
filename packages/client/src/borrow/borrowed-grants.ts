import type { BorrowToken, EndReason, VendorKeys } from '@lic/core';
import { errorMessage, isLicError, type Logger, type Runtime } from '@lic/interfaces';
import { type Grant, HeldGrant } from '../grants/grant.ts';
import { type Holding, newHolding } from '../logic/grants/holding.ts';
import type { WantedFeature } from '../logic/inputs.ts';
import type { Revoked } from '../options/options.ts';
import { type OpenBorrow, openBorrow, tokenIn } from './open-borrow.ts';
import { type BorrowStore, claimedEndMs } from './stored-borrow.ts';
import { type VerifiedBorrow, verifiedBorrow } from './verified-borrow.ts';

export interface BorrowedGrantsParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly vendorKey: VendorKeys;
  readonly revoked: Revoked;
  readonly host: string;
}

/**
 * Grants that a client takes from borrows while no server can decide. Together they have at most the borrowed seats.
 */
export class BorrowedGrants {
  readonly #parts: BorrowedGrantsParts;
  /** Maps each grant to the id of its borrow. */
  readonly #grants = new Map<Grant, string>();
  #nextId = 1;
  #isClosed = false;

  constructor(parts: BorrowedGrantsParts) {
    this.#parts = parts;
  }

  /** Tries the servers, then falls back to the borrow. If that is unusable too, throws the servers' error. */
  async checkout(
    store: BorrowStore,
    wanted: WantedFeature,
    askServers: (hasBorrow: boolean) => Promise<Grant>,
    isUndecided = (error: unknown): boolean => isLicError(error, 'NO_SERVER') || isLicError(error, 'NO_QUORUM'),
  ): Promise<Grant> {
    const unusable = (error: unknown): undefined => {
      this.#parts.logger.debug('the borrowed seat cannot be used', { reason: errorMessage(error) });
    };
    const borrow = await this.#borrowFor(store, wanted).catch(unusable);
    try {
      return await askServers(borrow !== undefined);
    } catch (error) {
      if (borrow === undefined || !isUndecided(error)) throw error;
      const grant = await this.#take(store, borrow, wanted).catch(unusable);
      if (grant === undefined) throw error;
      return grant;
    }
  }

  /** Ends all grants. The borrows stay. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#grants.keys()].map((grant) => grant[Symbol.asyncDispose]()));
  }

  /** The borrow in the store, if it covers the request. */
  async #borrowFor(store: BorrowStore, wanted: WantedFeature): Promise<VerifiedBorrow | undefined> {
    const { feature, version, releasedAt } = wanted;
    const stored = await tokenIn(store);
    const endMs = claimedEndMs(stored.token);
    if (stored.markMs >= endMs) return undefined;
    // Opening an expired borrow records its expiry, and throws.
    if (this.#parts.runtime.now() >= endMs) await (await openBorrow({ ...this.#parts, store })).close();
    const borrow = await verifiedBorrow(stored.token, { ...this.#parts, request: { feature, version, releasedAt } });
    return this.#seatsFor(borrow.token, wanted) > 0 ? borrow : undefined;
  }

  /** How many seats the request would get; 0 if too few are left. */
  #seatsFor(token: BorrowToken, { count, countMin = count }: WantedFeature): number {
    let free = token.count;
    for (const [grant, borrow] of this.#grants) if (borrow === token.borrow) free -= grant.count;
    return free < countMin ? 0 : Math.min(count, free);
  }

  async #take(store: BorrowStore, borrow: VerifiedBorrow, wanted: WantedFeature): Promise<Grant | undefined> {
    const { token } = borrow;
    const open = await openBorrow({ ...this.#parts, store });
    const count = this.#seatsFor(token, wanted);
    // The store may have received another borrow while the servers were asked.
    if (count > 0 && open.holds && open.borrow.sinceMs === token.sinceMs && !this.#isClosed)
      return this.#grant(open, borrow, count);
    await open.close();
    return undefined;
  }

  #grant(open: OpenBorrow, { token, coverage }: VerifiedBorrow, count: number): Grant {
    const { runtime, logger } = this.#parts;
    const sinceMs = Math.max(token.sinceMs, runtime.now());
    const period = { sinceMs, leaseMs: token.untilMs - sinceMs };
    const holding: Holding = {
      ...newHolding({ ...open.borrow, ...period, id: `borrowed-${this.#nextId++}`, count, reclaim: 'lease' }, coverage),
      // The token does not say which pool has lent the seats.
      takes: undefined,
      source: { kind: 'borrow' },
      borrowedUntilMs: token.untilMs,
    };
    const end = async (code: EndReason): Promise<void> => {
      if (holding.end !== null) return;
      holding.end = { code };
      this.#grants.delete(grant);
      grant.handle({ type: 'ended', code });
      await open.close();
    };
    const holds = (): boolean => holding.end === null && open.holds;
    const grant = new HeldGrant(holding, {
      logger,
      runtime,
      holds,
      stateOf: () => (holds() ? 'holding' : 'ended'),
      checkin: () => end('checkedIn'),
    });
    const { signal } = open;
    signal.addEventListener(
      'abort',
      () => void end(isLicError(signal.reason, 'BORROW_OVER') ? 'expired' : 'checkedIn'),
    );
    this.#grants.set(grant, token.borrow);
    return grant;
  }
}
