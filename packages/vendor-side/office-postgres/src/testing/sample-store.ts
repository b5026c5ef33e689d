import { Office } from '@lic/vendor';
import type { JournalEntry, OfficeStore } from '@lic/vendor/store';
import { expect, onTestFinished } from 'vitest';
import { PostgresStore, type PostgresStoreOptions } from '../index.ts';

/** A store that is closed when the test ends. */
export function open(url: string, options?: PostgresStoreOptions): PostgresStore {
  const store = new PostgresStore(url, options);
  onTestFinished(() => store.close());
  return store;
}

/** As {@link open}, with a new office. */
export async function create(url: string, options?: PostgresStoreOptions): Promise<PostgresStore> {
  const store = open(url, options);
  await Office.create(store, { vendor: 'vendor' });
  return store;
}

/** The name of a URL's database. */
export const databaseOf = (url: string): string => url.slice(url.lastIndexOf('/') + 1);

export const entryOf = (customer: string, ...keys: string[]): JournalEntry => ({
  type: 'revocation',
  at: '2026-01-11T09:00:00Z',
  customer,
  licenses: [],
  keys,
});

/** Records a key for a customer. */
export function record(store: OfficeStore, customer: string, key: string): Promise<void> {
  return store.change(async () => ({ entries: [entryOf(customer, key)], result: undefined }), {
    customers: [customer],
  });
}

/** The keys that {@link record} has recorded. */
export async function keysOf(store: OfficeStore, customer: string): Promise<string[]> {
  const { customers } = await store.journal({ customers: [customer] });
  return customers.get(customer)?.revocations.flatMap(({ keys }) => keys) ?? [];
}

/** A point at which callers wait, as for a slow signer, until the test opens it or ends. */
export function gate() {
  let release = (): void => {};
  const opened = new Promise<void>((resolve) => {
    release = resolve;
  });
  onTestFinished(release);
  const made = {
    waiting: 0,
    open: release,
    wait: (): Promise<void> => {
      made.waiting++;
      return opened;
    },
  };
  return made;
}

/** Matches `OFFICE_UNAVAILABLE` with a part of its message. */
export const unavailable = (text = '') => ({
  code: 'OFFICE_UNAVAILABLE',
  message: expect.stringContaining(text) as string,
});
