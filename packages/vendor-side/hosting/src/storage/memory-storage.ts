import type { FileSystem, Runtime } from '@lic/interfaces';
import { type CustomerLog, endOf, type LogContents, logInUse, logMissing } from './customer-log.ts';
import { updateAlone } from './exclusive-tenure.ts';
import { ExclusiveTenures } from './exclusive-tenures.ts';
import type { CustomerStorage, ExclusiveStorage } from './hosting-storage.ts';
import { memoryFileSystem } from './memory-file-system.ts';
import { checkedName } from './names.ts';
import { singleServerConsensus } from './single-server-consensus.ts';

interface CustomerData {
  readonly documents: Map<string, Uint8Array>;
  record: Uint8Array | undefined;
  contents: LogContents;
  hasWriter: boolean;
}

/**
 * The reference implementation of a storage. It waits for nothing, so it works on virtual time. Its data outlives
 * `close`, so a test can start another process on it.
 */
export function memoryStorage({ runtime }: { readonly runtime: Pick<Runtime, 'now'> }): ExclusiveStorage {
  const documents = new Map<string, Uint8Array>();
  const customers = new Map<string, CustomerData>();
  const fileSystem = memoryFileSystem();
  const storage: ExclusiveStorage = {
    name: 'memory',
    lossNoticedAtMs: runtime.now(),
    read: async (document) => documents.get(checkedName(document))?.slice(),
    async write(document, contents) {
      documents.set(checkedName(document), new Uint8Array(contents));
    },
    customer: (label) => memoryCustomer(customers, checkedName(label), fileSystem),
    take: (label) => tenures.take(label),
    pruneUsage: (label, choose) => tenures.pruneUsage(label, choose),
    async *labels() {
      yield* [...customers.keys()];
    },
    close: async () => {},
  };
  const tenures = new ExclusiveTenures(storage);
  return storage;
}

function memoryCustomer(customers: Map<string, CustomerData>, label: string, fileSystem: FileSystem): CustomerStorage {
  const created = (): CustomerData => {
    const contents = { snapshot: undefined, entries: [] };
    const data = customers.get(label) ?? { documents: new Map(), record: undefined, contents, hasWriter: false };
    customers.set(label, data);
    return data;
  };
  const log: CustomerLog = {
    async found(proposal) {
      const data = created();
      data.record ??= new Uint8Array(proposal);
      return data.record.slice();
    },
    async open() {
      const data = customers.get(label);
      if (data?.record === undefined) throw logMissing(label);
      if (data.hasWriter) throw logInUse(label);
      data.hasWriter = true;
      return {
        contents: data.contents,
        writer: {
          async append(entries) {
            data.contents = { ...data.contents, entries: [...data.contents.entries, ...entries] };
          },
          async compact(contents) {
            data.contents = contents;
          },
          async close() {
            data.hasWriter = false;
          },
        },
      };
    },
  };
  const folder = `/${label}/usage`;
  const storage: CustomerStorage = {
    read: async (document) => customers.get(label)?.documents.get(checkedName(document))?.slice(),
    async write(document, contents) {
      const name = checkedName(document);
      created().documents.set(name, new Uint8Array(contents));
    },
    update: (document, change) => updateAlone(storage, document, change),
    hasLog: async () => customers.get(label)?.record !== undefined,
    log,
    consensus: () => singleServerConsensus(log),
    async salvageLog() {
      const data = customers.get(label);
      if (data?.hasWriter) throw logInUse(label);
      return { damage: null, lastIndex: data === undefined ? 0 : endOf(data.contents).index, keptAt: null };
    },
    async erase() {
      if (customers.get(label)?.hasWriter) throw logInUse(label);
      customers.delete(label);
      for (const name of await fileSystem.list(folder)) await fileSystem.remove(`${folder}/${name}`);
    },
    usage: { fileSystem, folder },
  };
  return storage;
}
