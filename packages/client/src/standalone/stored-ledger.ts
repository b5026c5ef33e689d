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
import { leaseMsDefault } from '../logic/timing.ts';
import { expiredOrWrongClock } from '../recorded-time.ts';
import { LedgerTransaction, type Opener } from './ledger-transaction.ts';
import { type LicenseStore, type StoredLicense, updateLicense } from './license-store.ts';
import { advanced, followClock, isTrial, type LocalTime, timeRulesOf } from './local-time.ts';

/** The servers' default settings. */
const settings = { leaseMs: leaseMsDefault, drift: 0.2, marginMs: 1_000, allowShortLeases: false };

/** Not the newest ledger version, because an older version of the product may share the store. */
const ledgerVersion = 7;

interface ClockReading {
  readonly time: LocalTime;
  /** If not, all features have expired at that time, and the store stays as it is. */
  readonly isRecorded: boolean;
  /** The message for an expiry that only the wall clock claims. */
  readonly doubt?: string;
}

/**
 * The ledger of a license without servers, kept in a store. It is the same ledger as on the servers, so all terms mean
 * the same.
 */
export class StoredLedger {
  readonly #signed: License;
  readonly #text: string;
  readonly #hash: string;
  readonly #store: LicenseStore;
  readonly #opener: Opener;
  #firstUseMs = Infinity;
  /** The time that this process has last recorded, and the monotonic clock at that moment. */
  #recorded: LocalTime & { readonly monotonicMs: number };

  /** `signed` must have been verified. */
  constructor(signed: License, store: LicenseStore, opener: Opener) {
    this.#signed = signed;
    this.#text = JSON.stringify(signed);
    this.#hash = licenseHash(signed);
    this.#store = store;
    this.#opener = opener;
    const issuedMs = Date.parse(signed.issuedAt);
    this.#recorded = { markMs: issuedMs, floorMs: issuedMs, monotonicMs: opener.runtime.monotonic() };
  }

  /** Known after the first transaction. */
  get firstUseMs(): number {
    return this.#firstUseMs;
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
  async transact<Result>(work: (transaction: LedgerTransaction) => Result): Promise<Result> {
    const { vendor, id } = this.#signed;
    let result!: Result;
    let recorded = this.#recorded;
    await updateLicense(this.#store, `${vendor} ${id}`, async (stored) => {
      const monotonicMs = this.#opener.runtime.monotonic();
      const { time, isRecorded, doubt } = this.#readClock(stored, monotonicMs);
      const transaction = await this.#load(stored, Math.floor(time.markMs), doubt);
      transaction.upkeep();
      result = work(transaction);
      if (!isRecorded) return stored;
      recorded = { ...time, monotonicMs };
      const snapshot: string[] = [];
      for await (const chunk of transaction.ledger.snapshot()) snapshot.push(encodeBase64url(chunk));
      const times = { firstUseMs: this.#firstUseMs, markMs: transaction.atMs, floorMs: Math.floor(time.floorMs) };
      return { ...times, snapshot, sessions: transaction.sessions() };
    });
    this.#recorded = recorded;
    return result;
  }

  /** Combines the times of this process, the store and the wall clock, and determines the first use. */
  #readClock(stored: StoredLicense | undefined, monotonicMs: number): ClockReading {
    const signed = this.#signed;
    const wallMs = this.#opener.runtime.now();
    const own = advanced(this.#recorded, monotonicMs - this.#recorded.monotonicMs);
    const firstUseMs = Math.min(this.#firstUseMs, stored?.firstUseMs ?? Math.floor(Math.max(wallMs, own.markMs)));
    // A trial never runs back beyond its first use, which would add days.
    const floorMs = Math.max(own.floorMs, stored?.floorMs ?? 0, isTrial(signed) ? firstUseMs : 0);
    const known = { floorMs, markMs: Math.max(own.markMs, stored?.markMs ?? 0, floorMs) };
    const rules = timeRulesOf(signed, withFirstUse(signed, firstUseMs));
    const time = followClock(known, wallMs, rules);
    this.#firstUseMs = Math.min(firstUseMs, Math.floor(time.markMs));
    const isRecorded = time.markMs <= rules.recordedMsMax;
    if (isRecorded || (stored !== undefined && time.floorMs >= rules.lastEndMs)) return { time, isRecorded };
    const causes = expiredOrWrongClock('license', rules.lastEndMs, wallMs);
    return { time, isRecorded, doubt: `${causes} Correct the clock, or ask the vendor for a new license.` };
  }

  async #load(stored: StoredLicense | undefined, markMs: number, doubt?: string): Promise<LedgerTransaction> {
    const ledger = createLedger({
      restoredTimeMsMax: markMs,
      // A stored license is replaced by the verified one below, before it decides anything.
      verifyLicense: () => undefined,
      readLicense: (text) => withFirstUse(text === this.#text ? this.#signed : parseLicense(text), this.#firstUseMs),
    });
    if (stored !== undefined) await ledger.restore(decoded(stored.snapshot));
    const transaction = new LedgerTransaction(
      ledger,
      this.#opener,
      { markMs, sessions: stored?.sessions ?? {} },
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
