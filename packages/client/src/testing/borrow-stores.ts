import type { BorrowStore } from '../borrow/stored-borrow.ts';

/** A store in memory, whose text a test can read, and which can fail. */
export interface MemoryStore extends BorrowStore {
  text: string | undefined;
  /** Called before each change. May throw. */
  before: (what: 'save' | 'remove') => void;
}

/** Creates an empty store. */
export function memoryStore(): MemoryStore {
  const store: MemoryStore = {
    text: undefined,
    before: () => undefined,
    load: async () => store.text,
    save: async (text) => {
      store.before('save');
      store.text = text;
    },
    remove: async () => {
      store.before('remove');
      store.text = undefined;
    },
  };
  return store;
}

/** For {@link MemoryStore.before}: nothing can be saved, but the store can be removed. */
export function fullDisk(what: 'save' | 'remove'): void {
  if (what === 'save') throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
}
