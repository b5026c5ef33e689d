import type { BorrowStore } from '@lic/client';

/** A client's borrow in memory, where a test can read and replace it. */
export function borrowStore(): BorrowStore & { text: string | undefined } {
  const store = {
    text: undefined as string | undefined,
    load: async () => store.text,
    save: async (text: string) => {
      store.text = text;
    },
    remove: async () => {
      store.text = undefined;
    },
  };
  return store;
}
