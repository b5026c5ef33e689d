import type { BorrowToken, VendorKeys } from '@lic/core';
import { borrowTimeMs } from '@lic/core/internal';
import { LicError, type Runtime, type Timer } from '@lic/interfaces';
import { runtime as platformRuntime } from '@lic/runtime';
import { clockedAbort } from '../grants/clocked-abort.ts';
import { closeWaitMs } from '../logic/timing.ts';
import { checkName, checkRelease, checkStore } from '../options/arguments.ts';
import type { Revoked } from '../options/options.ts';
import { checkedRevoked } from '../options/revoked.ts';
import { checkedKeys } from '../options/vendor-keys.ts';
import { expiredOrWrongClock, recordedPastEndMsMax } from '../stores/recorded-time.ts';
import { type BorrowStore, loadBorrow, type StoredBorrow, saveBorrow } from './stored-borrow.ts';
import { type VerifiedBorrow, verifiedBorrow } from './verified-borrow.ts';

/** Options of {@link openBorrow}. */
export interface OpenBorrowOptions {
  /** The store in which {@link Client.borrow} has saved the borrow. */
  readonly store: BorrowStore;
  /** The vendor's public key, compiled into the product, or a list, as for {@link TrustOptions}. */
  readonly vendorKey: VendorKeys;
  /** Licenses and server keys whose borrows are refused, as for {@link TrustOptions}. */
  readonly revoked?: Revoked;
  /** The name of this host. It must match the borrow's host, ignoring letter case and the domain. */
  readonly host: string;
  /** The feature that the product needs. Products must pass it: without it, a borrow of any feature is opened. */
  readonly feature?: string;
  /** The lowest version that the product needs, as in a checkout. Default: any. */
  readonly version?: string;
  /** The release date of the product, as in a checkout. Default: the license's `supportedUntil` is not checked. */
  readonly releasedAt?: string;
  /** The clocks, timers and randomness to use, for tests on virtual time. Default: the platform's. */
  readonly runtime?: Runtime;
}

/**
 * The seats, holder and period of a borrow.
 *
 * `sinceMs` and `untilMs` are its start and expiry by the servers' time, in milliseconds since the Unix epoch.
 */
export type Borrowed = Pick<
  BorrowToken,
  'feature' | 'version' | 'count' | 'user' | 'host' | 'sinceMs' | 'untilMs' | 'vendorData'
>;

/** The part of a token that concerns products. `vendorData` is that of the license. */
export function describe({ token, coverage: { vendorData } }: VerifiedBorrow): Borrowed {
  const { feature, version, count, user, host, sinceMs, untilMs } = token;
  /** The borrow's seats, holder and period. */
  const borrow = { feature, version, count, user, host, sinceMs, untilMs };
  return vendorData === undefined ? borrow : { ...borrow, vendorData };
}

/** A verified borrow that the product is using without a server: the result of {@link openBorrow}. */
export interface OpenBorrow extends AsyncDisposable {
  readonly borrow: Borrowed;
  /** The customer's name in the license that covers the borrow. */
  readonly licensee: string;
  /** The id of the license that covers the borrow. */
  readonly licenseId: string;
  /** Whether the borrow is still valid at this moment. */
  readonly holds: boolean;
  /**
   * A signal that aborts when the borrow expires or is returned. A return by another process is noticed within a
   * minute.
   */
  readonly signal: AbortSignal;
  /**
   * Stops watching the borrow, and saves the current time in the store, waiting at most 2 s. This does not return the
   * borrow, so it can be opened again.
   */
  close(): Promise<void>;
}

/** How often the latest time is saved with the token, ms. A clock that is set back after a crash gains at most this. */
const markEveryMs = 60_000;

/** For each store that this process has opened, the functions that stop its users. */
const opened = new WeakMap<BorrowStore, Set<() => Promise<void>>>();

/** Ends all uses of a store's borrow in this process. Afterwards they save nothing to it. */
export async function stopUsing(store: BorrowStore): Promise<void> {
  await Promise.all([...(opened.get(store) ?? [])].map((stop) => stop()));
}

/**
 * Opens a stored borrow for use without a server.
 *
 * It verifies that the vendor signed the license, that the license covers the borrow and names the server that signed
 * it, and that the borrow is for this host. Always pass `feature` and `version`: without them, any borrow opens.
 *
 * The borrow expires by the wall clock or by elapsed time, whichever comes first (guarantee L7 Borrowed seats). While
 * it is open, the time is saved in the store every minute. On a full disk it still opens, and saves the time later.
 *
 * @throws An error with one of these codes:
 * - `BORROW_UNKNOWN`: the store has no borrow. Borrow while a server is reachable.
 * - `BORROW_OVER`: the borrow has expired, or the clock is far ahead. Correct the clock, or borrow again.
 * - `BORROW_OTHER_HOST`: the borrow is for another host. Use it there, or return it and borrow again.
 * - `BORROW_INVALID`: the store is damaged. Have an administrator run `lic return ID`, remove the store, and borrow
 *   again.
 * - `BORROW_SIGNATURE`: the borrow was changed, or no license of the vendor names its server. Proceed as for
 *   `BORROW_INVALID`.
 * - `NOT_COVERED`: the borrow or its license does not cover `feature`, `version` or `releasedAt`.
 * - `LICENSE_REVOKED`: `revoked` lists the borrow's license or server.
 * - `STORE_FAILED`: the store can't be read. The error's `cause` says why.
 * - `INVALID_ARGUMENT`: an option is invalid.
 * @example
 * ```js
 * import { openBorrow } from '@lic/client';
 * import { fileBorrowStore } from '@lic/client/node';
 *
 * const store = fileBorrowStore('/home/ann/.acme/compare.borrow');
 * const borrow = await openBorrow({ feature: 'compare', version: '12.0', store, vendorKey, host: 'laptop' });
 * try {
 *   await compare(left, right, { signal: borrow.signal });
 * } finally {
 *   await borrow.close();
 * }
 * ```
 */
export async function openBorrow(options: OpenBorrowOptions): Promise<OpenBorrow> {
  const { store, host, feature, version, releasedAt, runtime = platformRuntime } = options;
  checkStore(store);
  const vendorKey = checkedKeys(options.vendorKey);
  const revoked = checkedRevoked(options.revoked);
  if (feature !== undefined) checkName(feature, 'feature');
  if (version !== undefined) checkName(version, 'version');
  if (releasedAt !== undefined) checkRelease(releasedAt);
  const { token: text, markMs } = await tokenIn(store);
  const request = { ...(feature !== undefined && { feature }), version, releasedAt };
  const verified = await verifiedBorrow(text, { vendorKey, revoked, host, request });
  const { token, coverage } = verified;
  const startMs = Math.max(markMs, token.sinceMs);
  const openedMs = runtime.monotonic();
  let latestMs = startMs;
  /** The latest time that may be recorded. */
  const nowMs = (): number => {
    const clock = {
      wallMs: believedWallMs(token, runtime),
      markMs: startMs,
      elapsedMs: runtime.monotonic() - openedMs,
    };
    // Expiry is final, even if the wall clock is set back.
    if (latestMs < token.untilMs) latestMs = Math.min(token.untilMs, borrowTimeMs(clock));
    return latestMs;
  };
  const over = clockedAbort(() => checkExpiry());
  let isOver = false;
  let timer: Timer | undefined;
  const checkExpiry = (): boolean => {
    if (isOver) return true;
    const wallMs = runtime.now();
    if (nowMs() >= token.untilMs) abort(overError(token));
    else if (wallMs >= token.untilMs) abort(overError(token, wallMs));
    return isOver;
  };
  const abort = (error: LicError): void => {
    isOver = true;
    over.abort(error);
  };
  const end = (error: LicError): void => {
    timer?.cancel();
    abort(error);
  };
  let isReturned = false;
  let saving: Promise<void> = Promise.resolve();
  /** Saves the time, one write after the other. If another process has returned the borrow, it ends here too. */
  const saveTime = (): Promise<void> => {
    saving = saving
      .then(async () => {
        if (isReturned) return;
        const stored = await loadBorrow(store);
        if (stored === undefined || !('token' in stored) || stored.token !== text) end(returnedError(token));
        else await saveBorrow(store, { token: text, markMs: Math.max(stored.markMs, nowMs()) });
      })
      // A full disk must not cost a valid borrow. The next save tries again.
      .catch(() => undefined);
    return saving;
  };
  const stop = async (): Promise<void> => {
    isReturned = true;
    end(returnedError(token));
    await saving;
  };

  if (checkExpiry()) {
    await saveTime();
    throw over.signal.reason;
  }
  const stops = opened.get(store) ?? new Set();
  opened.set(store, stops.add(stop));
  const watch = (): void => {
    const waitMs = Math.max(1, Math.min(markEveryMs, token.untilMs - nowMs()));
    timer = runtime.setTimer(
      waitMs,
      () => {
        if (!checkExpiry()) watch();
        void saveTime();
      },
      { keepAlive: false },
    );
  };
  await saveTime();
  watch();
  const close = async (): Promise<void> => {
    timer?.cancel();
    await waitBriefly(
      saveTime().then(() => stops.delete(stop)),
      store,
      runtime,
    );
  };
  return {
    borrow: describe(verified),
    licensee: coverage.licensee,
    licenseId: coverage.licenseId,
    get holds() {
      return !checkExpiry();
    },
    signal: over.signal,
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** The stores that have kept a `close` waiting, and have not answered since. */
const hungStores = new WeakSet<BorrowStore>();

/** Waits for a write, but so that a hung store delays all closes together by only {@link closeWaitMs}. */
function waitBriefly(write: Promise<unknown>, store: BorrowStore, runtime: Runtime): Promise<void> {
  return new Promise((resolve) => {
    const timer = runtime.setTimer(hungStores.has(store) ? 0 : closeWaitMs, () => {
      hungStores.add(store);
      resolve();
    });
    void write.then(() => {
      hungStores.delete(store);
      timer.cancel();
      resolve();
    });
  });
}

/** The wall clock, or 0 if it is so far past the borrow's end that it may be wrong. */
export function believedWallMs({ untilMs }: BorrowToken, runtime: Runtime): number {
  const wallMs = runtime.now();
  return wallMs > untilMs + recordedPastEndMsMax ? 0 : wallMs;
}

/** Loads the stored token. Throws `BORROW_UNKNOWN` if the store has none. */
export async function tokenIn(store: BorrowStore): Promise<Extract<StoredBorrow, { token: string }>> {
  const stored = await loadBorrow(store);
  if (stored !== undefined && 'token' in stored) return stored;
  const what =
    stored === undefined
      ? 'No borrow is stored here'
      : 'pending' in stored
        ? 'The outcome of the last borrow request is unknown'
        : 'The stored borrow is being returned';
  throw new LicError('BORROW_UNKNOWN', `${what}: borrow while a license server is reachable.`);
}

function returnedError({ feature }: BorrowToken): LicError {
  return new LicError('BORROW_UNKNOWN', `The borrowed seat of "${feature}" was returned. Borrow it again.`, {
    details: { feature },
  });
}

function overError({ feature, untilMs }: BorrowToken, doubtedMs?: number): LicError {
  const what = `borrow of "${feature}"`;
  const message =
    doubtedMs === undefined
      ? `The ${what} expired at ${new Date(untilMs).toISOString()}. Borrow again while a license server is reachable.`
      : `${expiredOrWrongClock(what, untilMs, doubtedMs)} Correct the clock, or borrow again while a license server is reachable.`;
  return new LicError('BORROW_OVER', message, { details: { feature, untilMs } });
}
