import { readUsageFileName } from '@lic/core/internal';
import { exclusiveTenure } from './exclusive-tenure.ts';
import type { CustomerStorage, ExclusiveStorage, Tenure, UsageFileChoice } from './hosting-storage.ts';
import { usageFileBytes, usageNames } from './usage-files.ts';

type Storage = Pick<ExclusiveStorage, 'customer' | 'lossNoticedAtMs'>;

/** Keeps the tenures of a process that is alone on its storage apart from the removal of old usage files. */
export class ExclusiveTenures {
  readonly #storage: Storage;
  readonly #taken = new Set<string>();
  readonly #prunings = new Map<string, Promise<number>>();

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  async take(label: string): Promise<Tenure> {
    const tenure = exclusiveTenure(this.#storage, label);
    this.#taken.add(label);
    // A server lists its files only once, so it must not see one that is about to be removed.
    await this.#prunings.get(label)?.catch(() => {});
    return { ...tenure, release: async () => void this.#taken.delete(label) };
  }

  /** See `HostingStorage.pruneUsage`. */
  async pruneUsage(label: string, choose: UsageFileChoice): Promise<number> {
    if (this.#taken.has(label) || this.#prunings.has(label)) return 0;
    const pruning = prune(this.#storage.customer(label).usage, choose);
    this.#prunings.set(label, pruning);
    return pruning.finally(() => this.#prunings.delete(label));
  }
}

async function prune(usage: CustomerStorage['usage'], choose: UsageFileChoice): Promise<number> {
  const numberOf = (name: string): number => readUsageFileName(name)?.first ?? 0;
  const names = (await usageNames(usage)).filter((name) => numberOf(name) > 0);
  names.sort((a, b) => numberOf(a) - numberOf(b));
  // Only the newest file can be empty, since each is synced before the next one begins.
  const newest = names.at(-1);
  if (newest !== undefined && (await usageFileBytes(usage, newest)) === 0) names.pop();

  const chosen = choose(names);
  for (const name of chosen) await usage.fileSystem.remove(`${usage.folder}/${name}`);
  return chosen.length;
}
