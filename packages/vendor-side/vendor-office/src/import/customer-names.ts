import { sha256Hex } from '@lic/core';
import { customerIdSchema } from '../journal/entries.ts';
import type { ListedSale } from './listed-sales.ts';

/** Leaves room for a number within the 64 characters of a customer's name. */
const stemCharsMax = 56;

const isValid = (name: string): boolean => customerIdSchema.safeParse(name).success;

/**
 * Gives each new sale a customer of its own, since a customer has one key. Pure.
 *
 * A subscriber gets the subscription's id, under which a shop posts the next period. Any other sale keeps the name in
 * the file if that is valid and free. Otherwise `Müller & Co` becomes `muller-co`, then `muller-co-2`, and so on.
 *
 * @param existing The names of the office's customers, in lower case.
 */
export function nameCustomers(sales: readonly ListedSale[], existing: Iterable<string>): Map<ListedSale, string> {
  const taken = new Set(existing);
  const names = new Map<ListedSale, string>();
  const give = (sale: ListedSale, name: string): void => {
    names.set(sale, name);
    taken.add(name.toLowerCase());
  };
  const unnamed = (): ListedSale[] => sales.filter((sale) => !names.has(sale));

  for (const sale of sales) if (sale.subscription !== undefined) give(sale, sale.subscription);
  for (const sale of unnamed()) if (isValid(sale.name) && !taken.has(sale.name.toLowerCase())) give(sale, sale.name);
  // A reseller may have thousands of keys, so the search for a free number goes on where it has stopped.
  const lastNumbers = new Map<string, number>();
  for (const sale of unnamed()) {
    const stem = stemOf(sale.name);
    let number = lastNumbers.get(stem) ?? 1;
    while (taken.has(numbered(stem, number))) number++;
    lastNumbers.set(stem, number);
    give(sale, numbered(stem, number));
  }
  return names;
}

function numbered(stem: string, number: number): string {
  return number === 1 ? stem : `${stem}-${number}`;
}

function stemOf(name: string): string {
  const stem = name
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^a-z\d]+/g, '-')
    .slice(0, stemCharsMax)
    .replace(/^-|-$/g, '');
  return isValid(stem) ? stem : `customer-${sha256Hex(name).slice(0, 8)}`;
}
