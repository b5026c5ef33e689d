// Which personal keys learn the addresses of a customer's own servers. Those servers check no key, so the office does.

import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { shortPersonalKeyOf } from '../../hosting-protocol/personal-key-checks.ts';
import { signedMoveOf } from '../../issuing/places/sale.ts';
import type { HostedSale } from '../../sales/hosted-sale.ts';
import { folders, readJson, writeJson } from '../../store/documents.ts';
import type { OfficeStore } from '../../store/office-store.ts';

const movedKeysSchema = z.object({ moveId: z.string(), keys: z.array(z.string()) });

/** The shortened public keys that were valid when the hosted server closed for a move. They name nobody. */
type MovedKeys = z.infer<typeof movedKeysSchema>;

const documentOf = ({ label }: HostedSale): string => `${folders.movedKeys}/${label}.json`;

/** Undefined if no hosting process has reported any for this move. */
export async function readMovedKeys(
  store: OfficeStore,
  sale: HostedSale,
  moveId: string | undefined,
): Promise<string[] | undefined> {
  const stored = await readJson(store, documentOf(sale), movedKeysSchema);
  return stored?.moveId === moveId ? stored?.keys : undefined;
}

/** The caller holds the customer's lock. */
export function writeMovedKeys(store: OfficeStore, sale: HostedSale, moved: MovedKeys): Promise<void> {
  return writeJson(store, documentOf(sale), moved);
}

/** Throws `LICENSE_KEY_UNKNOWN` if the personal key had ended before the sale's move. Without a list, every key passes. */
export async function assertKeyMoved(store: OfficeStore, sale: HostedSale, publicKey: string): Promise<void> {
  const keys = await readMovedKeys(store, sale, signedMoveOf(sale));
  if (keys === undefined || keys.includes(shortPersonalKeyOf(publicKey))) return;
  throw new LicError(
    'LICENSE_KEY_UNKNOWN',
    'This personal key was removed or replaced, or has expired. If you still need the product, ask your administrator for the license key.',
  );
}
