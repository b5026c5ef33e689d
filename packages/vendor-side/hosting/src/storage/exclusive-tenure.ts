import type { CustomerStorage, DocumentChange, ExclusiveStorage, Tenure } from './hosting-storage.ts';

/** A process that is alone on its storage has each customer all the time. */
export function exclusiveTenure(
  storage: Pick<ExclusiveStorage, 'customer' | 'lossNoticedAtMs'>,
  label: string,
): Tenure {
  const { lossNoticedAtMs } = storage;
  return { storage: storage.customer(label), lossNoticedAtMs, hasEnded: false, release: async () => {} };
}

/** Changes a document that has no other writer. Its one writer makes one change at a time. */
export async function updateAlone(
  storage: Pick<CustomerStorage, 'read' | 'write'>,
  document: string,
  change: DocumentChange,
): Promise<void> {
  const contents = change(await storage.read(document));
  if (contents !== undefined) await storage.write(document, contents);
}
