import type { Command } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { collect } from '@lic/common/src/command-line/options.ts';
import { secretOption, term, withOfficeOption } from './office-options.ts';

const sales = () => import('../office/sales.ts');

/** Declares the commands of `lic office` that look after existing customers. */
export function addCustomerCommands(commands: Command, runs: CommandLine['runs']): void {
  withOfficeOption(commands.command('key <customer>'))
    .description("print a customer's license key, creating one if necessary")
    .option('--replace', 'generate a new key; the old one stops working, but activated desktops are unaffected')
    .addOption(secretOption())
    .option(
      '--yes',
      "confirm the conversion of a single-seat license into a license key for one desktop; the conversion can't be undone",
    )
    .option('--json', 'print single-line JSON')
    .action(runs(sales, 'key'));
  withOfficeOption(commands.command('admin-secret <customer>'))
    .description("print the secret of a hosted customer's first administrator")
    .option('--replace', 'generate a new secret; the old one stops working, but the license key is unchanged')
    .addOption(secretOption())
    .option('--json', 'print single-line JSON')
    .action(runs(sales, 'adminSecret'));
  withOfficeOption(commands.command('update <product>'))
    .description('update all customers who own a product to its current edition, after showing a preview')
    .option('--seats <which>', 'the seats to update: permanent, subscription, rented or all', term)
    .option(
      '-k, --key <file>',
      "the vendor's private key, or the public key if --signer is used; needed for customers who receive license files",
    )
    .option('--signer <command>', 'an external command that creates the signature (see `lic help sign`)')
    .option('--dry-run', 'only show the preview')
    .option('--yes', "don't ask for confirmation")
    .option('--despite-warnings', 'update customers even if the preview shows warnings for them')
    .action(runs(() => import('../office/update.ts'), 'update'));
  withOfficeOption(commands.command('email <customer> [address]'))
    .description("replace or erase a customer's e-mail address")
    .option('--erase', 'erase the e-mail address; later shop orders will not add it again')
    .action(runs(sales, 'email'));
  withOfficeOption(commands.command('release <customer> <machine>'))
    .description(
      "release a desktop's activation slot; specify the desktop's name or id as shown by `lic customers NAME`",
    )
    .action(runs(sales, 'release'));
  withOfficeOption(commands.command('file <customer> <machine>'))
    .description('write an offline license file for a desktop, valid for the entire license term')
    .requiredOption('-o, --out <file>', 'the license file to write')
    .option('-k, --key <file>', "the vendor's private key, or the public key if --signer is used")
    .option('--signer <command>', 'an external command that creates the signature (see `lic help sign`)')
    .option('--yes', "allow -o to overwrite another customer's file")
    .action(runs(sales, 'file'));
  withOfficeOption(commands.command('approve [customer]'))
    .description('allow new activations for a sale that was blocked when the office was restored or copied')
    .option('--all', 'approve all sales')
    .action(runs(sales, 'approve'));
  withOfficeOption(
    commands
      .command('revoke <customer>')
      .description("add a customer's licenses or server keys to the revocation list"),
  )
    .option('--license <id>', 'the id of a license to revoke (repeatable)', collect)
    .option('--server-key <key>', 'a server key to revoke (repeatable)', collect)
    .option('--reason <text>', 'a note for the journal')
    .option('--yes', 'revoke the licenses and keys even if they may still be in use')
    .action(runs(() => import('../office/office.ts'), 'revoke'));
  withOfficeOption(commands.command('erase <customer>'))
    .description("remove an ended customer's personal data, and keep its revocations and totals")
    .option('--yes', 'confirm that the data should be erased; otherwise only a preview is shown')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/erase.ts'), 'erase'));
}
