import { spreadsheetOf, textCell } from '@lic/http-api/internal';
import type { CustomerRow } from '@lic/vendor/internal';
import { type Column, columns } from './columns.ts';

/** The text of an export, which `readCustomers` reads back. */
export function writeCustomers(rows: readonly CustomerRow[]): string {
  return spreadsheetOf([columns, ...rows.map(cellsOf)]);
}

function cellsOf(row: CustomerRow): string[] {
  const cells: Record<Column, string> = {
    customer: textCell(row.customer),
    licensee: textCell(row.licensee),
    email: textCell(row.email ?? ''),
    key: row.key ?? '',
    product: textCell(row.product),
    seats: String(row.seats),
    until: row.until ?? 'permanent',
    kind: row.kind,
    subscription: textCell(row.subscription ?? ''),
    has_servers: row.hasServers === true ? 'yes' : '',
  };
  return columns.map((column) => cells[column]);
}
