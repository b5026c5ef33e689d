import { join } from 'node:path';
import { errorMessage, isLicError } from '@lic/interfaces';
import { customersCsv, describeProducts, Office } from '@lic/vendor';
import { plain, print, printError, printTable, writeOut } from '../../output/print.ts';

/** The options of every command that works in a vendor's office. */
export interface OfficeOptions {
  readonly office: string;
}

/** `lic office init --vendor NAME`. */
export async function init({ office, vendor }: OfficeOptions & { readonly vendor: string }): Promise<number> {
  await Office.create(office, { vendor });
  print(`Created ${join(office, 'catalog.yaml')}. Describe your products there, and then issue a license:`);
  print('\n  lic issue CUSTOMER --request FILE… --product studio=25 --for 1y -k vendor.key');
  return 0;
}

/** Options of `lic customers`. */
export interface CustomersOptions extends OfficeOptions {
  /** In days. */
  readonly ending?: number;
  readonly csv?: boolean;
  readonly revoked?: boolean;
  readonly json?: boolean;
}

/** `lic customers`: lists the customers, or what is revoked. */
export async function customers({ office, ending, csv, revoked, json }: CustomersOptions): Promise<number> {
  if (revoked === true) {
    print(JSON.stringify(await new Office(office).revoked(), null, json === true ? 0 : 2));
    return 0;
  }
  const list = await new Office(office).customers({ endingDays: ending });
  if (json === true) print(JSON.stringify({ customers: list }));
  else if (csv === true) writeOut(customersCsv(list));
  else if (list.length === 0)
    print(ending === undefined ? 'No customers yet.' : `No license ends within ${ending} days.`);
  else
    printTable(
      ['CUSTOMER', 'LICENSEE', 'STATE', 'UNTIL', 'REHOSTS', 'RECOVERIES', 'PRODUCTS'],
      list.map((one) => [
        one.customer,
        plain(one.licensee),
        one.state,
        one.until ?? '-',
        String(one.rehosts),
        String(one.recoveries),
        plain(describeProducts(one)),
      ]),
    );
  return 0;
}

/** Options of `lic office revoke`. */
export interface RevokeOptions extends OfficeOptions {
  readonly license?: string[];
  readonly serverKey?: string[];
  readonly reason?: string;
  readonly yes?: boolean;
}

/** `lic office revoke CUSTOMER`. Exits with 2 if the customer could be locked out and `--yes` is missing. */
export async function revoke(customer: string, options: RevokeOptions): Promise<number> {
  const revocation = { customer, licenses: options.license, serverKeys: options.serverKey, reason: options.reason };
  try {
    const { licenses, keys } = await new Office(options.office).revoke(revocation, { confirmed: options.yes });
    print(plain(`Revoked ${[...licenses, ...keys].join(', ')}.`));
    print('Put the output of lic customers --revoked into the next release of your products.');
    return 0;
  } catch (error) {
    if (!isLicError(error, 'NOT_CONFIRMED')) throw error;
    printError(
      `${errorMessage(error)}\nA revocation can't be undone. To record it anyway, repeat the command with --yes.`,
    );
    return 2;
  }
}
