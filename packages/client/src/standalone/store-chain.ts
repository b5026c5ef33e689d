import { errorCode, errorMessage, type Logger } from '@lic/interfaces';
import { throwStoreFailed } from '../errors/errors.ts';
import { runSerially } from '../stores/run-serially.ts';
import { formatStore, type LicenseStore, parseStore, type StoredLicense, updateLicense } from './license-store.ts';

/** The stores that a license may use. */
export interface StorePlaces {
  /** The key under which clients share their records in memory. */
  readonly scope: object;
  /** The stores in the order of preference. */
  list(): Promise<readonly LicenseStore[]>;
}

/** The places of a product that names its store. */
export const onlyStore = (store: LicenseStore): StorePlaces => ({ scope: store, list: async () => [store] });

/** The change that a transaction makes to a license's records. */
export interface Change {
  /** The records to write. Undefined if nothing is to be written. */
  readonly next: StoredLicense | undefined;
  /** Whether the change must reach a durable store. If so, a damaged store must not be bypassed either. */
  readonly needsStore?: boolean;
  /** Whether the transaction's result stands even if the write fails. */
  readonly isOptional?: boolean;
}

/** The records that no store has taken, by scope and license. */
const memories = new WeakMap<object, Map<string, StoredLicense>>();

const hasRecord = ({ ledger, shared }: StoredLicense): boolean => (ledger ?? shared) !== undefined;

/** Keeps one license's records in the first store that works, or else in memory (docs/reference/license-store.md). */
export class StoreChain {
  readonly #places: StorePlaces;
  readonly #key: string;
  readonly #logger: Logger;
  readonly #memory: Map<string, StoredLicense>;
  #lastWritten: LicenseStore | undefined;
  #loggedFailures = 0;

  constructor(places: StorePlaces, key: string, logger: Logger) {
    this.#places = places;
    this.#key = key;
    this.#logger = logger;
    this.#memory = memories.get(places.scope) ?? new Map<string, StoredLicense>();
    memories.set(places.scope, this.#memory);
  }

  /** The first records that can be read. They are empty if there are none. */
  async read(except?: LicenseStore): Promise<StoredLicense> {
    for (const store of await this.#places.list()) {
      if (store === except) continue;
      try {
        const { ledger, shared } = parseStore(await store.load(), this.#key);
        if (hasRecord({ ledger, shared })) return { ledger, shared };
      } catch {
        // An update reports the fault.
      }
    }
    return this.#memory.get(this.#key) ?? {};
  }

  /**
   * Changes the records. `change` may run several times. Rejects with its errors, and with a store's error if the
   * change needs a store.
   */
  async update<Result extends Change>(
    change: (stored: StoredLicense) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const stores = await this.#places.list();
    const failures: unknown[] = [];
    const damage = (): unknown => failures.find((error) => errorCode(error) === 'LICENSE_STORE_INVALID');
    for (const store of stores) {
      let decided: Promise<Result> | undefined;
      const decide = async (stored: StoredLicense): Promise<Result> => {
        const records = hasRecord(stored) ? stored : await this.#inherited(store, store);
        return refuseIfNeeded(await change(this.#withHoldersInMemory(records, store)), damage());
      };
      const write = async (stored: StoredLicense): Promise<StoredLicense | undefined> => {
        decided = decide(stored);
        return (await decided).next;
      };
      try {
        await updateLicense(store, this.#key, write, signal);
      } catch (error) {
        // If the error is the decision's own, this throws it.
        const result = await decided;
        if (result?.isOptional) return result;
        signal?.throwIfAborted();
        failures.push(error);
        continue;
      }
      const result = await decided!;
      if (result.next === undefined || result.isOptional) return result;
      this.#lastWritten = store;
      this.#memory.delete(this.#key);
      this.#log(failures, 'a license store is not usable, so the next one is used');
      return result;
    }
    this.#log(failures, 'no license store is usable, so seats are counted within this process');
    return runSerially(this.#memory, async () => {
      const stored = this.#memory.get(this.#key) ?? (await this.#inherited(stores[0]));
      const result = refuseIfNeeded(await change(stored), damage() ?? failures.at(-1));
      if (result.next !== undefined) this.#memory.set(this.#key, result.next);
      return result;
    });
  }

  /** Frees a holder's seats while its thread exits, if the store can do that. Never throws. */
  removeAtExit(holder: string): void {
    try {
      this.#lastWritten?.updateAtExit?.((text) => {
        const { all, ledger, shared } = parseStore(text, this.#key);
        const { [holder]: _, ...holders } = shared?.holders ?? {};
        return formatStore(all, this.#key, { ledger, shared: shared && { ...shared, holders } });
      });
    } catch {
      // The holder falls silent, which frees its seats later.
    }
  }

  /** The records for a store that has none. Other processes' holders are left out, since they renew elsewhere. */
  async #inherited(local: LicenseStore | undefined, except?: LicenseStore): Promise<StoredLicense> {
    const { ledger, shared } = await this.read(except);
    const ownId = local?.machine?.processId();
    const own = Object.entries(shared?.holders ?? {}).filter(([, { processId }]) => processId === ownId);
    return { ledger, shared: shared && { ...shared, holders: Object.fromEntries(own) } };
  }

  /** Replaces this process's holders with those in memory, since a store that can't be written has outdated ones. */
  #withHoldersInMemory({ ledger, shared }: StoredLicense, { machine }: LicenseStore): StoredLicense {
    const own = this.#memory.get(this.#key)?.shared?.holders;
    if (own === undefined || shared === undefined) return { ledger, shared };
    const others = Object.entries(shared.holders).filter(([, { processId }]) => processId !== machine?.processId());
    return { ledger, shared: { ...shared, holders: { ...Object.fromEntries(others), ...own } } };
  }

  /** Logs a change of the store in use, and not each renewal. */
  #log(failures: readonly unknown[], message: string): void {
    if (failures.length > 0 && failures.length !== this.#loggedFailures)
      this.#logger.warn(message, { reason: failures.map(errorMessage).join(' ') });
    this.#loggedFailures = failures.length;
  }
}

function refuseIfNeeded<Result extends Change>(result: Result, failure: unknown): Result {
  return result.needsStore && failure !== undefined ? throwStoreFailed(failure) : result;
}
