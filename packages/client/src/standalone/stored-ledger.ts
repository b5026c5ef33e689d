import { type GrantView, type LedgerReply, type License, licenseHash, parseLicense } from '@lic/core';
import { borrowTimeMs, decodeBase64url, encodeBase64url, unpackFeatures, withFirstUse } from '@lic/core/internal';
import { createLedger } from '@lic/core/internal/ledger';
import type { Logger } from '@lic/interfaces';
import { leaseMsDefault } from '../logic/timing.ts';
import {
  grantsIn,
  type HeldSeat,
  LedgerTransaction,
  type Opener,
  poolOf,
  type SeatRequest,
} from './ledger-transaction.ts';
import type { StoredLicense } from './license-store.ts';
import { localDenial } from './local-denial.ts';
import { advanced, type ClockReading, checkClock, readClock, type TimeRecord } from './local-time.ts';
import { type Change, StoreChain, type StorePlaces } from './store-chain.ts';

/** The servers' default settings. */
const settings = { leaseMs: leaseMsDefault, drift: 0.2, marginMs: 1_000, allowShortLeases: false };

/** The ledger version of new stores. It is not the newest, because an older product may share the store. */
const ledgerVersion = 7;

/** The input of a transaction: the client's held seats and its request. */
export interface Work {
  /** The seats that the product holds. The client's other seats in the store are checked in. */
  readonly held?: readonly HeldSeat[];
  /** Whether the client had seats in its last transaction, which may have used another store. */
  readonly hadSeats?: boolean;
  readonly request?: SeatRequest | undefined;
  /** Whether the transaction opens the license, which counts as a use even without a seat. */
  readonly isOpening?: boolean;
  /** Ends the wait for other writers. */
  readonly signal?: AbortSignal;
}

/** The result of a transaction. */
export interface Decision {
  readonly transaction: LedgerTransaction;
  readonly reading: ClockReading;
  /** The grant of each held seat, or why the seat ends. */
  readonly renewed: ReturnType<LedgerTransaction['renew']>;
  readonly reply: LedgerReply | undefined;
}

/** A verified license, as the ledger's commands name it. */
interface Edition {
  readonly signed: License;
  readonly text: string;
  readonly hash: string;
}

const editionOf = (signed: License): Edition => ({ signed, text: JSON.stringify(signed), hash: licenseHash(signed) });

/**
 * The ledger of a license without servers, kept in a store. It is the same ledger as on the servers, so all terms mean
 * the same.
 */
export class StoredLedger {
  readonly #stores: StoreChain;
  readonly #opener: Opener;
  #edition: Edition;
  /** The last transaction in which this client used the license, and the monotonic clock at that moment. */
  #written: { readonly atMs: number; readonly record: TimeRecord; readonly monotonicMs: number } | undefined;

  /** `signed` must have been verified. */
  constructor(signed: License, places: StorePlaces, opener: Opener & { readonly logger: Logger }) {
    this.#edition = editionOf(signed);
    this.#stores = new StoreChain(places, `${signed.vendor} ${signed.id}`, opener.logger);
    this.#opener = opener;
  }

  /** Continues with another verified edition of the license. */
  replace(signed: License): void {
    this.#edition = editionOf(signed);
  }

  /** License time. It follows the wall clock forward, and advances by elapsed time if the wall clock is set back. */
  nowMs(): number {
    const { runtime } = this.#opener;
    const { atMs: markMs = 0, monotonicMs = 0 } = this.#written ?? {};
    return Math.floor(borrowTimeMs({ wallMs: runtime.now(), markMs, elapsedMs: runtime.monotonic() - monotonicMs }));
  }

  /** Runs one transaction. Rejects with `CLOCK_SET_BACK`, and with a store's error if the request needs a store. */
  async transact(work: Work): Promise<Decision> {
    const { runtime, machine } = this.#opener;
    const edition = this.#edition;
    const outcome = await this.#stores.update(async (stored) => {
      const monotonicMs = runtime.monotonic();
      const reading = this.#readClock(edition, stored);
      if (work.request !== undefined || work.isOpening) checkClock(reading, runtime.now());
      const decision = await withFewestEvictions(async (evicted) => {
        const transaction = await this.#load(edition, stored, reading);
        transaction.upkeep();
        const renewed = transaction.renew(work.held ?? []);
        for (const id of evicted) transaction.evict(id);
        return { transaction, reading, renewed, reply: work.request && transaction.request(work.request) };
      }, work.request);
      return { ...decision, ...(await changeOf(edition.signed, stored, { ...work, ...decision })), monotonicMs };
    }, work.signal);
    const { reply, reading, monotonicMs } = outcome;
    if (!outcome.isOptional) this.#written = { ...reading, monotonicMs };
    if (reply?.kind !== 'denied') return outcome;
    const denial = await localDenial(reply.denial, { license: edition.signed, wallMs: runtime.now(), machine });
    return { ...outcome, reply: { ...reply, denial } };
  }

  /** The license with the expiries that follow from its first use, and whether it was used. It writes nothing. */
  async peek(): Promise<{ readonly dated: License; readonly hasBegun: boolean }> {
    const stored = await this.#stores.read();
    return {
      dated: withFirstUse(this.#edition.signed, this.#readClock(this.#edition, stored).firstUseMs),
      hasBegun: (stored.ledger ?? stored.shared ?? this.#written) !== undefined,
    };
  }

  /** Frees this client's seats while its thread exits. */
  leaveAtExit(): void {
    this.#stores.removeAtExit(this.#opener.id);
  }

  #readClock({ signed }: Edition, stored: StoredLicense): ClockReading {
    const { runtime } = this.#opener;
    const written = this.#written;
    const own = written && advanced(written.record, Math.floor(runtime.monotonic() - written.monotonicMs));
    return readClock(signed, { ...stored, own, wallMs: Math.floor(runtime.now()) });
  }

  async #load(
    { signed, text, hash }: Edition,
    { ledger: stored, shared }: StoredLicense,
    { atMs, firstUseMs }: ClockReading,
  ): Promise<LedgerTransaction> {
    const ledger = createLedger({
      restoredTimeMsMax: atMs,
      // A stored license is replaced by the verified one below, before it decides anything.
      verifyLicense: () => undefined,
      readLicense: (one) => withFirstUse(one === text ? signed : parseLicense(one), firstUseMs),
    });
    if (stored !== undefined) await ledger.restore(decoded(stored.snapshot));
    const clients = { sessions: stored?.sessions ?? {}, holders: shared?.holders ?? {} };
    const transaction = new LedgerTransaction(ledger, this.#opener, { atMs, ...clients });
    const license = { license: text, licenseHash: hash };
    if (stored === undefined) transaction.apply({ kind: 'open', ...license, settings, isNew: true, ledgerVersion });
    // Grants of another edition may end in the ledger. Their holders stay, and take them again with their next renewal.
    else if (ledger.licenseTexts().join() !== text) transaction.apply({ kind: 'install', ...license });
    return transaction;
  }
}

const total = (all: readonly { readonly count: number }[]): number => all.reduce((sum, { count }) => sum + count, 0);

/** Decides a request, and evicts only those silent holders whose seats it needs. */
async function withFewestEvictions(
  decideWithout: (evicted: readonly string[]) => Promise<Decision>,
  request: SeatRequest | undefined,
): Promise<Decision> {
  const seatsOf = ({ reply }: Decision): number => total(grantsIn(reply));
  const plain = await decideWithout([]);
  const { silent } = plain.transaction;
  if (request?.kind !== 'checkout' || silent.length === 0) return plain;
  if (seatsOf(plain) === total([request, ...(request.more ?? [])])) return plain;
  let [evicted, best] = [silent, await decideWithout(silent)];
  if (seatsOf(best) <= seatsOf(plain)) return plain;
  for (const id of silent) {
    const fewer = evicted.filter((one) => one !== id);
    const decision = await decideWithout(fewer);
    if (seatsOf(decision) >= seatsOf(best)) [evicted, best] = [fewer, decision];
  }
  return best;
}

/** What a transaction writes. A client that neither had nor got anything records only that the license has ended. */
async function changeOf(signed: License, stored: StoredLicense, done: Work & Decision): Promise<Change> {
  const { transaction, reply, reading, hadSeats = false } = done;
  const { record } = reading;
  const granted = grantsIn(reply);
  const isOpened = done.isOpening === true && record.usedMs === reading.atMs;
  const isConsumed = reply?.kind === 'consumed';
  const times = { firstUseMs: record.firstUseMs, markMs: record.markMs };
  if (!isOpened && !isConsumed && !hadSeats && granted.length === 0) {
    const isNews = record.endedMs !== undefined && record.endedMs !== stored.shared?.endedMs;
    const ledger = stored.ledger && { ...stored.ledger, ...times };
    const next = { ledger, shared: { holders: {}, ...stored.shared, ...record } };
    return { next: isNews && (stored.ledger ?? stored.shared) ? next : undefined, isOptional: true };
  }
  const { sessions, holders } = transaction.finish();
  const snapshot: string[] = [];
  for await (const chunk of transaction.ledger.snapshot()) snapshot.push(encodeBase64url(chunk));
  const pools = unpackFeatures(signed.features);
  const countsDays = (grant: GrantView): boolean => {
    const { feature, version } = poolOf(grant);
    return pools.some((one) => one.name === feature && one.version === version && one.days !== undefined);
  };
  const hasPaidSeats = pools.some(({ days, metered }) => (days ?? metered) === undefined);
  return {
    next: {
      ledger: { ...stored.ledger, ...times, snapshot, sessions },
      shared: { ...stored.shared, ...record, holders },
    },
    needsStore: isConsumed || granted.some(countsDays) || (isOpened && !hasPaidSeats),
  };
}

async function* decoded(chunks: readonly string[]): AsyncIterable<Uint8Array> {
  for (const chunk of chunks) yield decodeBase64url(chunk) ?? new Uint8Array();
}
