import { requireRecovery } from '../customer/opening.ts';
import type { HostingStorage, Tenure } from '../storage/hosting-storage.ts';

// A customer without data may have lost it with an earlier storage, long ago, or just now, when somebody removed it
// from this one. Only a mark outside the customer's own data tells the two apart.

const markOf = (label: string): string => `served-${label}`;

export async function wasServed(storage: HostingStorage, label: string): Promise<boolean> {
  return (await storage.read(markOf(label))) !== undefined;
}

/** Records that a customer's server has run on this storage. It is called before that server gets a connection. */
export async function markServed(storage: HostingStorage, label: string): Promise<void> {
  if (!(await wasServed(storage, label))) await storage.write(markOf(label), new Uint8Array(0));
}

/** Makes a customer wait from `nowMs` on if its server has run on this storage, and its log is gone. */
export async function noticeRemoval(
  storage: HostingStorage,
  { label, tenure, nowMs }: { readonly label: string; readonly tenure: Tenure; readonly nowMs: number },
): Promise<void> {
  const customer = tenure.storage;
  if (await customer.hasLog()) return;
  if (await wasServed(storage, label)) await requireRecovery(customer, nowMs);
}
