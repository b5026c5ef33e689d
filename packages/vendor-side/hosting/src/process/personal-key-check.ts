import { errorMessage, type Logger, type Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { type KeyList, readKeyList } from '../customer/personal-key-list.ts';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { Refusal } from './refusals.ts';

interface PersonalKeyCheckParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly storage: HostingStorage;
}

/** Undefined if the storage has failed. */
type Read = Promise<KeyList | undefined>;

/** Tells the personal keys that a customer has issued from invented ones. It stores nothing, and asks no office. */
export class PersonalKeyCheck {
  readonly #label: string;
  readonly #parts: PersonalKeyCheckParts;
  /** The read that began within the last pause, and the end of that pause. */
  #recent: { readonly list: Read; readonly pause: Promise<unknown> } | undefined;

  constructor(label: string, parts: PersonalKeyCheckParts) {
    this.#label = label;
    this.#parts = parts;
  }

  /** Whether forgetting this object would lift no limit, and cut no check short. */
  get isAtRest(): boolean {
    return this.#recent === undefined;
  }

  /** Why this key may not wake the server; undefined if it may. Never rejects. */
  async refusalOf(publicKey: string): Promise<Refusal | undefined> {
    if (this.#parts.storage.sharing?.problems.includes('storage') === true) return 'unready';
    const earlier = this.#recent;
    if (earlier !== undefined) {
      if ((await earlier.list)?.has(publicKey) === true) return undefined;
      // The key may have been issued since that read began, so only the next one can refuse it.
      await earlier.pause;
    }
    const list = await (this.#recent?.list ?? this.#beginRead());
    if (list === undefined) return 'unready';
    if (list.has(publicKey)) return undefined;
    // A deposed primary still answers reads, and its list lacks the keys that were issued since.
    const isCurrent = (await this.#parts.storage.sharing?.confirmReads?.()) ?? true;
    return isCurrent ? 'access' : 'unready';
  }

  #beginRead(): Read {
    const { runtime, logger, storage } = this.#parts;
    const list = readKeyList(storage.customer(this.#label)).catch((error: unknown) => {
      logger.warn("a customer's personal keys can't be read", { customer: this.#label, why: errorMessage(error) });
      return undefined;
    });
    const gap = sleep(runtime, hostingLimits.keyListGapMs);
    const pause = Promise.all([list, gap]).then(() => {
      this.#recent = undefined;
    });
    this.#recent = { list, pause };
    return list;
  }
}
