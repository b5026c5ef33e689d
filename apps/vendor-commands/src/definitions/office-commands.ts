import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { addCustomerCommands } from './office-customer-commands.ts';
import { addImportCommands } from './office-import-commands.ts';
import { withOfficeOption } from './office-options.ts';
import { addServiceCommands } from './office-service-commands.ts';
import { addStaffCommands } from './office-staff-commands.ts';

const office = () => import('../office/office.ts');

/** Declares `lic office`: the commands that create and move an office, and then those of each other subject. */
export function addOfficeCommands({ addCommand, runs }: CommandLine): void {
  const commands = addCommand('office', "manage the office, which is a vendor's sales database and activation service");
  withOfficeOption(commands.command('init').description('create an office with an example catalog'))
    .requiredOption('--vendor <name>', "the vendor's name in licenses")
    .option('--json', 'print single-line JSON')
    .action(runs(office, 'init'));
  withOfficeOption(commands.command('migrate'))
    .description('convert an office with a single journal to one journal per customer')
    .action(runs(office, 'migrate'));
  commands
    .command('copy <source> <target>')
    .description(
      'copy an office into an empty directory or PostgreSQL database. In the copy, existing sales cannot be used for new activations until you approve them with `lic office approve`',
    )
    .option('--move', 'permanently close the source office; the copied sales will not require `lic office approve`')
    .option('--json', 'print single-line JSON')
    .action(runs(() => import('../office/copy.ts'), 'copy'));
  addCustomerCommands(commands, runs);
  addImportCommands(commands, runs);
  addServiceCommands(commands, runs);
  addStaffCommands(commands, runs);
}
