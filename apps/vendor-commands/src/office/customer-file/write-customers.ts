import { type CsvCell, spreadsheetOf } from '@lic/text/internal/csv';
import type { CustomerRow } from '@lic/vendor/internal';
import { type Column, columns } from './columns.ts';

/** The text of an export, which `readCustomers` reads back. */
export function writeCustomers(rows: readonly CustomerRow[]): string {
  return spreadsheetOf([columns, ...rows.map(cellsOf)]);
}

function cellsOf(row: CustomerRow): CsvCell[] {
  const cells: Record<Column, CsvCell> = {
    customer: { verbatim: row.customer },
    licensee: { verbatim: row.licensee },
    email: { verbatim: row.email ?? '' },
    key: row.key,
    product: { verbatim: row.product },
    seats: row.seats,
    until: row.until ?? 'permanent',
    kind: row.kind,
    subscription: { verbatim: row.subscription ?? '' },
    has_servers: row.hasServers === true ? 'yes' : '',
  };
  return columns.map((column) => cells[column]);
}
