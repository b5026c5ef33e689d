import {
  borrowTimeMs,
  createLedger,
  decodeBase64url,
  encodeBase64url,
  type License,
  licenseHash,
  parseLicense,
  withFirstUse,
} from '@lic/core';
import { throwStoreFailed } from '../errors.ts';
import { leaseMsDefault } from '../logic/timing.ts';
import { LedgerTransaction, type Opener } from './ledger-transaction.ts';
import { type LicenseStore, parseStore, type StoredLicense, updateLicense } from './license-store.ts';
import { advanced, type ClockReading, type KnownTimes, readClock } from './local-time.ts';

/** The servers' default settings. */
const settings = { leaseMs: leaseMsDefault, drift: 0.2, marginMs: 1_000, allowShortLeases: false };

/** Not the newest ledger version, because an older version of the product may share the store. */
const ledgerVersion = 7;

/**
 * The ledger of a license without servers, kept in a store. It is the same ledger as on the servers, so all terms mean
 * the same.
 */
export class StoredLedger {
  readonly #signed: License;
  readonly #text: string;
  readonly #key: string;
  readonly #hash: string;
  readonly #store: LicenseStore;
  readonly #opener: Opener;
  /** The time that this process has last recorded, and the monotonic clock at that moment. */
  #recorded: KnownTimes['own'] & { readonly monotonicMs: number };

  /** `signed` must have been verified. */
  constructor(signed: License, store: LicenseStore, opener: Opener) {
    this.#signed = signed;
    this.#text = JSON.stringify(signed);
    this.#key = `${signed.vendor} ${signed.id}`;
    this.#hash = licenseHash(signed);
    this.#store = store;
    this.#opener = opener;
    const issuedMs = Date.parse(signed.issuedAt);
    this.#recorded = { markMs: issuedMs, floorMs: issuedMs, monotonicMs: opener.runtime.monotonic() };
  }

  /** License time. It follows the wall clock forward, and advances by elapsed time if the wall clock is set back. */
  nowMs(): number {
    const { runtime } = this.#opener;
    const { markMs, monotonicMs } = this.#recorded;
    return Math.floor(borrowTimeMs({ wallMs: runtime.now(), markMs, elapsedMs: runtime.monotonic() - monotonicMs }));
  }

  /**
   * Loads the ledger, runs `work`, and saves it. `work` may run again, so it must change nothing but the ledger. If it
   * throws, nothing is saved.
   */
  async transact<Result>(work: (transaction: LedgerTransaction, firstUseMs: number) => Result): Promise<Result> {
    let result!: Result;
    let recorded = this.#recorded;
    await updateLicense(this.#store, this.#key, async (stored) => {
      const reading = this.#readClock(stored);
      const transaction = await this.#load(stored, reading);
      transaction.upkeep();
      result = work(transaction, reading.firstUseMs);
      const isUnused = this.#opener.startsAtGrant && !(stored.ledger ?? stored.shared ?? transaction.hasGranted);
      if (!reading.isRecorded || isUnused) return stored;
      recorded = reading;
      const snapshot: string[] = [];
      for await (const chunk of transaction.ledger.snapshot()) snapshot.push(encodeBase64url(chunk));
      const times = { firstUseMs: reading.firstUseMs, markMs: transaction.atMs };
      const { sessions, holders } = transaction.records();
      return {
        ledger: { ...stored.ledger, ...times, snapshot, sessions },
        shared: { ...stored.shared, ...times, floorMs: Math.floor(reading.floorMs), holders },
      };
    });
    this.#recorded = recorded;
    return result;
  }

  /** The time, and the license with the expiries that follow from its first use. It writes nothing. */
  async peek(): Promise<{ readonly dated: License; readonly atMs: number }> {
    const text = await Promise.resolve(this.#store.load()).catch(throwStoreFailed);
    const { firstUseMs, markMs } = this.#readClock(parseStore(text, this.#key));
    return { dated: withFirstUse(this.#signed, firstUseMs), atMs: markMs };
  }

  #readClock(stored: StoredLicense): ClockReading & { readonly monotonicMs: number } {
    const { runtime } = this.#opener;
    const monotonicMs = runtime.monotonic();
    const own = { ...this.#recorded, ...advanced(this.#recorded, monotonicMs - this.#recorded.monotonicMs) };
    return { ...readClock(this.#signed, { ...stored, own, wallMs: runtime.now() }), monotonicMs };
  }

  async #load({ ledger: stored, shared }: StoredLicense, reading: ClockReading): Promise<LedgerTransaction> {
    const { firstUseMs, doubt } = reading;
    const markMs = Math.floor(reading.markMs);
    const ledger = createLedger({
      restoredTimeMsMax: markMs,
      // A stored license is replaced by the verified one below, before it decides anything.
      verifyLicense: () => undefined,
      readLicense: (text) => withFirstUse(text === this.#text ? this.#signed : parseLicense(text), firstUseMs),
    });
    if (stored !== undefined) await ledger.restore(decoded(stored.snapshot));
    const transaction = new LedgerTransaction(
      ledger,
      this.#opener,
      { markMs, sessions: stored?.sessions ?? {}, holders: shared?.holders ?? {} },
      doubt,
    );
    const license = { license: this.#text, licenseHash: this.#hash };
    if (stored === undefined) transaction.apply({ kind: 'open', ...license, settings, isNew: true, ledgerVersion });
    else if (ledger.licenseTexts().join() !== this.#text) transaction.apply({ kind: 'install', ...license });
    return transaction;
  }
}

async function* decoded(chunks: readonly string[]): AsyncIterable<Uint8Array> {
  for (const chunk of chunks) yield decodeBase64url(chunk) ?? new Uint8Array();
}
