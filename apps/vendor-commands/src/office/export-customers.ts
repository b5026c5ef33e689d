import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { plural } from '@lic/runtime/internal/text';
import { type CustomerRow, exportRows } from '@lic/vendor/internal';
import { writeCustomers } from './customer-file/write-customers.ts';
import type { SecretOptions } from './open-office.ts';
import { checkOutput, writeOutput } from './output-file.ts';
import { assertNotService, openLocalOffice } from './staff-api.ts';

/** Options of `lic office export`. */
export interface ExportOptions extends SecretOptions {
  readonly out: string;
  readonly withKeys?: boolean;
}

/** `lic office export -o FILE`. The file is private also without keys, because it has e-mail addresses. */
export async function exportCustomers({ out, withKeys = false, ...options }: ExportOptions): Promise<number> {
  assertNotService(options.office, 'export');
  await checkOutput(out, 'customers');
  await using local = await openLocalOffice(options);
  const rows = await exportRows(local.office, { withKeys });
  await writeOutput(out, writeCustomers(rows), 'private');
  print(plain(`Wrote ${customersIn(rows)} in ${plural(rows.length, 'row')} to ${out}.`));
  if (!withKeys) {
    print('License keys were not exported. To include them, add --with-keys.');
    return 0;
  }
  print('The file contains license keys, so keep it private.');
  const keyless = rows.filter(({ key }) => key === undefined);
  if (keyless.length > 0)
    printError(
      `Warning: The key column is empty for ${customersIn(keyless)}: either no license key was issued, or the office secret used to generate the key has been lost.`,
    );
  return 0;
}

function customersIn(rows: readonly CustomerRow[]): string {
  return plural(new Set(rows.map(({ customer }) => customer)).size, 'customer');
}
