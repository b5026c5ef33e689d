import type { Value } from '@lic/postgres';

type Cell = string | number | boolean | Uint8Array | undefined;

/** One property of all rows, as a parameter for `unnest`. Bytes are in Base64, and undefined is null. */
export function columnOf<Row>(rows: readonly Row[], cellOf: (row: Row) => Cell): Value {
  return rows.map((row) => textOf(cellOf(row)));
}

/** Decodes what `encode(…, 'base64')` has written. */
export function fromBase64(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, 'base64'));
}

function textOf(cell: Cell): string | null {
  if (cell === undefined) return null;
  if (cell instanceof Uint8Array) return Buffer.from(cell.buffer, cell.byteOffset, cell.length).toString('base64');
  return String(cell);
}
