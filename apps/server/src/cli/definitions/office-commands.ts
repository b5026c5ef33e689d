import { type Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { CommandLine } from './command-line.ts';
import { collect, date, ignoreOption, onlyOption, optionSet, withAdminOptions } from './options.ts';

/** Collects `NAME=QUANTITY`. */
function quantity(text: string, before: Readonly<Record<string, number>> = {}): Readonly<Record<string, number>> {
  const [, name, digits] = /^([A-Za-z0-9][\w.-]*)=(\d{1,7})$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('expected a product and its quantity, such as studio=25');
  if (Object.hasOwn(before, name)) throw new InvalidArgumentError('expected each product only once');
  return { ...before, [name]: Number(digits) };
}

function days(text: string): number {
  if (!/^\d{1,5}d$/.test(text)) throw new InvalidArgumentError('expected days, such as 60d');
  return Number.parseInt(text, 10);
}

function machines(text: string): number {
  if (!/^\d{1,7}$/.test(text)) throw new InvalidArgumentError('expected a number of machines, such as 2');
  return Number(text);
}

/** A date has several numbers, and a length of time has one. */
const isLikeDate = (text: string): boolean => /\d{4}/.test(text) && /\d\D+\d/.test(text);

/** A length of time, which the office checks, or a last day. */
const term = (text: string): string => (isLikeDate(text) ? date(text) : text);

/** Days from today, or a date. */
function daysOrDate(text: string): number | string {
  if (isLikeDate(text)) return date(text);
  if (!/^\d{1,5}d$/.test(text)) throw new InvalidArgumentError('expected days or a date, such as 60d or 2027-12-31');
  return days(text);
}

function month(text: string): string {
  if (!/^[2-9]\d{3}-(?:0[1-9]|1[0-2])$/.test(text)) throw new InvalidArgumentError('expected a month, such as 2026-11');
  return text;
}

/** Commander passes on an empty variable, which counts as unset. */
const officePlace = (text: string): string => (text.trim() === '' ? '.' : text);

/** Adds the option that names a vendor's office. */
export const withOfficeOption = optionSet((command) =>
  command.addOption(
    new Option('--office <dir>', 'a directory, or a URL (LIC_OFFICE; via LIC_PROXY, else HTTPS_PROXY)')
      .env('LIC_OFFICE')
      .argParser(officePlace)
      .default('.', 'this directory'),
  ),
);

const secretOption = () =>
  new Option('--secret <file>', "the secret's file (LIC_OFFICE_SECRET; default: office.secret in the office)").env(
    'LIC_OFFICE_SECRET',
  );

const office = () => import('../office/office.ts');
const sales = () => import('../office/sales.ts');

/** Declares the commands with which customers request licenses, and vendors issue and list them. */
export function addOfficeCommands({ addCommand, runs }: CommandLine): void {
  withAdminOptions(addCommand('request', 'write a license request for a running triad or this machine'))
    .option('-o, --out <file>', 'the request to write', 'request.json')
    .option('--identity <dir>', "describe only this machine, with the directory's identity.key (generated if missing)")
    .option(
      '--address <address>',
      'with --identity: the address that clients connect to (default: tls://HOSTNAME:7411)',
    )
    .option('--name <name>', 'with --identity: a name for this server, or the name of the server that it replaces')
    .action(runs(() => import('../office/request.ts'), 'request'));

  withOfficeOption(
    addCommand('sell <customer>', 'record a sale before any machine is known, and print its license key'),
  )
    .requiredOption('--product <name=quantity...>', 'the products; with --machines, per machine', quantity)
    .requiredOption('--for <term>', 'the term: 1y, 18m, 90d, its last day, or permanent', term)
    .option('--machines <count>', 'sell seats on this many desktops (default: floating seats on servers)', machines)
    .option('--hosted', 'sell floating seats on a server that you run with lic hosting serve')
    .option('--start <date>', 'the first day (default: today)', date)
    .option('--maintenance <term>', 'the maintenance term for permanent products', term)
    .option('--terms-of <product>', 'the product whose vendorData and lease a shared feature gets')
    .option('--licensee <text>', "the customer's name in the license (default: CUSTOMER)")
    .option('--email <address>', "the customer's e-mail address, which is kept outside the journal and git")
    .option('--bind-hosts', 'bind the servers to their machines (default: as in the catalog)')
    .option('--no-bind-hosts', "don't bind them")
    .option('--supersedes <id>', 'a license signed outside the office that the sale replaces (repeatable)', collect)
    .option(
      '--reference <text>',
      'an order number; repeating an order returns its key, but a different order is rejected',
    )
    .option('--note <text>', "a note for the customer's history")
    .option('-k, --key <file>', 'ignored, because nothing is signed at sale time')
    .addOption(secretOption())
    .option('--dry-run', 'only show what would be sold')
    .option('--yes', 'sell despite warnings')
    .option('--json', 'print single-line JSON')
    .action(runs(sales, 'sell'));

  withOfficeOption(addCommand('issue <customer>', "sign and record a customer's first or next license file"))
    .option('--request <file...>', "the customer's requests; for a first license, in the order of the servers' ranks")
    .option(
      '--host-id <id>',
      'instead of servers: the machine for a single seat or trial; a different id moves the seat',
    )
    .option('--machines <count>', 'the new number of desktops that may activate with the key from lic sell', machines)
    .option('--trial <days>', 'a trial without servers that expires this long after its first use, such as 30d', days)
    .option('--product <name=quantity...>', 'the products; with --renew, those that change (0 removes one)', quantity)
    .option('--for <term>', 'the term of a first license or add-on: 1y, 18m, 90d, its last day, or permanent', term)
    .option(
      '--start <date>',
      'the first day of a first license, add-on, reduction, or lapsed renewal or maintenance (default: today)',
      date,
    )
    .option('--renew <term>', 'extend the license and its maintenance by this term', term)
    .option('--add <name=quantity...>', 'add products, by default until the license expires', quantity)
    .option(
      '--maintenance <term>',
      'the maintenance term for permanent products; on its own, extends existing maintenance',
      term,
    )
    .option('--reduce <name=quantity...>', 'remove this many, effective from --start', quantity)
    .option(
      '--seats <which>',
      'the seats to reduce, update or renew: permanent, subscription, rented, all, or their last day',
      term,
    )
    .addOption(
      new Option('--edition <which>', 'define added products as in the current catalog, or as originally sold').choices(
        ['catalog', 'sold'] as const,
      ),
    )
    .option('--terms-of <product>', 'the product whose vendorData and lease a shared feature gets')
    .option('--cancel', "remove all of the customer's products, and revoke the licenses")
    .option('--reissue', "reissue the customer's products after its license was revoked")
    .option('--undo <order>', 'undo an incorrect order, by reference or file name')
    .option('--merge', 'merge orders issued to the customer by two copies of the office')
    .option('--rehost <file>', 'replace one server with the machine in this request')
    .option('--replaces <name>', 'the server that --rehost replaces (default: the one with its name or address)')
    .option('--rekey', 'sign with a different vendor key')
    .option('--update', "apply the current catalog to the customer's products")
    .option('--only <product>', 'the only product that --update applies to')
    .option('--start-over', "discard the customer's products, and issue --product as in a first license")
    .option('--licensee <text>', "the customer's name in the license (default: as before, else CUSTOMER)")
    .option('--bind-hosts', 'bind the servers to their machines (default: as before, else as in the catalog)')
    .option('--no-bind-hosts', "don't bind them")
    .option('--supersedes <id>', 'a license signed outside the office that the file replaces (repeatable)', collect)
    .option(
      '--reference <text>',
      'an order number; repeating an order returns its file, but a different order is rejected',
    )
    .option('--note <text>', "a note for the customer's history")
    .option('-k, --key <file>', "the vendor's private key; with --signer, the public key")
    .option('--signer <command>', 'a signing command, as in lic sign')
    .option('-o, --out <file>', 'also write the license file here')
    .option('--dry-run', 'only show what would be issued; needs no key')
    .option('--yes', "issue despite warnings, such as lost seats; let -o replace another customer's file")
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/issue.ts'), 'issue'));

  withOfficeOption(
    addCommand('customers [name]', 'list customers, their products and expiry dates, or show one customer'),
  )
    .option('--ending <when>', 'only customers due for renewal by then, such as 60d or 2027-12-31', daysOrDate)
    .addOption(
      new Option('--find <text>', 'search by name, e-mail address, key, machine or reference').conflicts([
        'ending',
        'out',
        'csv',
        'revoked',
      ]),
    )
    .option('-o, --out <file>', "with a name: write the customer's latest license file here")
    .option('--yes', "let -o replace another customer's file")
    .addOption(new Option('--csv', 'print CSV instead of a table').conflicts('json'))
    .addOption(
      new Option('--revoked', "print the value for a product's revoked option instead").conflicts(['csv', 'ending']),
    )
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/customers.ts'), 'customers'));

  const statements = () => import('../office/statement.ts');
  const statement = addCommand('statement', "write a month's anonymous, server-signed totals for the vendor");
  withAdminOptions(statement)
    .option('--month <month>', 'the month in UTC, such as 2026-11', month)
    .option('-o, --out <file>', 'the statement to write (default: statement-MONTH.json)')
    .enablePositionalOptions()
    .action(runs(statements, 'writeStatement'));
  withOfficeOption(statement.command('check <file>'))
    .description("verify a customer's statement, file it in the office, and report findings (exit code 1)")
    .option('--json', 'print single-line JSON')
    .action(runs(statements, 'checkStatement'));

  const commands = addCommand('office', "create or migrate a vendor's office, or record a revocation in it");
  withOfficeOption(commands.command('init').description('create an office with an example catalog'))
    .requiredOption('--vendor <name>', "the vendor's name in licenses")
    .action(runs(office, 'init'));
  withOfficeOption(commands.command('migrate'))
    .description('give each customer a journal; lic 0.4.0 and earlier can then no longer open the office')
    .action(runs(office, 'migrate'));
  commands
    .command('copy <source> <target>')
    .description('copy an office into an empty directory or PostgreSQL database; the copy counts as a restore')
    .option('--move', 'close the source permanently, so the copy does not count as a restore')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/copy.ts'), 'copy'));
  withOfficeOption(commands.command('key <customer>'))
    .description("print a customer's license key, creating one if necessary")
    .option('--replace', 'generate a new key; the old one stops working, but activated desktops are unaffected')
    .addOption(secretOption())
    .option('--yes', 'convert a single seat into a sale for one desktop (irreversible)')
    .option('--json', 'print single-line JSON')
    .action(runs(sales, 'key'));
  withOfficeOption(commands.command('admin-secret <customer>'))
    .description("print the secret of a hosted customer's first administrator")
    .option('--replace', 'generate a new secret; the old one stops working, but the license key is unchanged')
    .addOption(secretOption())
    .option('--json', 'print single-line JSON')
    .action(runs(sales, 'adminSecret'));
  withOfficeOption(commands.command('update <product>'))
    .description('update all customers of a product to its current edition, after a preview')
    .option('--seats <which>', 'the seats to update: permanent, subscription, rented or all', term)
    .option('-k, --key <file>', "for customers with files: the vendor's private key; with --signer, the public key")
    .option('--signer <command>', 'a signing command, as in lic sign')
    .option('--dry-run', 'only show the preview')
    .option('--yes', "don't ask")
    .option('--despite-warnings', 'also update the customers whose plans have warnings')
    .action(runs(() => import('../office/update.ts'), 'update'));
  withOfficeOption(commands.command('email <customer> [address]'))
    .description("replace or erase a customer's e-mail address")
    .option('--erase', 'erase the address; shop orders will not restore it')
    .action(runs(sales, 'email'));
  withOfficeOption(commands.command('release <customer> <machine>'))
    .description("release a desktop's activation slot, by its name or id in lic customers NAME")
    .action(runs(sales, 'release'));
  withOfficeOption(commands.command('file <customer> <machine>'))
    .description('write an offline license file for a desktop, valid for the whole term')
    .requiredOption('-o, --out <file>', 'the license file to write')
    .option('-k, --key <file>', "the vendor's private key; with --signer, the public key")
    .option('--signer <command>', 'a signing command, as in lic sign')
    .option('--yes', "let -o replace another customer's file")
    .action(runs(sales, 'file'));
  withOfficeOption(commands.command('approve [customer]'))
    .description('let new machines activate under an older sale, after the office was restored or copied')
    .option('--all', 'approve all sales')
    .action(runs(sales, 'approve'));
  withOfficeOption(commands.command('revoke <customer>').description('add to the list of revoked licenses and keys'))
    .option('--license <id>', 'a license of the customer (repeatable)', collect)
    .option('--server-key <key>', 'a server key of the customer (repeatable)', collect)
    .option('--reason <text>', 'a note for the journal')
    .option('--yes', 'revoke even licenses and keys that may still be in use')
    .action(runs(office, 'revoke'));
  addImportCommands(commands, runs);
  addServiceCommands(commands, runs);
  addStaffCommands(commands, runs);
}

/** Declares the commands of `lic office` that read and write a file of customers. */
function addImportCommands(commands: Command, runs: CommandLine['runs']): void {
  const dateOrder = new Option('--date-order <order>', 'whether 02/01/2027 begins with the day or the month');
  withOfficeOption(commands.command('import <file>'))
    .description('check a CSV file of customers and keys from another system; import it with --yes')
    .option('--column <column=heading>', "the file's heading for a column, such as key=Serial (repeatable)", collect)
    .option(
      '--default <column=value>',
      'the value for empty or missing cells, such as kind=hosted (repeatable)',
      collect,
    )
    .option(
      '--map <column:old=new>',
      'map one value to another, such as "product:Studio Pro=studio" (repeatable)',
      collect,
    )
    .addOption(onlyOption())
    .addOption(ignoreOption())
    .addOption(dateOrder.choices(['dmy', 'mdy'] as const))
    .addOption(secretOption())
    .option('--yes', 'import the file, unless a row has a problem')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/import-customers.ts'), 'importCustomers'));
  withOfficeOption(commands.command('export'))
    .description('write the customers as a CSV file, with the columns of lic office import')
    .requiredOption('-o, --out <file>', 'the file to write, with mode 600')
    .option('--with-keys', 'include the license keys')
    .addOption(secretOption())
    .action(runs(() => import('../office/export-customers.ts'), 'exportCustomers'));
}

/** Declares the commands of `lic office` that run the vendor's service, and look after its shop. */
function addServiceCommands(commands: Command, runs: CommandLine['runs']): void {
  withOfficeOption(commands.command('serve'))
    .description('serve activations, shop orders and the customer page over HTTP')
    .option('--listen <host:port>', 'the address to listen on; port 0 selects a free one', '127.0.0.1:8080')
    .option('--staff-listen <host:port>', 'also serve the staff page and API on this address')
    .option('-k, --key <file>', "the vendor's private key; with --signer, the public key (repeatable)", collect)
    .option('--signer <command>', 'a signing command for the -k at the same position (repeatable)', collect)
    .addOption(secretOption())
    .option('--tls-cert <file>', 'serve HTTPS with this PEM certificate chain; SIGHUP reloads it')
    .option('--tls-key <file>', "that certificate's private key")
    .option(
      '--trusted-proxy <range>',
      'a proxy trusted to report client addresses (repeatable; default: loopback)',
      collect,
    )
    .option('--metrics-from <range>', 'addresses that may read /metrics (repeatable; default: loopback)', collect)
    .option('--restored', "declare a restore that can't be detected, such as from a VM snapshot")
    .option('--staff-url <url>', "the staff page's public URL, for the OpenID Connect redirect")
    .option('--sign-in-issuer <url>', "that provider's issuer")
    .option('--sign-in-client-id <id>', 'the client id at the provider')
    .option('--sign-in-client-secret-file <file>', "the client's secret")
    .option('--sign-in-ca <file>', 'additional CA certificates for the provider')
    .option('--sign-in-scopes <scope>', 'a scope besides openid (repeatable; default: profile)', collect)
    .option('--sign-in-name-claim <claim>', "the claim with a person's name (default: preferred_username)")
    .option('--sign-in-roles-claim <claim>', 'the claim that assigns roles (default: groups)')
    .option('--sign-in-role <role=value>', 'a claim value that assigns a role (repeatable)', collect)
    .addOption(
      new Option('--demo', 'serve a temporary office with sample customers, on free loopback ports')
        .conflicts(['key', 'signer', 'tlsCert', 'tlsKey', 'trustedProxy', 'restored'])
        .implies({ listen: '127.0.0.1:0', staffListen: '127.0.0.1:0' }),
    )
    .option('--json', 'print single-line JSON once listening')
    .action(runs(() => import('../office/serve.ts'), 'serve'));

  withOfficeOption(commands.command('hosting-secret'))
    .description("write the secret that lic hosting serve needs; it can't sign licenses")
    .requiredOption('-o, --out <file>', 'the file to write, with mode 600')
    .addOption(secretOption())
    .action(runs(() => import('../office/hosting-secret.ts'), 'hostingSecret'));

  const shop = () => import('../office/shop.ts');
  withOfficeOption(commands.command('shop-token'))
    .description('print a new token for posting shop orders; it replaces the previous one')
    .option('--may-reduce', 'let the shop reduce, cancel and refund subscription periods without manual approval')
    .action(runs(shop, 'shopToken'));
  withOfficeOption(commands.command('orders [customer]'))
    .description('list shop orders and server requests awaiting approval, or decide one')
    .option('--accept <reference>', "record the customer's order despite the listed warnings")
    .option('--digest <digest>', 'accept the order only if its digest, as listed by --json, is unchanged')
    .option(
      '--continue <customer>',
      'with --accept: treat the subscriber as this returning customer, who keeps the key',
    )
    .addOption(
      new Option('--new', 'with --accept: treat the subscriber as a new customer, with a new key').conflicts(
        'continue',
      ),
    )
    .addOption(
      new Option(
        '--dismiss <reference>',
        'ignore the order, even if the shop resends it, or decline a server request',
      ).conflicts('accept'),
    )
    .option('-k, --key <file>', "for a customer with servers: the vendor's private key; with --signer, the public key")
    .option('--signer <command>', 'a signing command, as in lic sign')
    .addOption(secretOption())
    .option('--json', 'print single-line JSON')
    .action(runs(shop, 'orders'));
}

/** Declares the commands of `lic office` for its catalog and its staff. */
function addStaffCommands(commands: Command, runs: CommandLine['runs']): void {
  withOfficeOption(commands.command('catalog').description('print the catalog, or replace it'))
    .option('--replace <file>', 'validate this YAML text and save it as the catalog')
    .option('--base <file>', 'replace the catalog only if it still has this text')
    .action(runs(() => import('../office/catalog.ts'), 'catalog'));

  const staff = () => import('../office/staff.ts');
  const members = commands.command('staff').description("manage who may use the service's --staff-listen");
  const role = new Option('--role <role>', "the member's role").choices([
    'viewer',
    'support',
    'sales',
    'admin',
  ] as const);
  withOfficeOption(members.command('add <name>').description("print a member's token; it replaces an earlier one"))
    .addOption(role.makeOptionMandatory())
    .option('--expires <when>', "the token's last day, such as 30d or 2027-12-31 (default: 90d)", daysOrDate)
    .option('--json', 'print single-line JSON')
    .action(runs(staff, 'add'));
  withOfficeOption(members.command('list').description('list members and their roles'))
    .option('--json', 'print single-line JSON')
    .action(runs(staff, 'list'));
  withOfficeOption(members.command('remove <name>'))
    .description('remove a member, whose token stops working immediately')
    .action(runs(staff, 'remove'));
  withOfficeOption(commands.command('changes'))
    .description('list who changed the catalog, staff or shop token, approved sales, or dismissed orders')
    .option('--last <count>', 'how many changes to list (default: 100)', Number)
    .option('--json', 'print single-line JSON')
    .action(runs(staff, 'changes'));
}
