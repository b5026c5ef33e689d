import type { BorrowToken, VendorKeys } from '@lic/core';
import { verifyBorrowToken, withoutLicenses } from '@lic/core/internal';
import { isLicError, LicError, type Runtime } from '@lic/interfaces';
import { encodeClientMessage, isLongerThan, protocolLimits } from '@lic/protocol/internal';
import { ClientError } from '../errors/errors.ts';
import type { SessionlessRequest } from '../logic/inputs.ts';
import { runSerially } from '../stores/run-serially.ts';
import { earlyReturnOf } from './early-return.ts';
import { believedWallMs, stopUsing, tokenIn } from './open-borrow.ts';
import {
  type BorrowStore,
  claimedServer,
  loadBorrow,
  removeBorrow,
  restoreBorrow,
  type StoredBorrow,
  saveBorrow,
} from './stored-borrow.ts';

export interface BorrowReturnsParts {
  readonly runtime: Runtime;
  readonly vendorKey: VendorKeys | undefined;
  /** Sends a request to the issuer. `server` is the identity key that has signed the token, if the store has one. */
  readonly send: (body: SessionlessRequest, server: string | undefined) => Promise<unknown>;
}

/** Returns and presents stored borrows. A borrow is disabled before its return is sent, and removed afterwards. */
export class BorrowReturns {
  readonly #parts: BorrowReturnsParts;

  constructor(parts: BorrowReturnsParts) {
    this.#parts = parts;
  }

  /**
   * Gives the stored borrow back to the servers, whichever host it is for, and empties the store. Throws
   * `BORROW_NOT_RETURNABLE`, in which case the borrow stays usable.
   */
  giveBack(store: BorrowStore): Promise<void> {
    return runSerially(store, () => this.giveBackInTurn(store));
  }

  /** Like `giveBack`, for a caller that already runs as the store's only operation. */
  async giveBackInTurn(store: BorrowStore): Promise<void> {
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
    const server = before && claimedServer(before.token);
    const mayBeRefused = 'token' in stored && earlyReturnOf(await this.verify(stored.token)) !== undefined;
    const backup = mayBeRefused ? await store.backUp?.().catch(() => undefined) : undefined;
    let isRecordDue = false;
    try {
      isRecordDue = !(await this.#disable(store, returning, server));
      await this.#return(borrow, server);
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
  async #disable(store: BorrowStore, returning: StoredBorrow, server: string | undefined): Promise<boolean> {
    const record = (): Promise<boolean> =>
      saveBorrow(store, returning).then(
        () => true,
        () => false,
      );
    if (await record()) return true;
    // The id may be lost with the file, so don't begin while the issuer is unreachable.
    await this.#parts.send({ t: 'status' }, server).catch((error: unknown) => {
      if (!isLicError(error, 'REFUSED')) throw error;
    });
    await removeBorrow(store);
    return record();
  }

  /**
   * Refuses a forbidden return locally. Otherwise the attempt would disable the borrow while no server is reachable.
   */
  async #refuseIfForbidden(store: BorrowStore): Promise<void> {
    // The return itself reports what is wrong with the store.
    const stored = await tokenIn(store).catch(() => undefined);
    const token = stored && (await this.verify(stored.token).catch(() => undefined));
    if (stored === undefined || token === undefined || earlyReturnOf(token) !== 'never') return;
    const { feature, count, untilMs } = token;
    if (Math.max(stored.markMs, believedWallMs(token, this.#parts.runtime)) >= untilMs) return;
    throw new LicError(
      'BORROW_NOT_RETURNABLE',
      `The license forbids returning "${feature}" early. The borrow stays valid until ${new Date(untilMs).toISOString()}.`,
      { details: { feature, count, untilMs } },
    );
  }

  async #return(borrow: string, server: string | undefined): Promise<void> {
    try {
      await this.#parts.send({ t: 'return', borrow }, server);
    } catch (cause) {
      if (!isLicError(cause, 'REFUSED')) throw cause;
      const { reason, code: _code, ...details } = cause.details;
      if (reason !== 'BORROW_NOT_RETURNABLE') throw cause;
      const hasToken = server !== undefined;
      const advice = hasToken
        ? ''
        : ' Its token was never received. To get it, borrow the same feature and count again.';
      throw new LicError('BORROW_NOT_RETURNABLE', `${cause.message}${advice}`, { cause, details });
    }
  }

  /** Presents the borrow token to the servers, without its licenses if they don't fit the message. */
  async present(store: BorrowStore): Promise<void> {
    const stored = await loadBorrow(store);
    if (stored === undefined || !('token' in stored))
      throw new LicError('BORROW_UNKNOWN', 'The borrow store contains no borrow token.');
    const { messageBytesMax: limit } = protocolLimits;
    // A server can't read the id of a longer message, so it would never answer.
    const fits = (text: string): boolean =>
      !isLongerThan(encodeClientMessage({ t: 'present', id: Number.MAX_SAFE_INTEGER, token: text }), limit);
    const token = fits(stored.token) ? stored.token : withoutLicenses(stored.token);
    if (!fits(token))
      throw new ClientError(
        'REFUSED',
        `The borrow token is too large to present to a server (over ${limit} bytes). The borrow remains valid until it expires.`,
        { code: 'BAD_MESSAGE', limit },
      );
    await this.#parts.send({ t: 'present', token }, claimedServer(stored.token));
  }

  /** Verifies a token without checking its host, because the servers take a borrow back from whoever knows its id. */
  verify(text: string): Promise<BorrowToken> {
    return verifyBorrowToken(text, { vendorPublicKey: this.#parts.vendorKey ?? '' });
  }

  /** The client's id of the borrow. Throws if the token is invalid, in which case nothing can be returned. */
  async #idOf(stored: StoredBorrow): Promise<string> {
    if ('pending' in stored) return stored.pending;
    return 'returning' in stored ? stored.returning : (await this.verify(stored.token)).borrow;
  }
}
