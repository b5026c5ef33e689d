import { type BorrowToken, isSameHostName, type VendorKeys, verifyBorrowToken } from '@lic/core';
import { isLicError, LicError, type Runtime } from '@lic/interfaces';
import { encodeClientMessage, isLongerThan, protocolLimits } from '@lic/protocol';
import { ClientError, isDenialError } from '../errors.ts';
import { base64url } from '../logic/entropy.ts';
import type { SessionlessRequest, Wanted, WantedFeature } from '../logic/inputs.ts';
import type { Revoked } from '../options/options.ts';
import { runSerially } from '../run-serially.ts';
import { type BorrowEnd, checkClock } from './clock-check.ts';
import { type EarlyReturn, earlyReturnOf } from './early-return.ts';
import { type Borrowed, believedWallMs, describe, stopUsing, tokenIn } from './open-borrow.ts';
import {
  type BorrowStore,
  claimedEndMs,
  damagedError,
  loadBorrow,
  removeBorrow,
  restoreBorrow,
  type StoredBorrow,
  saveBorrow,
} from './stored-borrow.ts';
import { type VerifiedBorrow, verifiedBorrow } from './verified-borrow.ts';

export interface BorrowingParts {
  readonly runtime: Runtime;
  /** The vendor's public keys. Without them, tokens can't be verified, so nothing is borrowed. */
  readonly vendorKey: VendorKeys | undefined;
  readonly revoked: Revoked;
  readonly host: string;
  /** Requests the seats. Resolves to the borrow token. */
  readonly ask: (wanted: Wanted, signal: AbortSignal | undefined) => Promise<string>;
  /** Sends a request without a session to the leader. */
  readonly send: (body: SessionlessRequest) => Promise<unknown>;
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

/** The borrowing of each client of servers, for the client that has several sources. */
export const borrowings = new WeakMap<object, Borrowing>();

/** Empties a store after `sendReturn`, unless it has got a new borrow since. */
export function finishReturn(store: BorrowStore): Promise<void> {
  return runSerially(store, async () => {
    const stored = await loadBorrow(store);
    if (stored !== undefined && 'returning' in stored) await removeBorrow(store);
  });
}

/**
 * Borrows and returns seats so that a crash at any point costs no second seat: a request is saved in the store before
 * it is sent, and a borrow is disabled before its return is sent.
 */
export class Borrowing {
  readonly #parts: BorrowingParts;

  constructor(parts: BorrowingParts) {
    this.#parts = parts;
  }

  borrow(wanted: BorrowRequest): Promise<NewBorrow> {
    // Two concurrent calls would both find the store empty, and borrow twice.
    return runSerially(wanted.store, () => this.#borrow(wanted));
  }

  async #borrow(request: BorrowRequest): Promise<NewBorrow> {
    const { runtime } = this.#parts;
    const empty = await this.#planEmptying(request.store);
    // The clock is checked first, so that a wrong clock neither takes a seat nor returns a valid borrow.
    const serversMs = await this.#serversMs(request.signal);
    const clockAheadMs = serversMs === undefined ? undefined : checkClock(runtime.now(), serversMs, request.ends);
    const borrow = await this.#replace(request, empty);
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

  async #replace(request: BorrowRequest, empty: Emptying): Promise<NewBorrow> {
    const { store, signal } = request;
    try {
      await empty?.();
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
    if (stored !== undefined && 'token' in stored) throw this.#existsError(await this.#verify(stored.token));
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

  /**
   * Gives the stored borrow back to the servers, whichever host it is for, and empties the store. Throws
   * `BORROW_NOT_RETURNABLE`, in which case the borrow stays usable.
   */
  giveBack(store: BorrowStore): Promise<void> {
    return runSerially(store, () => this.#giveBack(store));
  }

  /** Like `giveBack`, but leaves the disabled borrow in the store, since other servers may have lent it. */
  sendReturn(store: BorrowStore): Promise<void> {
    return runSerially(store, () => this.#sendReturn(store)).then(() => undefined);
  }

  async #giveBack(store: BorrowStore): Promise<void> {
    if (await this.#sendReturn(store)) await removeBorrow(store);
  }

  /** Returns whether the store had anything to return. */
  async #sendReturn(store: BorrowStore): Promise<boolean> {
    await this.#refuseIfForbidden(store);
    // A client stops holding before it sends a return (guarantee L5 Ending grants).
    await stopUsing(store);
    const stored = await loadBorrow(store);
    if (stored === undefined) return false;
    const borrow = await this.#idOf(stored);
    const before =
      'token' in stored ? stored : 'disabled' in stored ? { token: stored.disabled, markMs: stored.markMs } : undefined;
    const returning = { returning: borrow, ...(before && { disabled: before.token, markMs: before.markMs }) };
    const mayBeRefused = 'token' in stored && earlyReturnOf(await this.#verify(stored.token)) !== undefined;
    const backup = mayBeRefused ? await store.backUp?.().catch(() => undefined) : undefined;
    let isRecordDue = false;
    try {
      isRecordDue = !(await this.#disable(store, returning));
      await this.#return(borrow, { hasToken: before !== undefined });
      isRecordDue = false;
    } catch (error) {
      if (!isLicError(error, 'BORROW_NOT_RETURNABLE')) throw error;
      isRecordDue = false;
      await restoreBorrow(store, before ?? { pending: borrow }, backup);
      throw error;
    } finally {
      await backup?.discard().catch(() => undefined);
      // The outcome is unknown, and the backup may have taken the room for the record.
      if (isRecordDue) await saveBorrow(store, returning).catch(() => undefined);
    }
    return true;
  }

  /**
   * Records a return before it is sent, and returns whether that succeeded. On a full disk, removing the borrow
   * disables it, and usually makes room.
   */
  async #disable(store: BorrowStore, returning: StoredBorrow): Promise<boolean> {
    const record = (): Promise<boolean> =>
      saveBorrow(store, returning).then(
        () => true,
        () => false,
      );
    if (await record()) return true;
    // The id may be lost with the file, so don't begin while no server is reachable.
    await this.#serversMs();
    await removeBorrow(store);
    return record();
  }

  /**
   * Refuses a forbidden return locally. Otherwise the attempt would disable the borrow while no server is reachable.
   */
  async #refuseIfForbidden(store: BorrowStore): Promise<void> {
    // The return itself reports what is wrong with the store.
    const stored = await tokenIn(store).catch(() => undefined);
    const token = stored && (await this.#verify(stored.token).catch(() => undefined));
    if (stored === undefined || token === undefined || earlyReturnOf(token) !== 'never') return;
    const { feature, count, untilMs } = token;
    if (Math.max(stored.markMs, believedWallMs(token, this.#parts.runtime)) >= untilMs) return;
    throw new LicError(
      'BORROW_NOT_RETURNABLE',
      `The license allows no early return of this borrow of "${feature}". It stays valid until ${new Date(untilMs).toISOString()}.`,
      { details: { feature, count, untilMs } },
    );
  }

  async #return(borrow: string, { hasToken }: { readonly hasToken: boolean }): Promise<void> {
    try {
      await this.#parts.send({ t: 'return', borrow });
    } catch (cause) {
      if (!isLicError(cause, 'REFUSED')) throw cause;
      const { reason, code: _code, ...details } = cause.details;
      if (reason !== 'BORROW_NOT_RETURNABLE') throw cause;
      const advice = hasToken ? '' : ' Its token never arrived: borrow the same feature and count again to get it.';
      throw new LicError('BORROW_NOT_RETURNABLE', `${cause.message}${advice}`, { cause, details });
    }
  }

  /** Presents the borrow token to the servers. */
  async present(store: BorrowStore): Promise<void> {
    const stored = await loadBorrow(store);
    if (stored === undefined || !('token' in stored))
      throw new LicError('BORROW_UNKNOWN', 'No borrow is stored here, so there is nothing to present to the servers.');
    const { messageBytesMax: limit } = protocolLimits;
    const message = { t: 'present', id: 1, token: stored.token } as const;
    // A server can't read the id of a longer message, so it would never answer. The token contains all licenses of the
    // triad.
    if (isLongerThan(encodeClientMessage(message), limit))
      throw new ClientError(
        'REFUSED',
        `The borrow can't be presented: with its licenses it is longer than ${limit} bytes. It remains valid until it expires.`,
        { code: 'BAD_MESSAGE', limit },
      );
    await this.#parts.send({ t: 'present', token: stored.token });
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
    if (!('token' in stored)) return () => this.#giveBack(store);
    const isOver = Math.max(stored.markMs, runtime.now()) >= claimedEndMs(stored.token);
    const token = await this.#verify(stored.token).catch((error: unknown) => {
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
    await this.#giveBack(store).catch((error: unknown) => {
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
      throw new LicError('BORROW_INVALID', 'The server sent the token of another borrow. Try again.');
    } catch (error) {
      await this.#giveBackIfAllowed(store);
      throw error;
    }
  }

  /** Verifies a token without checking its host, because the servers take a borrow back from whoever knows its id. */
  #verify(text: string): Promise<BorrowToken> {
    return verifyBorrowToken(text, { vendorPublicKey: this.#parts.vendorKey ?? '' });
  }

  /** The client's id of the borrow. Throws if the token is invalid, in which case nothing can be returned. */
  async #idOf(stored: StoredBorrow): Promise<string> {
    if ('pending' in stored) return stored.pending;
    return 'returning' in stored ? stored.returning : (await this.#verify(stored.token)).borrow;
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
