import type { CustomerStorage, StoredCustomer } from '../hosting-storage.ts';
import { checkedName } from '../names.ts';
import { singleServerConsensus } from '../single-server-consensus.ts';
import type { LoadedCustomer, SharedStore } from './shared-store.ts';
import { TenureFiles, usageFolder } from './tenure-files.ts';
import { TenureLog } from './tenure-log.ts';
import type { TenureWriter } from './tenure-writer.ts';

interface TenureStorageParts {
  readonly store: Pick<SharedStore, 'readFile'>;
  readonly writer: TenureWriter;
  readonly stored: StoredCustomer;
  /** Reads the customer under this tenure's token. */
  readonly load: () => Promise<LoadedCustomer>;
}

/** Reads a customer that was just taken. Its documents are then read from memory, as they were at the takeover. */
export async function loadTenureStorage({ store, writer, stored, load }: TenureStorageParts): Promise<CustomerStorage> {
  const loaded = await load();
  writer.lastIndex = loaded.lastIndex;
  const documents = new Map(loaded.documents);
  const log = new TenureLog(writer, loaded, load);
  const files = new TenureFiles(store, writer, loaded.files);
  return {
    read: async (name) => documents.get(checkedName(name)),
    async write(name, contents) {
      await writer.write({ kind: 'writeDocument', name: checkedName(name), contents });
      documents.set(name, contents);
    },
    async update(name, change) {
      await stored.update(name, change);
      const contents = await stored.read(name);
      if (contents !== undefined) documents.set(name, contents);
    },
    hasLog: async () => log.exists,
    log,
    consensus: () => singleServerConsensus(log),
    salvageLog: (amend) => log.salvage(amend),
    async erase() {
      await log.erase();
      documents.clear();
      files.clear();
    },
    usage: { fileSystem: files, folder: usageFolder },
  };
}
