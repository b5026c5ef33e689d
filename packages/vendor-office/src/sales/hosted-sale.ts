// What a hosted customer's journal says to clients and to hosting processes. All functions are pure.
import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { Catalog } from '../input/catalog.ts';
import type { KeyEntry } from '../journal/entries.ts';
import type { CustomerHistory } from '../journal/journal.ts';
import type { SaleState } from './sale.ts';

/** A sale of hosted seats that has its key. */
export interface HostedSale extends SaleState {
  readonly label: string;
  readonly key: KeyEntry;
}

/** The catalog's settings for hosted seats. */
export type Hosting = NonNullable<Catalog['hosting']>;

export function isHostedSale(sale: SaleState): sale is HostedSale {
  return sale.kind === 'hosted' && sale.label !== undefined && sale.key !== undefined;
}

/** Throws `CATALOG_INVALID` if the vendor has not set up hosted seats. */
export function hostingIn({ hosting }: Catalog): Hosting {
  if (hosting !== undefined) return hosting;
  throw new LicError(
    'CATALOG_INVALID',
    'The catalog has no addresses for hosted seats. Add a line such as: hosting: { addresses: ["tls://seats.example.com:7443"] }',
  );
}

/** An address of the catalog, for the customer with this label. */
export function addressFor(address: string, label: string): string {
  return address.replace('*', label);
}

/** The access id that belongs to a license key. It grants nothing without its secret. */
export function accessIdOf(label: string, { hash }: KeyEntry): string {
  return `${label}.${sha256Hex(`access ${hash}`).slice(0, 16)}`;
}

/** A number that rises with each line of a customer's journal. */
export function revisionOf({ licenses, revocations, activity = [] }: CustomerHistory): number {
  return sequenceNumberOf([...licenses, ...revocations, ...activity]);
}

/**
 * A number that rises with each further line. A count alone would repeat itself after a restore, and a hosting process
 * would then ignore new orders. So the time of the latest line is added.
 */
export function sequenceNumberOf(lines: readonly { readonly at: string }[]): number {
  return lines.reduce((latestMs, { at }) => Math.max(latestMs, Date.parse(at)), 0) + lines.length;
}
