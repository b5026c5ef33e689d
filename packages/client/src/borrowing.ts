import { type BorrowToken, type VendorKeys, verifyBorrowToken } from '@lic/core';
import { isLicError, LicError, type Runtime } from '@lic/interfaces';
import { encodeClientMessage, isLongerThan, protocolLimits } from '@lic/protocol';
import { ClientError, isDenialError } from './errors.ts';
import { inTurn } from './in-turn.ts';
import { type BorrowStore, type KeptBorrow, keepBorrow, loadBorrow } from './kept-borrow.ts';
import { base64url } from './logic/entropy.ts';
import type { Question, Wanted, WantedFeature } from './logic/inputs.ts';
import { type Borrowed, describe, stopUsing } from './open-borrow.ts';

/** The client's dependencies that borrowing uses. */
export interface BorrowingParts {
  readonly runtime: Runtime;
  /** Undefined: tokens can't be verified, so nothing is borrowed. */
  readonly vendorKey: VendorKeys | undefined;
  readonly host: string;
  /** Requests the seats. Resolves to the borrow token. */
  readonly ask: (wanted: Wanted, signal: AbortSignal | undefined) => Promise<string>;
  /** Sends a request without a session to the server in control. */
  readonly tell: (question: Question) => Promise<unknown>;
}

/** A requested borrow, and its store. */
export interface BorrowRequest {
  readonly store: BorrowStore;
  readonly wanted: WantedFeature;
  readonly ends: { readonly inMs: number } | { readonly atMs: number };
  readonly signal: AbortSignal | undefined;
}

/**
 * Borrows and returns seats so that a crash at any point costs no second seat: a request is saved in the store before it is sent, and a borrow is
 * disabled before the servers are told.
 */
export class Borrowing {
  readonly #parts: BorrowingParts;

  constructor(parts: BorrowingParts) {
    this.#parts = parts;
  }

  borrow(wanted: BorrowRequest): Promise<Borrowed> {
    // Two at once would both find the store empty, and borrow twice.
    return inTurn(wanted.store, () => this.#borrow(wanted));
  }

  async #borrow({ store, wanted, ends, signal }: BorrowRequest): Promise<Borrowed> {
    await this.#empty(store);
    signal?.throwIfAborted();
    const borrow = base64url(this.#parts.runtime.random(16));
    await keepBorrow(store, { pending: borrow });
    if (signal?.aborted === true) {
      // Nothing was sent yet.
      await store.remove();
      signal.throwIfAborted();
    }
    const text = await this.#ask({ ...wanted, waitMs: 0, borrow: { borrow, ends } }, store, signal);
    const token = await this.#verified(text, store, borrow);
    await keepBorrow(store, { token: text, markMs: token.sinceMs });
    return describe(token);
  }

  /** Returns the borrow in the store and empties it. */
  giveBack(store: BorrowStore): Promise<void> {
    return inTurn(store, () => this.#giveBack(store));
  }

  async #giveBack(store: BorrowStore): Promise<void> {
    // A client stops holding before it sends a return (docs/guarantees.md, L5 Ending grants).
    await stopUsing(store);
    const kept = await loadBorrow(store);
    if (kept === undefined) return;
    const borrow = await this.#idOf(kept);
    await keepBorrow(store, { returning: borrow });
    await this.#parts.tell({ t: 'return', borrow });
    await store.remove();
  }

  /** Shows the borrow token to the servers. */
  async present(store: BorrowStore): Promise<void> {
    const kept = await loadBorrow(store);
    if (kept === undefined || !('token' in kept))
      throw new LicError('BORROW_UNKNOWN', 'No borrow is kept here, so there is nothing to show to the servers.');
    const { messageBytesMax: limit } = protocolLimits;
    const message = { t: 'present', id: 1, token: kept.token } as const;
    // A server can't read the id of a longer message, so it would never answer. The token contains all licenses of the triad.
    if (isLongerThan(encodeClientMessage(message), limit))
      throw new ClientError(
        'REFUSED',
        `The borrow can't be shown: with its licenses it is longer than ${limit} bytes. It remains valid until its end.`,
        { code: 'BAD_MESSAGE', limit },
      );
    await this.#parts.tell({ t: 'present', token: kept.token });
  }

  /** Makes room for another borrow. An earlier request without an answer is returned first, whatever its outcome. */
  async #empty(store: BorrowStore): Promise<void> {
    const kept = await loadBorrow(store).catch((error: unknown) => {
      // A damaged borrow can't be used, so it may be replaced.
      if (isLicError(error, 'BORROW_INVALID')) return undefined;
      throw error;
    });
    if (kept === undefined) return;
    if ('token' in kept) {
      const { vendorKey = '', host, runtime } = this.#parts;
      // Several hosts may share the folder: another host's borrow must not be lost.
      const token = await verifyBorrowToken(kept.token, { vendorPublicKey: vendorKey }).catch(() => undefined);
      // The token is of another vendor, so there is no server to return it to.
      if (token === undefined) return;
      if (Math.max(kept.markMs, runtime.now()) < token.untilMs) throw existsError(token);
      // Only that host can know whether the borrow is in use. Its seats become free at its end.
      if (token.host !== host) return;
    }
    // The servers keep the seats for some time after the borrow's end.
    await this.#giveBack(store);
  }

  async #ask(wanted: Wanted, store: BorrowStore, signal: AbortSignal | undefined): Promise<string> {
    try {
      return await this.#parts.ask(wanted, signal);
    } catch (error) {
      // After any other error the outcome is unknown.
      if (isDenialError(error) || isLicError(error, 'REFUSED')) await store.remove();
      throw error;
    }
  }

  async #verified(text: string, store: BorrowStore, id: string): Promise<BorrowToken> {
    try {
      const token = await this.#verify(text);
      if (token.borrow === id) return token;
      throw new LicError('BORROW_INVALID', 'The server sent the token of another borrow. Try again.');
    } catch (error) {
      await this.#giveBack(store);
      throw error;
    }
  }

  #verify(text: string): Promise<BorrowToken> {
    const { vendorKey = '', host } = this.#parts;
    return verifyBorrowToken(text, { vendorPublicKey: vendorKey, host });
  }

  /** The client's id of the borrow. Throws if the token does not have one: then nothing can be returned. */
  async #idOf(kept: KeptBorrow): Promise<string> {
    if ('pending' in kept) return kept.pending;
    return 'returning' in kept ? kept.returning : (await this.#verify(kept.token)).borrow;
  }
}

function existsError({ feature, host, untilMs }: BorrowToken): LicError {
  return new LicError(
    'BORROW_EXISTS',
    `"${feature}" is already borrowed here until ${new Date(untilMs).toISOString()}. Return it first, or use another store.`,
    { details: { feature, host, untilMs } },
  );
}
