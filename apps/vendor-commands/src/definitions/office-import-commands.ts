import { type Command, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { collect, ignoreOption, onlyOption } from '@lic/common/src/command-line/options.ts';
import { secretOption, withOfficeOption } from './office-options.ts';

/** Declares the commands of `lic office` that read and write a file of customers. */
export function addImportCommands(commands: Command, runs: CommandLine['runs']): void {
  const dateOrder = new Option('--date-order <order>', 'whether dates such as 02/01/2027 are day-first or month-first');
  const shortKeys = new Option(
    '--short-keys <choice>',
    'whether short random keys become valid, or are replaced by new ones',
  );
  const replaceImported = new Option(
    '--replace-imported <keys>',
    'replace these keys of earlier imports; short includes guessable',
  );
  withOfficeOption(commands.command('import <file>'))
    .description('check a CSV file of customers and keys from another system, and import it if --yes is given')
    .option(
      '--column <column=heading>',
      'map an import column to a heading in the CSV file, such as key=Serial (repeatable)',
      collect,
    )
    .option(
      '--default <column=value>',
      'the value to use if a column is missing or a cell is empty, such as kind=hosted (repeatable)',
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
    .addOption(shortKeys.choices(['keep', 'replace'] as const))
    .addOption(replaceImported.choices(['guessable', 'short', 'all'] as const))
    .option(
      '--new-keys <file>',
      'the CSV file for the keys that replace old ones (default: NAME-new-keys.csv beside the file)',
    )
    .addOption(secretOption())
    .option('--yes', 'import the file; nothing is imported if any row has an error')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/import-customers.ts'), 'importCustomers'));
  withOfficeOption(commands.command('export'))
    .description('export the customers to a CSV file, in the format that `lic office import` reads')
    .requiredOption('-o, --out <file>', 'the file to write (created with permissions 0600)')
    .option('--with-keys', 'include the license keys')
    .addOption(secretOption())
    .action(runs(() => import('../office/export-customers.ts'), 'exportCustomers'));
}
