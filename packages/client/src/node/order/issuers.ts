import type { VendorKeys } from '@lic/core';
import { isLicError, type LicError, type Runtime } from '@lic/interfaces';
import { BorrowReturns } from '../../borrow/borrow-returns.ts';
import type { NewBorrow } from '../../borrow/borrowing.ts';
import type { BorrowStore } from '../../borrow/stored-borrow.ts';
import type { ProductClient } from '../../client-interface.ts';
import type { SessionlessRequest } from '../../logic/inputs.ts';
import { checkStore } from '../../options/arguments.ts';
import type { BorrowOptions } from '../../options/options.ts';
import { checkedKeys } from '../../options/vendor-keys.ts';
import { isFinalRefusal } from '../activation/attempts.ts';
import type { ServerSeats, Source } from '../sources/source.ts';
import { recentOutage } from './next-step.ts';
import { areForeignServers, type Failure } from './source-failures.ts';

interface BorrowIssuersParts {
  readonly runtime: Runtime;
  readonly vendor?: string | undefined;
  readonly vendorKey: VendorKeys;
  /** The sources of the kind `server`. Rejects if there are none. */
  readonly sources: () => Promise<readonly Source<ServerSeats>[]>;
  /** Makes a call at one of them. */
  readonly at: (source: Source<ServerSeats>, call: (seats: ServerSeats) => Promise<boolean>) => Promise<boolean>;
}

const isOfOtherTriad = ({ details }: LicError): boolean => details['reason'] === 'BORROW_OTHER_TRIAD';

/** Whether an error ends the search: the client is closed, or servers have decided about the borrow. */
const isDecisive = (error: LicError): boolean =>
  error.code === 'CLOSED' || (error.code === 'REFUSED' && !isOfOtherTriad(error));

/** Takes each request about a stored borrow to the source that has lent it (docs/reference/activation.md, Borrows). */
export class BorrowIssuers {
  /** The client of each source gets this, since another source may have lent a store's old borrow. */
  readonly returns: BorrowReturns;
  readonly #parts: BorrowIssuersParts;
  /** The errors of searches that have not reached the issuer. */
  readonly #misses = new WeakSet<LicError>();

  constructor(parts: BorrowIssuersParts) {
    const { runtime, vendorKey } = parts;
    this.#parts = parts;
    this.returns = new BorrowReturns({ runtime, vendorKey, send: (body, server) => this.#send(body, server) });
  }

  async giveBack(store: BorrowStore): Promise<void> {
    checkStore(store);
    // A client that can't return the borrow must not disable it.
    await this.#parts.sources();
    checkedKeys(this.#parts.vendorKey);
    await this.returns.giveBack(store);
  }

  async present(store: BorrowStore): Promise<void> {
    checkStore(store);
    await this.returns.present(store);
  }

  /**
   * Borrows from one client's servers. If the issuer of the store's old borrow is unreachable, it resolves to that
   * error, which is no failure of these servers.
   */
  async borrowAt(client: ProductClient, feature: string, options: BorrowOptions): Promise<NewBorrow | LicError> {
    try {
      return await client.borrow(feature, options);
    } catch (error) {
      if (isLicError(error) && this.#misses.has(error)) return error;
      throw error;
    }
  }

  /** The first answer proves nothing, since servers also confirm the return of a borrow that they don't know. */
  async #send(body: SessionlessRequest, server: string | undefined): Promise<void> {
    const sources = await this.#parts.sources();
    const failures: Failure[] = [];
    for (const source of this.#inOrder(sources)) {
      try {
        const isIssuer = await this.#parts.at(source, ({ borrowing }) => borrowing.sendAbout(body, server));
        if (isIssuer) return;
      } catch (error) {
        if (!isLicError(error) || isDecisive(error)) throw error;
        failures.push([source, error]);
      }
    }
    const missed = failures.find((failure) => this.#mayBeIssuer(failure));
    const isAnswered = failures.length < sources.length;
    // A request that got no token may have no issuer, and must not block the store forever.
    if (isAnswered && (missed === undefined || server === undefined)) return;
    const [, error] = missed ?? failures[0]!;
    this.#misses.add(error);
    throw error;
  }

  /** Hosted keys come first, and servers that have just failed come last, as for any other call. */
  #inOrder(sources: readonly Source<ServerSeats>[]): readonly Source<ServerSeats>[] {
    const nowMs = this.#parts.runtime.monotonic();
    const rankOf = (source: Source): number => {
      if (recentOutage(source, nowMs) !== undefined) return 2;
      return source.kind === 'hosted' ? 0 : 1;
    };
    return [...sources].sort((one, other) => rankOf(one) - rankOf(other));
  }

  /** Whether a source that has failed could take the borrow back on another day. */
  #mayBeIssuer([{ servers }, error]: Failure): boolean {
    if (servers === undefined || areForeignServers(error, this.#parts.vendor)) return false;
    return !isFinalRefusal(error) && !isOfOtherTriad(error);
  }
}
