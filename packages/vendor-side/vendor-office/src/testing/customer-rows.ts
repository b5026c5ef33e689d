import { sha256Hex } from '@lic/core';
import type { CustomerRow } from '../import/customer-row.ts';

/** A key of another system, which nobody could guess. */
export const oldKeyOf = (name: string): string => `old-${sha256Hex(name).slice(0, 32)}`;

/** The cells in which a row differs from the default. `undefined` empties one. */
export type Cells = { readonly [Column in keyof CustomerRow]?: CustomerRow[Column] | undefined };

/** The rows of a file. By default, `acme` has its old key for `compare` on two desktops, until 2026-06-30. */
export function rowsOf(...all: readonly Cells[]): CustomerRow[] {
  return all.map(({ customer = 'acme', ...cells }, at) => {
    const names = { line: at + 2, customer, licensee: customer, key: oldKeyOf(customer) };
    return { ...names, product: 'compare', seats: 2, until: '2026-06-30', kind: 'desktops', ...cells };
  });
}

/** Customers of all kinds, with addresses. Some have expired, some subscribe, and some have a second product. */
export function manyRows(customers: number): CustomerRow[] {
  const kinds = ['desktops', 'hosted', 'servers'] as const;
  const cells = Array.from({ length: customers }, (_, at): Cells[] => {
    const first = {
      customer: `Firm ${at}`,
      email: `buyer${at}@example.com`,
      kind: kinds[at % kinds.length],
      until: at % 5 === 0 ? '2024-03-31' : '2026-06-30',
      subscription: at % 4 === 0 ? `sub_A${at}` : undefined,
    };
    return at % 7 === 0 ? [first, { ...first, product: 'site' }] : [first];
  });
  return rowsOf(...cells.flat());
}
