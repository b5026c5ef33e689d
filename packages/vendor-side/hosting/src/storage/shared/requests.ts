import type { Sharing } from '../hosting-storage.ts';
import { type Inbox, type Letter, type Mailbox, type Mailboxes, requestDocuments } from '../requests.ts';
import { sharedLimits } from './shared-limits.ts';
import type { DocumentKey, SharedStore, StoreState } from './shared-store.ts';

// Each process has one document with room for one request. Its sender and the process remove it by a swap, so that it
// is either withdrawn or carried out.

type Documents = Pick<SharedStore, 'readDocument' | 'swapDocument'>;

/** A process that counts as running. */
export type RunningProcess = Pick<StoreState['others'][number], 'id' | 'isReady' | 'silentMs'>;

/** What a command needs of a shared store. It does not join the processes. */
interface CommandStore extends Documents, Pick<SharedStore, 'name' | 'describe' | 'close'> {
  processes(): Promise<readonly RunningProcess[]>;
}

const mailboxKeyOf = (processId: string): DocumentKey => ({ label: null, name: requestDocuments.mailboxOf(processId) });
const answerKeyOf = (id: string): DocumentKey => ({ label: null, name: requestDocuments.answerOf(id) });
const bytesOf = ({ id, text }: Letter): Uint8Array => Buffer.from(`${id} ${text}`);

/** The requests to one process of a shared store. */
export function sharedInbox(store: Documents, sharing: Pick<Sharing, 'processId'>): Inbox {
  return {
    async take() {
      const line = await takeDocument(store, mailboxKeyOf(sharing.processId));
      if (line === undefined) return undefined;
      const idLength = line.indexOf(' ');
      return { id: line.slice(0, idLength), text: line.slice(idLength + 1) };
    },
    async answer(id, text) {
      await store.swapDocument(answerKeyOf(id), undefined, Buffer.from(text));
    },
    close: async () => {},
  };
}

/** The way to the processes of a shared store. Disposing of it closes the store. */
export function sharedMailboxes(store: CommandStore): Mailboxes {
  return {
    name: store.name,
    async list(label) {
      const processes = [...(await store.processes())].sort((a, b) => a.silentMs - b.silentMs);
      const [customer] = label === undefined ? [] : await store.describe([label]);
      // The customer's owner needs no takeover, and only a process that is ready makes one.
      const owner = processes.filter(({ id }) => id === customer?.owner);
      const ready = processes.filter(({ isReady }) => isReady);
      return [...new Set([...owner, ...ready, ...processes])].map(({ id }) => mailboxOf(store, id));
    },
    [Symbol.asyncDispose]: () => store.close(),
  };
}

function mailboxOf(store: CommandStore, processId: string): Mailbox {
  const key = mailboxKeyOf(processId);
  return {
    name: `The hosting process ${processId}`,
    post: (letter) => store.swapDocument(key, undefined, bytesOf(letter)),
    withdraw: (letter) => store.swapDocument(key, bytesOf(letter), undefined),
    collect: (id) => takeDocument(store, answerKeyOf(id)),
    async isServed() {
      const processes = await store.processes();
      return processes.some(({ id, silentMs }) => id === processId && silentMs < sharedLimits.unhealthyAfterMs);
    },
  };
}

async function takeDocument(store: Documents, key: DocumentKey): Promise<string | undefined> {
  const bytes = await store.readDocument(key);
  if (bytes === undefined || !(await store.swapDocument(key, bytes, undefined))) return undefined;
  return new TextDecoder().decode(bytes);
}
