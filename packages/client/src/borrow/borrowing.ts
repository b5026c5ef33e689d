import type { BorrowToken, VendorKeys } from '@lic/core';
import { isSameHostName } from '@lic/core/internal';
import { isLicError, LicError, type Runtime } from '@lic/interfaces';
import { onAbort } from '../calls/aborts.ts';
import { isDenialError } from '../errors/errors.ts';
import { base64url } from '../logic/entropy.ts';
import type { SessionlessRequest, Wanted, WantedFeature } from '../logic/inputs.ts';
import type { Revoked } from '../options/options.ts';
import { runSerially } from '../stores/run-serially.ts';
import { BorrowReturns } from './borrow-returns.ts';
import { type BorrowEnd, checkClock } from './clock-check.ts';
import { type EarlyReturn, earlyReturnOf } from './early-return.ts';
import { type Borrowed, describe } from './open-borrow.ts';
import { type BorrowStore, claimedEndMs, damagedError, loadBorrow, removeBorrow, saveBorrow } from './stored-borrow.ts';
import { type VerifiedBorrow, verifiedBorrow } from './verified-borrow.ts';

export interface BorrowingParts {
  readonly runtime: Runtime;
  /** The vendor's public keys. Without them, tokens can't be verified, so nothing is borrowed. */
  readonly vendorKey: VendorKeys | undefined;
  readonly revoked: Revoked;
  readonly host: string;
  /** Returns a store's old borrow. Default: to these servers. */
  readonly returns?: BorrowReturns | undefined;
  /** Requests the seats. Resolves to the borrow token. */
  readonly ask: (wanted: Wanted, signal: AbortSignal | undefined) => Promise<string>;
  /** Sends a request without a session to the leader. */
  readonly send: (body: SessionlessRequest) => Promise<unknown>;
  /** Whether a license that this client has verified names the server with this identity key. */
  readonly isLicensed: (serverKey: string) => boolean;
  /** Asks a server for the license time, as an ISO time. Null if it has none. */
  readonly licenseTime: (signal?: AbortSignal) => Promise<string | null>;
}

/** A requested borrow, and its store. */
export interface BorrowRequest {
  readonly store: BorrowStore;
  readonly wanted: WantedFeature;
  readonly ends: BorrowEnd;
  readonly signal: AbortSignal | undefined;
}

/** A borrow that the servers have just granted: the result of {@link Client.borrow}. */
export interface NewBorrow extends Borrowed {
  /** The license's restriction on returning this borrow early. Absent if it can be returned at any time. */
  readonly earlyReturn?: EarlyReturn;
  /**
   * How far this machine's clock is ahead of the servers', in milliseconds; negative if it is behind. Present only if
   * the clocks differ by more than ten minutes. Show it to the user, together with `leftMs`.
   */
  readonly clockAheadMs?: number;
  /** How long the borrow will last by this machine's clock, in milliseconds. Present only with `clockAheadMs`. */
  readonly leftMs?: number;
}

/** A function that gives a store's old borrow back to the servers. Undefined if there is nothing to give back. */
type Emptying = (() => Promise<void>) | undefined;

/**
 * Borrows and returns seats so that a crash at any point costs no second seat: a request is saved in the store before
 * it is sent, and a borrow is disabled before its return is sent.
 */
export class Borrowing {
  readonly returns: BorrowReturns;
  readonly #parts: BorrowingParts;

  constructor(parts: BorrowingParts) {
    this.#parts = parts;
    this.returns = parts.returns ?? new BorrowReturns(parts);
  }

  borrow(wanted: BorrowRequest): Promise<NewBorrow> {
    const { store, signal } = wanted;
    return new Promise((resolve, reject) => {
      // An abort ends the wait for the store's other calls, and for the return of its old borrow. Later, the request
      // itself follows the signal, so that a borrow that is being saved is never reported as aborted.
      const unlisten = signal ? onAbort(signal, reject) : () => {};
      // Two concurrent calls would both find the store empty, and borrow twice.
      runSerially(store, () => this.#borrow(wanted, unlisten))
        .finally(unlisten)
        .then(resolve, reject);
    });
  }

  async #borrow(request: BorrowRequest, onEmptied: () => void): Promise<NewBorrow> {
    const { runtime } = this.#parts;
    const empty = await this.#planEmptying(request.store);
    // The clock is checked first, so that a wrong clock neither takes a seat nor returns a valid borrow.
    const serversMs = await this.#serversMs(request.signal);
    const clockAheadMs = serversMs === undefined ? undefined : checkClock(runtime.now(), serversMs, request.ends);
    const borrow = await this.#replace(request, async () => {
      try {
        await empty?.();
      } finally {
        onEmptied();
      }
    });
    if (clockAheadMs === undefined) return borrow;
    return { ...borrow, clockAheadMs, leftMs: Math.max(0, borrow.untilMs - Math.max(borrow.sinceMs, runtime.now())) };
  }

  /** Fetches the servers' time, UTC ms. Undefined if the server refuses the request or has no time yet. */
  async #serversMs(signal?: AbortSignal): Promise<number | undefined> {
    signal?.throwIfAborted();
    const time = await this.#parts.licenseTime(signal).catch((error: unknown) => {
      if (!isLicError(error, 'REFUSED')) throw error;
    });
    return Date.parse(time ?? '') || undefined;
  }

  async #replace(request: BorrowRequest, empty: () => Promise<void>): Promise<NewBorrow> {
    const { store, signal } = request;
    try {
      await empty();
    } catch (error) {
      if (!isLicError(error, 'BORROW_NOT_RETURNABLE')) throw error;
      return this.#fetchUnanswered(request, error);
    }
    signal?.throwIfAborted();
    const borrow = base64url(this.#parts.runtime.random(16));
    await saveBorrow(store, { pending: borrow });
    if (signal?.aborted === true) {
      // Nothing was sent yet.
      await removeBorrow(store);
      signal.throwIfAborted();
    }
    return this.#take(request, borrow);
  }

  /**
   * Recovers an earlier borrow whose answer never arrived and whose return the license forbids. The servers resend a
   * borrow that is requested under its id, so it serves a new request for the same seats, with its original expiry.
   */
  async #fetchUnanswered(request: BorrowRequest, refusal: LicError): Promise<NewBorrow> {
    const { feature, count, untilMs, atMs } = refusal.details;
    const stored = await loadBorrow(request.store);
    if (stored !== undefined && 'token' in stored) throw this.#existsError(await this.returns.verify(stored.token));
    if (stored === undefined || !('pending' in stored)) throw refusal;
    const isSame = feature === request.wanted.feature && count === request.wanted.count;
    if (!isSame || typeof untilMs !== 'number' || typeof atMs !== 'number') throw refusal;
    return this.#take({ ...request, ends: { atMs: untilMs } }, stored.pending, atMs);
  }

  /** Requests the borrow, verifies its token and saves it. `seenMs` is a license time that is known to have passed. */
  async #take({ store, wanted, ends, signal }: BorrowRequest, borrow: string, seenMs = 0): Promise<NewBorrow> {
    const text = await this.#ask({ ...wanted, waitMs: 0, borrow: { borrow, ends } }, store, signal);
    const verified = await this.#verified(text, store, { id: borrow, request: wanted });
    const { token } = verified;
    await saveBorrow(store, { token: text, markMs: Math.max(token.sinceMs, seenMs) });
    const earlyReturn = earlyReturnOf(token);
    return { ...describe(verified), ...(earlyReturn && { earlyReturn }) };
  }

  /** Sends a request about a borrow to this client's servers. Resolves to whether their license names `server`. */
  async sendAbout(body: SessionlessRequest, server: string | undefined): Promise<boolean> {
    await this.#parts.send(body);
    return server !== undefined && this.#parts.isLicensed(server);
  }

  /**
   * Decides how to empty the store, without changing it. Throws `BORROW_EXISTS` or `BORROW_INVALID` if the store may
   * have a borrow that takes seats.
   */
  async #planEmptying(store: BorrowStore): Promise<Emptying> {
    const { host, runtime } = this.#parts;
    const stored = await loadBorrow(store);
    if (stored === undefined) return undefined;
    // An unanswered earlier request may have been granted.
    if (!('token' in stored)) return () => this.returns.giveBackInTurn(store);
    const isOver = Math.max(stored.markMs, runtime.now()) >= claimedEndMs(stored.token);
    const token = await this.returns.verify(stored.token).catch((error: unknown) => {
      if (isLicError(error, 'CRYPTO_UNSUPPORTED')) throw error;
      // An expired token may be of a vendor key that was retired since.
      if (!isOver) throw damagedError(error);
    });
    if (token === undefined) return undefined;
    // Several hosts may share the directory: another host's borrow must not be lost.
    if (!isOver) throw this.#existsError(token);
    // The servers keep the seats for some time after the expiry. Only the borrow's host knows that it is not in use.
    return isSameHostName(token.host, host) ? () => this.#giveBackIfAllowed(store) : undefined;
  }

  /** Gives back a borrow that is unusable here. If its return is refused, its seats become free when it expires. */
  async #giveBackIfAllowed(store: BorrowStore): Promise<void> {
    await this.returns.giveBackInTurn(store).catch((error: unknown) => {
      if (!isLicError(error, 'BORROW_NOT_RETURNABLE')) throw error;
    });
  }

  async #ask(wanted: Wanted, store: BorrowStore, signal: AbortSignal | undefined): Promise<string> {
    try {
      return await this.#parts.ask(wanted, signal);
    } catch (error) {
      // After any other error the outcome is unknown.
      if (isDenialError(error) || isLicError(error, 'REFUSED')) await removeBorrow(store);
      throw error;
    }
  }

  async #verified(
    text: string,
    store: BorrowStore,
    { id, request }: { readonly id: string; readonly request: WantedFeature },
  ): Promise<VerifiedBorrow> {
    const { vendorKey = '', revoked, host, runtime } = this.#parts;
    try {
      const verified = await verifiedBorrow(text, { vendorKey, revoked, host, request, nowMs: runtime.now() });
      if (verified.token.borrow === id) return verified;
      throw new LicError('BORROW_INVALID', 'The server sent the wrong borrow token. Try again.');
    } catch (error) {
      await this.#giveBackIfAllowed(store);
      throw error;
    }
  }

  #existsError(token: BorrowToken): LicError {
    const { feature, host, untilMs } = token;
    const where = isSameHostName(token.host, this.#parts.host) ? 'here' : `for host ${host}`;
    const advice =
      earlyReturnOf(token) === 'never'
        ? 'Use another store for a second borrow'
        : 'Return it first, or use another store';
    return new LicError(
      'BORROW_EXISTS',
      `"${feature}" is already borrowed ${where} until ${new Date(untilMs).toISOString()}. ${advice}.`,
      { details: { feature, host, untilMs } },
    );
  }
}
