import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { collect, date, withAdminOptions } from '@lic/common/src/command-line/options.ts';
import { days, daysOrDate, secretOption, term, withOfficeOption } from './office-options.ts';

/** Collects `NAME=QUANTITY`. */
function quantity(text: string, before: Readonly<Record<string, number>> = {}): Readonly<Record<string, number>> {
  const [, name, digits] = /^([A-Za-z0-9][\w.-]*)=(\d{1,7})$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('expected a product and its quantity, such as studio=25');
  if (Object.hasOwn(before, name)) throw new InvalidArgumentError('each product may be specified only once');
  return { ...before, [name]: Number(digits) };
}

function machines(text: string): number {
  if (!/^\d{1,7}$/.test(text)) throw new InvalidArgumentError('expected a number of machines, such as 2');
  return Number(text);
}

/** Declares the commands with which customers request licenses, and vendors sell, issue and list them. */
export function addSalesCommands({ addCommand, runs }: CommandLine): void {
  withAdminOptions(addCommand('request', 'write a license request for a running triad or this machine'))
    .option('-o, --out <file>', 'the request file to write', 'request.json')
    .option(
      '--identity <dir>',
      'write a request for this machine only, using identity.key in this directory (generated if missing)',
    )
    .option(
      '--address <address>',
      'with --identity: the address that clients connect to (default: tls://HOSTNAME:7411)',
    )
    .option(
      '--name <name>',
      "with --identity: the name of this server. When replacing a server, use the old server's name",
    )
    .action(runs(() => import('../office/request.ts'), 'request'));

  withOfficeOption(
    addCommand(
      'sell <customer>',
      "record a sale and print its license key; no details of the customer's machines are needed",
    ),
  )
    .requiredOption(
      '--product <name=quantity...>',
      'the products and quantities to sell; with --machines, the quantities are per machine',
      quantity,
    )
    .requiredOption(
      '--for <term>',
      'the license term: a duration (such as 1y, 18m or 90d), an end date, or permanent',
      term,
    )
    .option(
      '--machines <count>',
      'sell node-locked seats for this many machines (default: sell floating seats)',
      machines,
    )
    .option('--hosted', 'sell floating seats on a server that you run with `lic hosting serve`')
    .option('--start <date>', 'the start date (default: today)', date)
    .option('--maintenance <term>', 'the maintenance term for permanently licensed products', term)
    .option(
      '--terms-of <product>',
      "if several products include the same feature, take the feature's vendorData and lease settings from this product",
    )
    .option('--licensee <text>', "the customer's name in the license (default: CUSTOMER)")
    .option('--email <address>', "the customer's e-mail address, which is not stored in the journal or in git")
    .option('--bind-hosts', "bind the servers to their machines (default: the catalog's setting)")
    .option('--no-bind-hosts', "don't bind the servers to their machines")
    .option('--supersedes <id>', 'the id of an externally issued license that this sale replaces (repeatable)', collect)
    .option(
      '--reference <text>',
      'a unique order number. If you repeat an order with the same number, the same key is printed. Using the number for a different order is an error',
    )
    .option('--note <text>', "a note for the customer's history")
    .option('-k, --key <file>', 'ignored, because this command does not sign a license')
    .addOption(secretOption())
    .option('--dry-run', 'preview the sale without recording it')
    .option('--yes', 'sell despite warnings')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/sales.ts'), 'sell'));

  withOfficeOption(addCommand('issue <customer>', 'sign and record a new or updated license file for a customer'))
    .option(
      '--request <file...>',
      "the customer's request files; for a first license, list them in order of server rank, highest priority first",
    )
    .option(
      '--host-id <id>',
      "lock a single-seat or trial license to the machine with this host id; such a license needs no server. To move an existing license, specify the new machine's host id",
    )
    .option(
      '--machines <count>',
      'change how many desktops can be activated with a license key created by `lic sell`',
      machines,
    )
    .option(
      '--trial <days>',
      'issue a trial license for this many days (such as 30d), counted from first use; the license needs no server',
      days,
    )
    .option(
      '--product <name=quantity...>',
      'the products and quantities; with --renew, list only the changes (a quantity of 0 removes the product)',
      quantity,
    )
    .option(
      '--for <term>',
      'the term of a first license or add-on: a duration (such as 1y, 18m or 90d), an end date, or permanent',
      term,
    )
    .option(
      '--start <date>',
      'the date on which a first license, an add-on or a reduction takes effect. For a renewal, this date is used only if the license or maintenance has already expired (default: today)',
      date,
    )
    .option('--renew <term>', 'extend the license and its maintenance by this term', term)
    .option(
      '--add <name=quantity...>',
      'add products, which by default expire on the same date as the license',
      quantity,
    )
    .option(
      '--maintenance <term>',
      'the maintenance term for permanently licensed products; if used alone, extends the existing maintenance term',
      term,
    )
    .option(
      '--reduce <name=quantity...>',
      'reduce the quantity of each listed product by the given amount, effective on the --start date',
      quantity,
    )
    .option(
      '--seats <which>',
      'the seats to reduce, update or renew: permanent, subscription, rented, all, or an expiry date',
      term,
    )
    .addOption(
      new Option(
        '--edition <which>',
        'which edition of the products to add: the current one in the catalog, or the one originally sold to the customer',
      ).choices(['catalog', 'sold'] as const),
    )
    .option(
      '--terms-of <product>',
      "if several products include the same feature, take the feature's vendorData and lease settings from this product",
    )
    .option('--cancel', "remove all of the customer's products, and revoke the licenses")
    .option(
      '--reissue',
      "reissue the customer's products under new license ids; use this option if the current license has been revoked",
    )
    .option('--undo <order>', 'undo an incorrect order, specified by its order number (--reference) or file name')
    .option(
      '--merge',
      "merge the customer's order histories after different orders were recorded in two copies of the office",
    )
    .option('--rehost <file>', "replace one of the customer's servers with the machine described in this request file")
    .option(
      '--replaces <name>',
      'the server that --rehost replaces (default: the server with the same name or address)',
    )
    .option('--rekey', 'sign with a different vendor key')
    .option('--update', "update the customer's products to their current editions in the catalog")
    .option('--only <product>', 'limit --update to this product')
    .option('--start-over', "replace all of the customer's current products with those given by --product")
    .option(
      '--licensee <text>',
      "the customer's name in the license (default: the name in the previous license, or CUSTOMER for a first license)",
    )
    .option(
      '--bind-hosts',
      'bind the servers to their machines (default: as in the previous license; for a first license, as set in the catalog)',
    )
    .option('--no-bind-hosts', "don't bind the servers to their machines")
    .option(
      '--supersedes <id>',
      'the id of an externally issued license that the new license replaces (repeatable)',
      collect,
    )
    .option(
      '--reference <text>',
      'a unique order number. If you repeat an order with the same number, the same file is returned. Using the number for a different order is an error',
    )
    .option('--note <text>', "a note for the customer's history")
    .option('-k, --key <file>', "the vendor's private key, or the public key if --signer is used")
    .option('--signer <command>', 'an external command that creates the signature (see `lic help sign`)')
    .option('-o, --out <file>', 'also write the license file here')
    .option('--dry-run', 'preview the license without issuing it; no signing key is needed')
    .option(
      '--yes',
      "issue the license despite warnings, such as a loss of seats, and allow -o to overwrite another customer's file",
    )
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/issue.ts'), 'issue'));

  withOfficeOption(
    addCommand('customers [name]', 'list customers, their products and expiry dates, or show one customer'),
  )
    .option(
      '--ending <when>',
      'list only customers due for renewal within this period or by this date, such as 60d or 2027-12-31',
      daysOrDate,
    )
    .addOption(
      new Option('--find <text>', 'search by name, e-mail address, key, machine or reference').conflicts([
        'ending',
        'out',
        'csv',
        'revoked',
      ]),
    )
    .option('-o, --out <file>', "write the specified customer's latest license to this file")
    .option('--yes', "allow -o to overwrite another customer's file")
    .addOption(new Option('--csv', 'print CSV instead of a table').conflicts('json'))
    .addOption(
      new Option(
        '--revoked',
        'print the list of revoked licenses and keys, to pass to the "revoked" option of the client library',
      ).conflicts(['csv', 'ending']),
    )
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/customers.ts'), 'customers'));
}
