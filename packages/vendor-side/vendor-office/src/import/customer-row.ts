/** One product of one customer, as a row of the file that an office imports or exports. */
export interface CustomerRow {
  /** The row's number in the file, from 1, as a spreadsheet shows it. */
  readonly line: number;
  readonly customer: string;
  readonly licensee: string;
  readonly email?: string;
  /** The key that the customer has now. It is a secret, so no message quotes it. */
  readonly key?: string;
  readonly product: string;
  readonly seats: number;
  /** The last valid day, such as `2027-12-31`. `null` is a permanent license. */
  readonly until: string | null;
  readonly kind: 'desktops' | 'hosted' | 'servers';
  /** The subscription's id at the payment provider. */
  readonly subscription?: string;
  /** The exporting office has issued a license to this customer's servers. */
  readonly hasServers?: boolean;
}

/** A row that the user has excluded from an import. Its other cells need not be readable. */
export type ExcludedRow = Pick<CustomerRow, 'line' | 'customer' | 'key'>;

/** A fault of a row, or a warning about it. */
export interface RowProblem {
  readonly line: number;
  readonly column?: string;
  readonly code: string;
  readonly message: string;
}
